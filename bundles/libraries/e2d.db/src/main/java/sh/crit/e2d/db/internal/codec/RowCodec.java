package sh.crit.e2d.db.internal.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.codec.DocumentCodec;
import sh.crit.e2d.db.internal.codec.Sealer.Place;
import sh.crit.e2d.db.internal.key.Parts;
import sh.crit.e2d.db.internal.model.FieldModel;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.TableModel;

/**
 * Converts rows between objects, documents (maps of fields) and bytes. Values are encrypted only in
 * the conversion to bytes, so that filters and indexes see the plain values in documents.
 */
public final class RowCodec {
  /** The document field for the model version that wrote the row; omitted for version 1. */
  public static final String VERSION = "_v";

  /**
   * The context (table, field and key) for encrypting page tokens. It belongs to no table, so that
   * no encrypted row can be used as a page token.
   */
  private static final Place PLACE = new Place("", "", ByteString.EMPTY);

  private final TableModel model;
  private final DocumentCodec codec;
  private final Sealer sealer;
  private final Migrations migrations;
  private final boolean sealedFields;

  /**
   * Creates a codec.
   *
   * @param migrations the migration functions, keyed by the version that they migrate from
   */
  public RowCodec(
      TableModel model,
      DocumentCodec codec,
      Sealer sealer,
      Map<Integer, UnaryOperator<Map<String, Object>>> migrations) {
    this.model = model;
    this.codec = codec;
    this.sealer = sealer;
    this.migrations = new Migrations(model, Map.copyOf(migrations));
    this.sealedFields = model.struct().fields().stream().anyMatch(FieldModel::encrypted);
  }

  /** Returns the name of the codec, which is stored in the table's description. */
  public String codecName() {
    return codec.name();
  }

  /** Returns the ID of the secret for writing; empty if the table was opened without secrets. */
  public String secret() {
    return sealer.secrets().stream().findFirst().orElse("");
  }

  /** Returns the sealer, which encrypts and decrypts with the table's secrets. */
  public Sealer sealer() {
    return sealer;
  }

  /** Converts an object to a document. */
  public Map<String, Object> document(Object row) {
    return model.struct().toDocument(row);
  }

  /** Converts a document to an object. */
  public Object object(Map<String, Object> document) {
    return model.struct().fromDocument(document);
  }

  /** Whether an object that was read is immutable. */
  public boolean isImmutable(Object row) {
    return model.struct().isImmutable(row);
  }

  /** Whether there are migrations for rows of older versions. */
  public boolean migrates() {
    return migrations.any();
  }

  /** Whether rows have encrypted data. */
  public boolean seals() {
    return sealedFields || model.encrypted();
  }

  /**
   * Converts a document to bytes.
   *
   * @param secret the ID of the secret for writing; ignored if nothing is encrypted
   */
  public ByteString encode(String secret, ByteString key, Map<String, Object> document) {
    Map<String, Object> stored = document;
    if (model.version() > 1 || sealedFields) {
      stored = new LinkedHashMap<>();
      if (model.version() > 1) {
        stored.put(VERSION, (long) model.version());
      }
      stored.putAll(document);
      sealFields(secret, key, stored);
    }
    byte[] bytes = codec.encode(stored);
    return UnsafeByteOperations.unsafeWrap(
        model.encrypted()
            ? sealer.sealRow(secret, new Place(model.name(), "", key), bytes)
            : bytes);
  }

  private void sealFields(String secret, ByteString key, Map<String, Object> document) {
    for (FieldModel field : model.struct().fields()) {
      if (field.encrypted()) {
        document.computeIfPresent(
            field.name(),
            (name, value) -> sealer.seal(secret, new Place(model.name(), name, key), value));
      }
    }
  }

  /**
   * Decodes the row that is stored under the given primary key.
   *
   * @throws E2dbException BAD_DATA if the row is damaged or its encrypted data belongs to another
   *     row; WRONG_SECRET
   */
  public Map<String, Object> decode(ByteString key, ByteString bytes) {
    Map<String, Object> document = current(read(key, bytes));
    mustBeOf(key, document);
    return document;
  }

  /**
   * Checks that encrypted data belongs to the row where it was found.
   *
   * @throws E2dbException BAD_DATA if it belongs to another row
   */
  public void mustBeOf(ByteString key, Map<String, Object> document) {
    if (seals() && !model.keyOf(document).equals(key)) {
      throw new E2dbException(
          Reason.BAD_DATA,
          model.name(),
          "the row "
              + key.toStringUtf8()
              + " has data that was encrypted for "
              + model.keyOf(document).toStringUtf8()
              + "; restore it from a backup, or delete it");
    }
  }

  /**
   * Converts bytes to a document, and migrates it if it has an older version.
   *
   * @throws E2dbException BAD_DATA, WRONG_SECRET
   */
  public Map<String, Object> decode(ByteString bytes) {
    return current(read(ByteString.EMPTY, bytes));
  }

  /**
   * Like {@link #decode(ByteString)}, but faster for many rows.
   *
   * @param places the etcd keys from which the rows were read, for error messages
   */
  public List<Map<String, Object>> decodeAll(List<ByteString> places, List<ByteString> rows) {
    Optional<List<Map<String, Object>>> together = Optional.empty();
    if (codec instanceof JsonCodec json && !model.encrypted() && !rows.isEmpty()) {
      together = json.decodeAll(rows);
    }
    return together
        .map(documents -> documents.stream().map(this::current).toList())
        .orElseGet(() ->
            IntStream.range(0, rows.size())
                .mapToObj(i -> current(read(places.get(i), rows.get(i))))
                .toList());
  }

  private Map<String, Object> current(Map<String, Object> document) {
    Object version = document.remove(VERSION);
    if (sealedFields) {
      openFields(document);
    }
    int from = version instanceof Long number ? number.intValue() : 1;
    return from == model.version() ? document : migrated(document, from);
  }

  /** Whether a row has the model's version, and all its encrypted data uses the given secret. */
  public boolean isCurrent(String secret, ByteString bytes) {
    if (model.encrypted() && !Sealer.secretOf(model.name(), bytes.toByteArray()).equals(secret)) {
      return false;
    }
    Map<String, Object> stored = read(ByteString.EMPTY, bytes);
    int version = stored.get(VERSION) instanceof Long number ? number.intValue() : 1;
    return version == model.version()
        && model.struct().fields().stream()
            .filter(FieldModel::encrypted)
            .map(field -> stored.get(field.name()))
            .allMatch(value -> value == null || Sealer.isOf(secret, value));
  }

  /**
   * Encodes a position in a query's result for a page token. If the table's rows are encrypted, the
   * position is encrypted too, because it may contain field values and the token leaves the
   * application.
   */
  public ByteString sealPlace(String secret, ByteString place) {
    return model.encrypted()
        ? ByteString.copyFrom(sealer.sealRow(secret, PLACE, place.toByteArray()))
        : place;
  }

  /**
   * Decodes a position that {@code sealPlace} has encoded.
   *
   * @throws E2dbException BAD_DATA, WRONG_SECRET
   */
  public ByteString openPlace(ByteString place) {
    return model.encrypted()
        ? ByteString.copyFrom(sealer.openRow(PLACE.table(), place.toByteArray()))
        : place;
  }

  /**
   * Returns a hash of a text. If the table has encrypted data, the hash is keyed with the secret.
   */
  public int fingerprint(String secret, String text) {
    return seals()
        ? sealer.hide(secret, model.name(), "", ByteString.copyFromUtf8(text)).hashCode()
        : text.hashCode();
  }

  /** Returns a field's part of an index key; for an encrypted field, a hash of that part. */
  public ByteString hide(String secret, FieldPath field, ByteString part) {
    return field.encrypted() && !part.equals(Parts.NULL)
        ? sealer.hide(secret, model.name(), field.name(), part)
        : part;
  }

  /** Decodes a row. The place is the row's key, for error messages; it is empty if unknown. */
  private Map<String, Object> read(ByteString place, ByteString bytes) {
    byte[] stored = bytes.toByteArray();
    try {
      return codec.decode(model.encrypted() ? sealer.openRow(model.name(), stored) : stored);
    } catch (IllegalArgumentException e) {
      throw new E2dbException(
          Reason.BAD_DATA,
          model.name(),
          (place.isEmpty() ? "a row" : "the row " + place.toStringUtf8())
              + " was not written by the codec "
              + codec.name()
              + ": "
              + e.getMessage()
              + "; correct or delete it",
          e);
    }
  }

  private void openFields(Map<String, Object> document) {
    ByteString key = model.keyOf(document);
    for (FieldModel field : model.struct().fields()) {
      if (field.encrypted()) {
        document.computeIfPresent(
            field.name(), (name, value) -> sealer.open(new Place(model.name(), name, key), value));
      }
    }
  }

  private Map<String, Object> migrated(Map<String, Object> document, int from) {
    if (from > model.version()) {
      throw new E2dbException(
          Reason.SCHEMA_DIFFERS,
          model.name(),
          "a row has version "
              + from
              + ", and the model version "
              + model.version()
              + "; use the newer model");
    }
    return migrations.apply(document, from);
  }
}
