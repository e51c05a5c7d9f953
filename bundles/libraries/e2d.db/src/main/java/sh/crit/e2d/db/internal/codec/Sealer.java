package sh.crit.e2d.db.internal.codec;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Secret;
import sh.crit.e2d.db.internal.key.Parts;

/**
 * Encrypts values with one of the secrets with which a table was opened. A value's place (table,
 * field and row key) is authenticated with it, so that it cannot be decrypted elsewhere.
 * Thread-safe. {@code docs/reference/e2db-format.md} describes the format.
 */
public final class Sealer {
  /** The first byte of an encrypted row. No unencrypted row begins with this byte. */
  private static final byte FORM = 1;

  private static final int ID_BYTES = 6;
  private static final int HASH_BYTES = 16;
  private static final String VALUE = "v";

  /**
   * The cryptography for each secret, by secret ID, in the order in which the secrets were given.
   */
  private final Map<String, Seal> seals = new LinkedHashMap<>();

  /**
   * The place where a value is stored.
   *
   * @param field the field's name; empty if the value is a whole row
   * @param key the row's key in etcd, without the table's prefix
   */
  record Place(String table, String field, ByteString key) {
    /** Joins the three parts, separated by zero bytes. None of the parts contains a zero byte. */
    byte[] bytes() {
      return join(table, field, key);
    }
  }

  /** An encrypted row with its key and the ID of its secret. */
  private record Envelope(String secret, ByteString key, ByteString sealed) {}

  /**
   * Creates a sealer.
   *
   * @param secrets all secrets with which rows may have been encrypted
   */
  public Sealer(List<Secret> secrets) {
    secrets.forEach(secret -> seals.put(secret.id(), new Seal(secret)));
  }

  private static byte[] join(String table, String field, ByteString rest) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(table.getBytes(StandardCharsets.UTF_8));
    bytes.write(0);
    bytes.writeBytes(field.getBytes(StandardCharsets.UTF_8));
    bytes.write(0);
    bytes.writeBytes(rest.toByteArray());
    return bytes.toByteArray();
  }

  /** Returns the IDs of the secrets; the first one is for writing. */
  public List<String> secrets() {
    return List.copyOf(seals.keySet());
  }

  private Seal seal(String table, String id) {
    Seal seal = seals.get(id);
    if (seal == null) {
      throw wrong(table, List.of(id), secrets());
    }
    return seal;
  }

  /** Creates the exception for a missing secret. */
  public static E2dbException wrong(String table, List<String> needed, List<String> given) {
    return new E2dbException(
        Reason.WRONG_SECRET,
        table,
        "is encrypted with the secret "
            + String.join(" and ", needed)
            + ", but was opened with "
            + (given.isEmpty() ? "none" : String.join(" and ", given))
            + "; pass the right one to TableOptions.withSecrets");
  }

  /** Encrypts the value of a field; returns the text to store. */
  String seal(String secret, Place place, Object value) {
    byte[] plain = JsonCodec.INSTANCE.encode(Map.of(VALUE, value));
    byte[] sealed = seal(place.table(), secret).seal(place.bytes(), plain);
    return secret + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(sealed);
  }

  /** Decrypts the result of {@link #seal}. */
  Object open(Place place, Object stored) {
    if (!(stored instanceof String text) || text.indexOf('.') < 0) {
      throw damaged(place);
    }
    int dot = text.indexOf('.');
    Seal seal = seal(place.table(), text.substring(0, dot));
    try {
      byte[] sealed = Base64.getUrlDecoder().decode(text.substring(dot + 1));
      byte[] plain = seal.open(place.bytes(), sealed).orElseThrow(() -> damaged(place));
      return JsonCodec.INSTANCE.decode(plain).get(VALUE);
    } catch (IllegalArgumentException e) {
      throw damaged(place);
    }
  }

  /** Whether a field's stored value was encrypted with that secret. */
  static boolean isOf(String secret, Object stored) {
    return stored instanceof String text && text.startsWith(secret + ".");
  }

  /**
   * Encrypts a whole row. The result includes the row's key, which decryption needs, because copies
   * of the row in indexes are stored under other keys.
   */
  byte[] sealRow(String secret, Place place, byte[] row) {
    byte[] sealed = seal(place.table(), secret).seal(place.bytes(), row);
    int head = 1 + ID_BYTES + Integer.BYTES + place.key().size();
    return ByteBuffer.allocate(head + sealed.length)
        .put(FORM)
        .put(HexFormat.of().parseHex(secret))
        .putInt(place.key().size())
        .put(place.key().toByteArray())
        .put(sealed)
        .array();
  }

  /** Decrypts the result of {@link #sealRow}. */
  byte[] openRow(String table, byte[] stored) {
    Envelope envelope = envelope(table, stored);
    Place place = new Place(table, "", envelope.key());
    return seal(table, envelope.secret())
        .open(place.bytes(), envelope.sealed().toByteArray())
        .orElseThrow(() -> damaged(place));
  }

  /** Returns the ID of the secret with which a row was encrypted. */
  static String secretOf(String table, byte[] stored) {
    return envelope(table, stored).secret();
  }

  private static Envelope envelope(String table, byte[] stored) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(stored);
      if (bytes.get() == FORM) {
        byte[] id = new byte[ID_BYTES];
        bytes.get(id);
        int size = bytes.getInt();
        if (size >= 0 && size <= bytes.remaining()) {
          ByteString key = ByteString.copyFrom(bytes, size);
          return new Envelope(HexFormat.of().formatHex(id), key, ByteString.copyFrom(bytes));
        }
      }
    } catch (BufferUnderflowException e) {
      throw damaged(new Place(table, "", ByteString.EMPTY));
    }
    throw damaged(new Place(table, "", ByteString.EMPTY));
  }

  /** Returns the keyed hash of a part of an index key. Equal parts have equal hashes. */
  ByteString hide(String secret, String table, String field, ByteString part) {
    byte[] hash = seal(table, secret).hash(join(table, field, part));
    return Parts.ascii(
        Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(hash, HASH_BYTES)));
  }

  private static E2dbException damaged(Place place) {
    return new E2dbException(
        Reason.BAD_DATA,
        place.field().isEmpty() ? place.table() : place.table() + "." + place.field(),
        "the encrypted data of the row "
            + place.key().toStringUtf8()
            + " was not encrypted for it: it is damaged, or was copied from elsewhere; restore the"
            + " row from a backup, or delete it");
  }
}
