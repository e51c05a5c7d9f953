package sh.crit.e2d.keyspace.internal.undelete;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import sh.crit.e2d.spi.etcd.Bytes;

/**
 * What decides whether Kubernetes keeps an object that comes back.
 *
 * @param terminating whether it has a {@code deletionTimestamp}
 */
record ObjectMeta(String uid, boolean terminating, List<Owner> owners) {
  private static final byte[] PROTOBUF = {'k', '8', 's', 0};
  private static final byte[] CBOR = {(byte) 0xd9, (byte) 0xd9, (byte) 0xf7};

  /** One of the {@code ownerReferences}. */
  record Owner(String apiVersion, String kind, String name, String uid) {}

  /** Reads a value in protobuf, JSON or CBOR; empty if it is encrypted, or is no object. */
  static Optional<ObjectMeta> of(Bytes stored) {
    byte[] value = stored.toArray();
    try {
      if (begins(value, PROTOBUF)) {
        return ofProtobuf(ByteBuffer.wrap(value).position(PROTOBUF.length));
      }
      if (begins(value, CBOR)) {
        return ofCbor(new CborItem(ByteBuffer.wrap(value).position(CBOR.length)));
      }
      return value.length > 0 && value[0] == '{' ? ofJson(value) : Optional.empty();
    } catch (IOException
        | BufferUnderflowException
        | IllegalArgumentException
        | IllegalStateException e) {
      return Optional.empty();
    }
  }

  /** Whether a value is known to be an object that is being deleted. */
  static boolean isTerminating(Bytes value) {
    return of(value).filter(ObjectMeta::terminating).isPresent();
  }

  private static boolean begins(byte[] value, byte[] magic) {
    return value.length >= magic.length
        && Arrays.equals(value, 0, magic.length, magic, 0, magic.length);
  }

  /**
   * The numbers are those of {@code runtime.Unknown}, {@code ObjectMeta} and {@code
   * OwnerReference}.
   */
  private static Optional<ObjectMeta> ofProtobuf(ByteBuffer envelope) {
    return fields(envelope, 2).stream()
        .flatMap(object -> fields(object, 1).stream())
        .findFirst()
        .map(
            meta ->
                new ObjectMeta(
                    text(meta, 5),
                    !fields(meta, 9).isEmpty(),
                    fields(meta, 13).stream().map(ObjectMeta::protobufOwner).toList()));
  }

  private static Owner protobufOwner(ByteBuffer owner) {
    return new Owner(text(owner, 5), text(owner, 1), text(owner, 3), text(owner, 4));
  }

  private static String text(ByteBuffer message, int number) {
    return fields(message, number).stream()
        .findFirst()
        .map(text -> StandardCharsets.UTF_8.decode(text).toString())
        .orElse("");
  }

  /** The messages or strings with a number. The three messages have only those and integers. */
  private static List<ByteBuffer> fields(ByteBuffer message, int number) {
    List<ByteBuffer> found = new ArrayList<>();
    ByteBuffer in = message.slice();
    while (in.hasRemaining()) {
      long tag = varint(in);
      long length = varint(in);
      if ((tag & 7) == 0) {
        continue;
      }
      if ((tag & 7) != 2 || length < 0 || length > in.remaining()) {
        throw new IllegalArgumentException("not a message of Kubernetes");
      }
      if (tag >>> 3 == number) {
        found.add(in.slice(in.position(), (int) length));
      }
      in.position(in.position() + (int) length);
    }
    return found;
  }

  private static long varint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private static Optional<ObjectMeta> ofCbor(CborItem object) {
    return object
        .get("metadata")
        .map(
            meta ->
                new ObjectMeta(
                    meta.text("uid"),
                    !meta.text("deletionTimestamp").isEmpty(),
                    meta.get("ownerReferences").stream()
                        .flatMap(owners -> owners.items().stream())
                        .map(owner -> owner(owner::text))
                        .toList()));
  }

  private static Owner owner(UnaryOperator<String> field) {
    return new Owner(
        field.apply("apiVersion"), field.apply("kind"), field.apply("name"), field.apply("uid"));
  }

  private static Optional<ObjectMeta> ofJson(byte[] value) throws IOException {
    try (JsonReader in =
        new JsonReader(
            new InputStreamReader(new ByteArrayInputStream(value), StandardCharsets.UTF_8))) {
      in.beginObject();
      while (in.hasNext()) {
        if (in.nextName().equals("metadata")) {
          List<Owner> owners = new ArrayList<>();
          Map<String, String> texts = texts(in, owners);
          return Optional.of(
              new ObjectMeta(
                  texts.getOrDefault("uid", ""), texts.containsKey("deletionTimestamp"), owners));
        }
        in.skipValue();
      }
      return Optional.empty();
    }
  }

  /** Returns the strings of an object, and adds its owners to a list. */
  private static Map<String, String> texts(JsonReader in, List<Owner> owners) throws IOException {
    Map<String, String> texts = new HashMap<>();
    in.beginObject();
    while (in.hasNext()) {
      String name = in.nextName();
      if (in.peek() == JsonToken.STRING) {
        texts.put(name, in.nextString());
      } else if (in.peek() == JsonToken.BEGIN_ARRAY
          && in.getPath().equals("$.metadata.ownerReferences")) {
        in.beginArray();
        while (in.hasNext()) {
          Map<String, String> owner = texts(in, owners);
          owners.add(owner(field -> owner.getOrDefault(field, "")));
        }
        in.endArray();
      } else {
        in.skipValue();
      }
    }
    in.endObject();
    return texts;
  }
}
