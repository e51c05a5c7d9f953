package sh.crit.e2d.db.internal.schema;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.TableInfo;
import sh.crit.e2d.db.internal.codec.JsonCodec;
import sh.crit.e2d.db.internal.model.DescribedModel;
import sh.crit.e2d.db.internal.model.FieldModel;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.model.Struct;
import sh.crit.e2d.db.internal.model.TableModel;

/**
 * A table's description (its schema and migration state) as stored in etcd. It is always JSON,
 * whatever the codec of the rows.
 *
 * @param fields the field types by name; fields of embedded objects, including those in
 *     collections, are listed by path
 * @param required names of fields that are never null
 * @param encrypted names of encrypted fields; {@code *} for whole rows
 * @param secrets the ID of the encryption secret, followed by the new secret's ID during a
 *     rotation; empty without encryption
 * @param indexes the indexed fields by name of the index
 * @param building indexes that are not complete yet, and the markers of {@link BuildRestart}
 * @param dropping the key prefixes of indexes whose entries are being deleted
 * @param migrating the row key after which rows may have an older version; empty if no row does
 * @param dropped whether the whole table is being deleted
 */
record Description(
    String table,
    int version,
    String codec,
    List<String> key,
    String increment,
    Map<String, String> fields,
    List<String> required,
    List<String> encrypted,
    List<String> secrets,
    Map<String, String> indexes,
    List<String> building,
    List<String> dropping,
    Optional<String> migrating,
    boolean dropped) {
  private static final long FORMAT = 1;

  static Description of(TableModel model, String codec) {
    Map<String, String> fields = new LinkedHashMap<>();
    List<String> required = new ArrayList<>();
    flatten("", model.struct(), fields, required);
    List<String> encrypted =
        model.struct().fields().stream()
            .filter(FieldModel::encrypted)
            .map(FieldModel::name)
            .collect(Collectors.toCollection(ArrayList::new));
    if (model.encrypted()) {
      encrypted.add("*");
    }
    Map<String, String> indexes = new LinkedHashMap<>();
    model.indexes().forEach(index -> indexes.put(index.name(), index.describe()));
    return new Description(
        model.name(),
        model.version(),
        codec,
        model.key().stream().map(FieldPath::name).toList(),
        model.increment().map(FieldModel::name).orElse(""),
        fields,
        required,
        encrypted,
        List.of(),
        indexes,
        List.of(),
        List.of(),
        Optional.empty(),
        false);
  }

  private static void flatten(
      String prefix, Struct struct, Map<String, String> fields, List<String> required) {
    for (FieldModel field : struct.fields()) {
      String name = prefix + field.name();
      fields.put(name, field.type().describe());
      field.type().objects().ifPresent(embedded -> flatten(name + ".", embedded, fields, required));
      // Primitive fields are not listed as required, because they always have a value.
      if (field.required() && !field.field().getType().isPrimitive()) {
        required.add(name);
      }
    }
  }

  Description with(
      List<String> nowBuilding, List<String> nowDropping, Optional<String> nowMigrating) {
    return new Description(
        table,
        version,
        codec,
        key,
        increment,
        fields,
        required,
        encrypted,
        secrets,
        indexes,
        nowBuilding,
        nowDropping,
        nowMigrating,
        dropped);
  }

  Description asDropped() {
    return new Description(
        table, version, codec, key, increment, fields, required, encrypted, secrets, indexes,
        building, dropping, migrating, true);
  }

  Description withSecrets(List<String> now) {
    return new Description(
        table, version, codec, key, increment, fields, required, encrypted, now, indexes, building,
        dropping, migrating, dropped);
  }

  /** Returns a copy in which the rotation to the given secret has started. */
  Description rotating(String next) {
    return withSecrets(List.of(secrets.get(0), next)).with(building, dropping, Optional.of(""));
  }

  /**
   * Returns a copy in which the rotation is complete, and the old secret's entries in the given
   * encrypted indexes are scheduled for deletion.
   */
  Description rotated(List<IndexModel> hidden) {
    String previous = secrets.get(0);
    return withSecrets(secrets.subList(1, secrets.size()))
        .with(
            building, hidden.stream().map(one -> place(one) + "/@" + previous).toList(), migrating);
  }

  /**
   * Returns a copy that records that a pass over the rows has reached the given key. Returns empty
   * if no pass is pending, or if the required work has changed since the pass began.
   */
  Optional<Description> reached(Description begun, String key) {
    return migrating.isPresent() && requiresSameWork(begun)
        ? Optional.of(with(building, dropping, Optional.of(key)))
        : Optional.empty();
  }

  /** Whether another description requires the same work, regardless of progress. */
  boolean requiresSameWork(Description other) {
    return with(building, dropping, other.migrating).equals(other);
  }

  /** Whether an index build, a deletion of index entries or a migration is unfinished. */
  boolean unfinished() {
    return !building.isEmpty() || !dropping.isEmpty() || migrating.isPresent();
  }

  /** Whether maintenance work remains for an application with the given model. */
  boolean unfinished(TableModel model) {
    List<String> others = leftToOthers(model);
    boolean ownIndexes = others.size() < building.size();
    boolean rows = secrets.size() > 1 || (migrating.isPresent() && others.isEmpty());
    return ownIndexes || rows || !dropping.isEmpty();
  }

  /** Returns the incomplete indexes that the model does not declare, and their markers. */
  List<String> leftToOthers(TableModel model) {
    List<String> own = model.indexes().stream().map(IndexModel::name).toList();
    return building.stream().filter(name -> !own.contains(BuildRestart.indexOf(name))).toList();
  }

  /** Returns a copy without the markers of indexes that the model does not declare. */
  Description concerning(TableModel model) {
    List<String> relevant = new ArrayList<>(building);
    relevant.removeAll(leftToOthers(model).stream().filter(BuildRestart::isMarker).toList());
    return with(relevant, dropping, migrating);
  }

  private List<String> incomplete() {
    return building.stream().filter(name -> !BuildRestart.isMarker(name)).toList();
  }

  /** Returns the table's state as an application with the given model sees it. */
  TableState state(long revision, TableModel model) {
    Description own = of(model, codec);
    Set<String> more = new HashSet<>(fields.keySet());
    more.removeAll(own.fields.keySet());
    List<IndexModel> moreIndexes = List.of();
    if (!own.indexes.keySet().containsAll(indexes.keySet())) {
      moreIndexes =
          DescribedModel.allIndexes(info()).stream()
              .filter(index -> !own.indexes.containsKey(index.name()))
              .toList();
    }
    return new TableState(
        revision, Set.copyOf(incomplete()), secrets, new TableState.Others(more, moreIndexes));
  }

  /**
   * Returns this description of an application's model, extended with the stored table's additional
   * fields and indexes if both have the same version. An application with an older model can thus
   * keep running, and restart, alongside an application with a newer model.
   */
  Description with(Description stored) {
    if (version != stored.version) {
      return this;
    }
    Map<String, String> allFields = new LinkedHashMap<>(fields);
    stored.fields.forEach(allFields::putIfAbsent);
    // Keep the stored required fields: an application that stops requiring a field must not break
    // those that still require it.
    Set<String> allRequired = new LinkedHashSet<>(required);
    allRequired.addAll(stored.required);
    Map<String, String> allIndexes = new LinkedHashMap<>(indexes);
    DescribedModel.allIndexes(stored.info())
        .forEach(index -> allIndexes.putIfAbsent(index.name(), index.describe()));
    return new Description(
        table,
        version,
        codec,
        key,
        increment,
        allFields,
        List.copyOf(allRequired),
        encrypted,
        secrets,
        allIndexes,
        building,
        dropping,
        migrating,
        dropped);
  }

  /** Derives a model from this description, for callers that have no class for the rows. */
  Schemas.Described described(long revision) {
    TableState state =
        new TableState(revision, Set.copyOf(incomplete()), secrets, TableState.Others.NONE);
    return new Schemas.Described(info(), DescribedModel.of(info()), state);
  }

  TableInfo info() {
    return new TableInfo(table, version, codec, key, fields, encrypted, indexes, incomplete());
  }

  /** Returns the name under which {@link #dropping} lists an index. */
  static String place(IndexModel index) {
    return (index.unique() ? "unique/" : "index/") + index.name();
  }

  static String place(String name, String described) {
    return (described.startsWith("unique") ? "unique/" : "index/") + name;
  }

  ByteString encode() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("format", FORMAT);
    json.put("table", table);
    json.put("version", (long) version);
    json.put("codec", codec);
    json.put("key", key);
    json.put("increment", increment);
    json.put("fields", fields);
    json.put("required", required);
    json.put("encrypted", encrypted);
    if (!secrets.isEmpty()) {
      json.put("secrets", secrets);
    }
    json.put("indexes", indexes);
    json.put("building", building);
    json.put("dropping", dropping);
    migrating.ifPresent(after -> json.put("migrating", after));
    json.put("dropped", dropped);
    return ByteString.copyFrom(JsonCodec.INSTANCE.encode(json));
  }

  static Description decode(String table, ByteString bytes) {
    try {
      Map<String, Object> json = JsonCodec.INSTANCE.decode(bytes.toByteArray());
      if (!json.get("format").equals(FORMAT)) {
        throw new IllegalArgumentException("format " + json.get("format") + " is unknown");
      }
      return new Description(
          (String) json.get("table"),
          ((Long) json.get("version")).intValue(),
          (String) json.get("codec"),
          texts(json.get("key")),
          (String) json.get("increment"),
          types(json.get("fields")),
          texts(json.get("required")),
          texts(json.get("encrypted")),
          texts(json.getOrDefault("secrets", List.of())),
          pairs(json.get("indexes")),
          texts(json.get("building")),
          texts(json.get("dropping")),
          Optional.ofNullable((String) json.get("migrating")),
          (Boolean) json.get("dropped"));
    } catch (IllegalArgumentException | ClassCastException | NullPointerException e) {
      throw new E2dbException(
          Reason.BAD_DATA,
          table,
          "its description in etcd cannot be read: " + e.getMessage() + "; use a newer e2db",
          e);
    }
  }

  private static List<String> texts(Object json) {
    return ((List<?>) json).stream().map(String.class::cast).toList();
  }

  /**
   * Parses the field types. Older descriptions list the fields of objects in collections in braces
   * within the type, rather than separately. The part in braces is replaced by "object".
   */
  private static Map<String, String> types(Object json) {
    Map<String, String> types = pairs(json);
    types.replaceAll((name, type) -> type.replaceFirst("\\{.*}", "object"));
    return types;
  }

  private static Map<String, String> pairs(Object json) {
    Map<String, String> pairs = new LinkedHashMap<>();
    ((Map<?, ?>) json).forEach((name, value) -> pairs.put((String) name, (String) value));
    return pairs;
  }
}
