package sh.crit.e2d.db.internal.model;

import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbConfig.Converter;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Expires;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.Unique;
import sh.crit.e2d.db.Version;

/**
 * Reads the model of a table from its class, and refuses invalid models before anything is stored.
 */
public final class ModelReader {
  /** The annotations that have no effect in embedded objects. */
  private static final List<Class<? extends Annotation>> ROW_ANNOTATIONS =
      List.of(Increment.class, Version.class, Expires.class);

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");

  private final Class<?> type;
  private final Struct struct;

  private ModelReader(Class<?> type, Map<Class<?>, Converter<?, ?>> converters) {
    this.type = type;
    this.struct = new TypeReader(converters).read(type);
  }

  /**
   * Reads the model of a class.
   *
   * @param converters the application's converters, by field type
   * @throws E2dbException BAD_MODEL
   */
  public static TableModel read(Class<?> type, Map<Class<?>, Converter<?, ?>> converters) {
    if (type.isInterface()
        || type.isArray()
        || type.isEnum()
        || type.isPrimitive()
        || Modifier.isAbstract(type.getModifiers())) {
      throw TypeReader.bad(type, "", "it cannot be a table; use a record or a class");
    }
    return new ModelReader(type, converters).table();
  }

  private TableModel table() {
    Table named = type.getAnnotation(Table.class);
    String name = named == null ? type.getSimpleName().toLowerCase(Locale.ROOT) : named.value();
    checkName("table", name);
    int version = named == null ? 1 : named.version();
    if (version < 1) {
      throw TypeReader.bad(type, "", "has version " + version + "; versions start at 1");
    }
    return new TableModel(
        name,
        version,
        struct,
        key(),
        increment(),
        changes(),
        expires(),
        indexes(),
        type.isAnnotationPresent(Encrypted.class));
  }

  private List<FieldPath> key() {
    List<FieldPath> key = new ArrayList<>();
    for (FieldModel field : struct.fields()) {
      if (field.field().isAnnotationPresent(Id.class)) {
        if (field.encrypted()) {
          throw bad(field, "is in the primary key, which cannot be encrypted; remove @Encrypted");
        }
        if (!(field.type() instanceof Scalar)) {
          throw bad(
              field,
              "is "
                  + field.type().describe()
                  + ", but a primary key needs single values; put @Id on fields with one value");
        }
        key.add(FieldPath.of(type.getSimpleName(), struct, field.name()).orElseThrow());
      }
    }
    if (key.isEmpty()) {
      throw TypeReader.bad(
          type,
          "",
          "has no primary key; put @Id on a field, or on several for a composite key: "
              + struct.fields().stream().map(FieldModel::name).toList());
    }
    if (key.size() == 1
        && struct.field(key.get(0).name()).get().field().isAnnotationPresent(Unique.class)) {
      TypeReader.warn(type, key.get(0).name(), "is unique as the primary key; remove @Unique");
    }
    return List.copyOf(key);
  }

  private Optional<FieldModel> increment() {
    Optional<FieldModel> numbered = number(Increment.class);
    numbered
        .filter(field -> !field.field().isAnnotationPresent(Id.class))
        .ifPresent(field -> {
          throw bad(
              field, "has @Increment, but no @Id; only primary keys can be numbered: add @Id");
        });
    return numbered;
  }

  private Optional<FieldModel> changes() {
    Optional<FieldModel> counted = number(Version.class);
    counted
        .filter(field -> field.encrypted() || field.field().isAnnotationPresent(Id.class))
        .ifPresent(field -> {
          throw bad(field, "counts changes, and can be neither @Id nor @Encrypted");
        });
    return counted;
  }

  private Optional<FieldModel> expires() {
    Optional<FieldModel> time = only(Expires.class, Set.of(Instant.class), "an Instant");
    time.filter(field -> field.encrypted() || type.isAnnotationPresent(Encrypted.class))
        .ifPresent(field -> {
          throw bad(
              field,
              "has @Expires, but is encrypted, so that rows cannot be found by their time;"
                  + " remove one of the annotations");
        });
    return time;
  }

  private Optional<FieldModel> number(Class<? extends Annotation> annotation) {
    return only(
        annotation, Set.of(long.class, int.class, Long.class, Integer.class), "an int or a long");
  }

  /**
   * Returns the row's field that has this annotation, and refuses a second such field.
   *
   * @param types the types that the field may have
   * @param needed a description of those types, for the error message
   */
  private Optional<FieldModel> only(
      Class<? extends Annotation> annotation, Set<Class<?>> types, String needed) {
    String name = "@" + annotation.getSimpleName();
    List<FieldModel> found =
        struct.fields().stream()
            .filter(field -> field.field().isAnnotationPresent(annotation))
            .toList();
    if (found.size() > 1) {
      throw bad(found.get(1), "is a second field with " + name + "; remove one");
    }
    for (FieldModel field : found) {
      Class<?> java = field.field().getType();
      if (!types.contains(java)) {
        throw bad(field, "is a " + java.getSimpleName() + "; " + name + " needs " + needed);
      }
    }
    return found.stream().findFirst();
  }

  private List<IndexModel> indexes() {
    List<IndexModel> found = new ArrayList<>();
    found.addAll(ofType("", type));
    annotated("", struct, false, found);
    inherited("", struct, found);
    // Add an index on the expiry field alone, unless there is one. An index with more fields would
    // omit rows, or sort them differently.
    expires()
        .map(FieldModel::name)
        .filter(time ->
            found.stream().noneMatch(i -> i.fields().stream().allMatch(f -> f.name().equals(time))))
        .ifPresent(time -> found.add(index("", false, List.of(time), Index.Holds.KEY)));
    Set<String> names = new HashSet<>();
    for (IndexModel index : found) {
      if (!names.add(index.name())) {
        throw TypeReader.bad(
            type, index.name(), "two indexes have this name; rename one of them with name=");
      }
    }
    return List.copyOf(found);
  }

  /**
   * Adds the indexes that are declared on fields, including fields of embedded objects. If an
   * embedded object is a row of another table, its annotations apply only to that table.
   *
   * @param inMap whether the object is a value in a map, where {@code @Unique} is refused because a
   *     path would refer to a single map entry
   */
  private void annotated(String place, Struct of, boolean inMap, List<IndexModel> found) {
    for (FieldModel field : of.fields()) {
      String path = place + field.name();
      for (Class<? extends Annotation> ofRows : ROW_ANNOTATIONS) {
        if (!place.isEmpty() && field.field().isAnnotationPresent(ofRows)) {
          throw TypeReader.bad(
              type,
              path,
              "has @%s in an embedded object, where it has no effect; put it on a field of the row"
                  .formatted(ofRows.getSimpleName()));
        }
      }
      List<IndexModel> own = new ArrayList<>();
      for (Index index : field.field().getAnnotationsByType(Index.class)) {
        own.add(single(path, index.name(), false, index.fields(), index.holds()));
      }
      for (Unique unique : field.field().getAnnotationsByType(Unique.class)) {
        if (inMap) {
          throw TypeReader.bad(type, path, "has @Unique, but is in a map; remove it");
        }
        own.add(single(path, unique.name(), true, unique.fields(), unique.holds()));
      }
      // An index on an embedded field may also be declared on the row's class, so skip duplicates.
      found.addAll(place.isEmpty() ? own : own.stream().filter(i -> !found.contains(i)).toList());
      Optional<Struct> inner = field.type().objects().filter(type -> !isRow(type));
      if (inner.isPresent()) {
        annotated(path + ".", inner.get(), inMap || ContainerType.hasMap(field.type()), found);
      }
    }
  }

  /**
   * Returns the indexes declared on one class, which is the row's class or that of the object
   * embedded at the given path.
   */
  private List<IndexModel> ofType(String place, Class<?> annotated) {
    List<IndexModel> found = new ArrayList<>();
    for (Index index : annotated.getDeclaredAnnotationsByType(Index.class)) {
      found.add(composite(place, index.name(), false, index.fields(), index.holds()));
    }
    for (Unique unique : annotated.getDeclaredAnnotationsByType(Unique.class)) {
      found.add(composite(place, unique.name(), true, unique.fields(), unique.holds()));
    }
    return found;
  }

  /**
   * Adds the indexes declared on superclasses and embedded types, unless the row has its own index
   * with the same name.
   */
  private void inherited(String place, Struct of, List<IndexModel> found) {
    Class<?> first = place.isEmpty() ? type.getSuperclass() : of.java();
    for (Class<?> at = first; at != null; at = at.getSuperclass()) {
      for (IndexModel index : ofType(place, at)) {
        if (found.stream().noneMatch(own -> own.name().equals(index.name()))) {
          found.add(index);
        }
      }
    }
    for (FieldModel field : of.fields()) {
      field
          .type()
          .objects()
          .filter(inner -> !isRow(inner) && !ContainerType.hasMany(field.type()))
          .ifPresent(inner -> inherited(place + field.name() + ".", inner, found));
    }
  }

  static boolean isRow(Struct embedded) {
    return embedded.java().isAnnotationPresent(Table.class)
        || embedded.fields().stream()
            .anyMatch(field -> field.field().isAnnotationPresent(Id.class));
  }

  private IndexModel single(
      String path, String name, boolean unique, String[] fields, Index.Holds holds) {
    if (fields.length > 0) {
      throw TypeReader.bad(
          type, path, "fields= is only allowed on the type; move the annotation there");
    }
    return index(name, unique, List.of(path), holds);
  }

  private IndexModel composite(
      String place, String name, boolean unique, String[] fields, Index.Holds holds) {
    if (fields.length == 0) {
      throw TypeReader.bad(type, name, "an index on the type must list its fields: add fields=");
    }
    List<String> paths = Stream.of(fields).map(field -> place + field).toList();
    return index(name.isEmpty() ? "" : place + name, unique, paths, holds);
  }

  private IndexModel index(String name, boolean unique, List<String> fields, Index.Holds holds) {
    if (Set.copyOf(fields).size() < fields.size()) {
      TypeReader.warn(
          type, String.join("-", fields), "an index lists a field twice; remove the duplicate");
    }
    List<FieldPath> paths = new ArrayList<>();
    for (String field : fields) {
      FieldPath path =
          FieldPath.of(type.getSimpleName(), struct, field)
              .orElseThrow(() ->
                  TypeReader.bad(
                      type,
                      field,
                      "an index refers to this field, which does not exist or is in a collection;"
                          + " the fields are "
                          + struct.fields().stream().map(FieldModel::name).toList()));
      if (path.scalar().isEmpty()) {
        throw TypeReader.bad(
            type,
            field,
            "is " + path.leaf().describe() + " and cannot be indexed; index its fields");
      }
      if (path.collection() && (unique || fields.size() > 1)) {
        throw TypeReader.bad(
            type, field, "is a collection, which can only have an index of its own");
      }
      paths.add(hiddenIfRowsEncrypted(path));
    }
    String given = name.isEmpty() ? String.join("-", fields) : name;
    checkName("index", given);
    return new IndexModel(given, unique, List.copyOf(paths), holds);
  }

  /**
   * Marks an indexed field as encrypted if whole rows are encrypted, so that the index does not
   * reveal their content. Primary key fields are left unmarked, because they are visible anyway.
   */
  private FieldPath hiddenIfRowsEncrypted(FieldPath path) {
    boolean inKey =
        struct
            .field(path.steps().get(0))
            .filter(field -> field.field().isAnnotationPresent(Id.class))
            .isPresent();
    return type.isAnnotationPresent(Encrypted.class) && !inKey ? path.asEncrypted() : path;
  }

  private void checkName(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new E2dbException(
          Reason.BAD_MODEL,
          type.getSimpleName(),
          "'"
              + name
              + "' is not a valid name of a "
              + what
              + "; use letters, digits, '.', '_' and '-'");
    }
  }

  private E2dbException bad(FieldModel field, String what) {
    return TypeReader.bad(type, field.name(), what);
  }
}
