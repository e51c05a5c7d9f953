package sh.crit.e2d.db.internal.model;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import sh.crit.e2d.db.Encrypted;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.Unique;

/**
 * Refuses annotations that would take effect on the row's own type, but are ignored because they
 * are on an embedded type, a superclass or an interface. If the table in etcd already has the
 * field, only a warning is logged, so that its rows stay usable.
 */
public final class IgnoredAnnotations {
  private final Class<?> type;
  private final TableModel model;
  private final Function<String, Optional<Set<String>>> stored;

  private IgnoredAnnotations(TableModel model, Function<String, Optional<Set<String>>> stored) {
    this.type = model.struct().java();
    this.model = model;
    this.stored = stored;
  }

  /**
   * Checks a model for annotations that have no effect.
   *
   * @param stored given a table's name, returns its fields in etcd; empty if there is no such table
   * @throws sh.crit.e2d.db.E2dbException BAD_MODEL
   */
  public static void check(TableModel model, Function<String, Optional<Set<String>>> stored) {
    IgnoredAnnotations check = new IgnoredAnnotations(model, stored);
    check.superclasses();
    check.interfaces("", check.type);
    for (FieldModel field : model.struct().fields()) {
      if (!model.encrypted() && !field.encrypted()) {
        check.encrypted(field.name(), field.type());
      }
      check.keys(field.name(), field.type());
      check.indexes(field.name(), field.type(), false);
    }
  }

  private void superclasses() {
    String has = "its %s has @%s, which is not inherited; put it on " + model.typeName() + " too";
    for (Class<?> at : lineage(type).skip(1).toList()) {
      if (at.isAnnotationPresent(Encrypted.class) && !model.encrypted()) {
        found("", has.formatted(supertype(at), "Encrypted"));
      }
      if (at.isAnnotationPresent(Table.class)
          && Modifier.isAbstract(at.getModifiers())
          && !type.isAnnotationPresent(Table.class)) {
        found("", has.formatted(supertype(at), "Table"));
      }
    }
  }

  private static String supertype(Class<?> type) {
    return (type.isInterface() ? "interface " : "superclass ") + type.getSimpleName();
  }

  /** Returns the type, followed by all its superclasses and interfaces. */
  private static Stream<Class<?>> lineage(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), parents.flatMap(IgnoredAnnotations::lineage)).distinct();
  }

  private static boolean hasIndex(Class<?> type) {
    return type.getDeclaredAnnotationsByType(Index.class).length > 0
        || type.getDeclaredAnnotationsByType(Unique.class).length > 0;
  }

  /** Reports indexes that are declared on the interfaces of a type, where they have no effect. */
  private void interfaces(String path, Class<?> java) {
    for (Class<?> at : lineage(java).filter(t -> t.isInterface() && hasIndex(t)).toList()) {
      found(
          path,
          "the index on the interface %s has no effect; put it on %s"
              .formatted(at.getSimpleName(), java.getSimpleName()));
    }
  }

  private void encrypted(String path, ValueType of) {
    if (of instanceof ContainerType holder) {
      encrypted(path, holder.held());
      return;
    }
    Class<?> java = of instanceof Struct struct ? struct.java() : ((Scalar) of).java();
    for (Class<?> at : lineage(java).toList()) {
      if (at.isAnnotationPresent(Encrypted.class)) {
        found(
            path,
            "%s has @Encrypted, which has no effect where it is embedded; put it on the field %s"
                .formatted(at.getSimpleName(), outermost(path)));
      }
    }
    of.objects()
        .ifPresent(
            inner -> inner.fields().forEach(f -> encrypted(path + "." + f.name(), f.type())));
  }

  private void keys(String path, ValueType of) {
    Optional<Struct> embedded =
        of.objects().filter(s -> !s.java().isAnnotationPresent(Table.class));
    for (FieldModel field : embedded.map(Struct::fields).orElse(List.of())) {
      if (field.field().isAnnotationPresent(Id.class)) {
        String name = embedded.orElseThrow().java().getSimpleName();
        if (stored.apply(name.toLowerCase(Locale.ROOT)).isEmpty()) {
          found(
              path + "." + field.name(),
              "has @Id in an embedded object, so that none of its annotations count; remove it, or"
                  + " put @Table on %s if it is a row of another table".formatted(name));
        }
        return;
      }
      keys(path + "." + field.name(), field.type());
    }
  }

  /**
   * Reports indexes that have no effect, because they are declared on the type of a collection's
   * elements, on a scalar type, or on an interface.
   *
   * @param inMany whether the value is in a collection or map
   */
  private void indexes(String path, ValueType of, boolean inMany) {
    boolean many = inMany || ContainerType.hasMany(of);
    if (of instanceof ContainerType holder) {
      indexes(path, holder.held(), many);
      return;
    }
    if (of instanceof Scalar scalar
        && lineage(scalar.java()).anyMatch(IgnoredAnnotations::hasIndex)) {
      found(path, "is a single value, so the index on its type has no effect; put it on the field");
    }
    Optional<Struct> embedded = of.objects().filter(inner -> !ModelReader.isRow(inner));
    if (embedded.isEmpty()) {
      return;
    }
    interfaces(path, embedded.get().java());
    for (Class<?> at = embedded.get().java(); many && at != null; at = at.getSuperclass()) {
      if (hasIndex(at)) {
        found(
            path,
            "is a collection or map, in which the index on %s has no effect; remove it"
                .formatted(at.getSimpleName()));
      }
    }
    embedded.get().fields().forEach(f -> indexes(path + "." + f.name(), f.type(), many));
  }

  private static String outermost(String path) {
    return path.split("\\.", -1)[0];
  }

  private void found(String path, String what) {
    if (stored
        .apply(model.name())
        .filter(fields -> path.isEmpty() || fields.contains(outermost(path)))
        .isEmpty()) {
      throw TypeReader.bad(type, path, what);
    }
    TypeReader.warn(type, path, what);
  }
}
