package sh.crit.e2d.gossip.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonSerializer;
import com.google.gson.reflect.TypeToken;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.internal.cluster.RecoveryBallot;

/**
 * The message in which a node announces its state to its peers.
 *
 * <p>Nodes of different e2d versions share a JGroups group, so a higher schema only adds fields; a
 * reader ignores those that it does not know. An incompatible change needs another group name.
 *
 * @param schema the version of the message format, at least 1
 * @param sequence a number that grows with every message of an e2d process, even if this OSGi
 *     bundle restarts
 * @param node the sender's state
 * @param peerName the common name of the sender's peer certificate; empty if it has no such
 *     certificate, or runs e2d 1.1.0
 */
record GossipMessage(int schema, long sequence, NodeInfo node, Optional<String> peerName) {

  /**
   * The schema that this version writes. e2d 1.1.0 sends no requests to nodes with a lower schema.
   */
  static final int SCHEMA = 2;

  /**
   * The size limit of a message. It is far above what a node's state needs, and bounds the memory
   * that a peer can make this node use.
   */
  static final int MAX_BYTES = 256 * 1024;

  private static final Type NAME = new TypeToken<Optional<String>>() {}.getType();
  private static final Type RECOVERY = new TypeToken<Optional<RecoveryBallot>>() {}.getType();

  private static final Type IN_PLACE_RESTORE =
      new TypeToken<Optional<InPlaceRestoreRecord>>() {}.getType();

  private static final Type STANCE = new TypeToken<Optional<Stance>>() {}.getType();

  private static final Type BACKUP = new TypeToken<Optional<BackupState>>() {}.getType();

  private static final Type MEASUREMENTS = new TypeToken<Optional<Measurements>>() {}.getType();
  private static final Type MACHINE = new TypeToken<Optional<MachineInfo>>() {}.getType();
  private static final Type OWNER = new TypeToken<Optional<OwnerInfo>>() {}.getType();

  private static final Type OFFER = new TypeToken<Optional<BackupState.Offer>>() {}.getType();
  private static final Type CHOICE = new TypeToken<Optional<BackupState.Choice>>() {}.getType();

  /**
   * Characters that could forge a log line or control a terminal. Names and tokens never contain
   * them.
   */
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");

  private static final Gson GSON =
      new GsonBuilder()
          .disableHtmlEscaping()
          .registerTypeAdapter(String.class, text())
          .registerTypeAdapter(NAME, writer())
          .registerTypeAdapter(NAME, reader(String.class))
          .registerTypeAdapter(RECOVERY, writer())
          .registerTypeAdapter(RECOVERY, reader(RecoveryBallot.class))
          .registerTypeAdapter(IN_PLACE_RESTORE, writer())
          .registerTypeAdapter(IN_PLACE_RESTORE, reader(InPlaceRestoreRecord.class))
          .registerTypeAdapter(STANCE, writer())
          .registerTypeAdapter(STANCE, reader(Stance.class))
          .registerTypeAdapter(BACKUP, writer())
          .registerTypeAdapter(BACKUP, reader(BackupState.class))
          .registerTypeAdapter(OFFER, writer())
          .registerTypeAdapter(OFFER, reader(BackupState.Offer.class))
          .registerTypeAdapter(CHOICE, writer())
          .registerTypeAdapter(CHOICE, reader(BackupState.Choice.class))
          .registerTypeAdapter(MACHINE, writer())
          .registerTypeAdapter(MACHINE, reader(MachineInfo.class))
          .registerTypeAdapter(OWNER, writer())
          .registerTypeAdapter(OWNER, reader(OwnerInfo.class))
          .registerTypeAdapter(MEASUREMENTS, writer())
          .registerTypeAdapter(MEASUREMENTS, measurements())
          .create();

  /**
   * Caches the components of records, because Java looks them up again at each call, which takes
   * longer than parsing a message.
   */
  private static final ClassValue<RecordComponent[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
          return type.getRecordComponents();
        }
      };

  GossipMessage {
    peerName = peerName == null ? Optional.empty() : peerName;
  }

  private static JsonSerializer<Optional<?>> writer() {
    return (value, type, context) -> context.serialize(value.orElse(null));
  }

  /** Reads an optional field. An enum value that only a later e2d knows is read as absent. */
  private static <T> JsonDeserializer<Optional<T>> reader(Class<T> content) {
    return (json, type, context) -> Optional.ofNullable(context.deserialize(json, content));
  }

  /**
   * Reads invalid measurements as absent, so that they do not invalidate the message and make the
   * node look unreachable.
   */
  private static JsonDeserializer<Optional<Measurements>> measurements() {
    return (json, type, context) -> {
      try {
        Measurements read = context.deserialize(json, Measurements.class);
        requireComplete("vitals", read);
        return Optional.of(read);
      } catch (IOException | RuntimeException e) {
        return Optional.empty();
      }
    };
  }

  private static JsonDeserializer<String> text() {
    return (json, type, context) -> printable(json.getAsString());
  }

  /** Returns a peer's text as one line that is safe in a log and on a terminal. */
  static String printable(String text) {
    return UNPRINTABLE.matcher(text).replaceAll("?");
  }

  static GossipMessage of(long sequence, NodeInfo node) {
    return new GossipMessage(SCHEMA, sequence, node, Optional.empty());
  }

  /** Returns the same state with another sequence number. */
  GossipMessage at(long other) {
    return new GossipMessage(schema, other, node, peerName);
  }

  byte[] encode() {
    return GSON.toJson(this).getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a message.
   *
   * @throws IOException with the problem in one line
   */
  static GossipMessage decode(byte[] bytes, int offset, int length) throws IOException {
    if (length > MAX_BYTES) {
      throw new IOException("it has " + length + " bytes, more than " + MAX_BYTES);
    }
    GossipMessage read;
    try {
      read =
          GSON.fromJson(
              new String(bytes, offset, length, StandardCharsets.UTF_8), GossipMessage.class);
    } catch (RuntimeException e) {
      // Gson throws its own exceptions, and also passes on those of the records' constructors.
      throw new IOException("it cannot be read: " + printable(String.valueOf(e.getMessage())), e);
    }
    if (read == null || read.schema < 1) {
      throw new IOException("it has no schema number");
    }
    requireComplete("node", read.node);
    if (read.node.name().isBlank() || read.node.instance().isBlank()) {
      throw new IOException("it has no sender");
    }
    return read;
  }

  /**
   * Rejects a value that contains null at any depth. Gson returns null for missing fields and
   * unknown enum values, and the rest of e2d does not expect null.
   */
  private static void requireComplete(String path, Object value) throws IOException {
    if (value == null) {
      throw new IOException(path + " is missing or unknown");
    }
    if (value instanceof List<?> list) {
      for (Object item : list) {
        requireComplete(path + "[]", item);
      }
    } else if (value instanceof Optional<?> optional) {
      if (optional.isPresent()) {
        requireComplete(path, optional.get());
      }
    } else if (value instanceof Record) {
      for (RecordComponent component : COMPONENTS.get(value.getClass())) {
        requireComplete(path + "." + component.getName(), read(component, value));
      }
    }
  }

  private static Object read(RecordComponent component, Object holder) {
    try {
      return component.getAccessor().invoke(holder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the model's records are public", e);
    }
  }
}
