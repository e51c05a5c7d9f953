package sh.crit.e2d.db.internal.model;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Id;

/**
 * A record or class with its fields.
 *
 * @param maker the canonical constructor of a record, or the no-argument constructor of a class
 */
public record Struct(Class<?> java, Constructor<?> maker, List<FieldModel> fields)
    implements ValueType {

  @Override
  public String describe() {
    return "object";
  }

  @Override
  public Optional<Struct> objects() {
    return Optional.of(this);
  }

  /** Returns the field with that name. */
  public Optional<FieldModel> field(String name) {
    return fields.stream().filter(field -> field.name().equals(name)).findFirst();
  }

  @Override
  public Map<String, Object> toDocument(Object value) {
    Map<String, Object> document = new LinkedHashMap<>();
    for (FieldModel field : fields) {
      Object stored = stored(field, field.get(value));
      if (stored != null) {
        document.put(field.name(), stored);
      }
    }
    return document;
  }

  private Object stored(FieldModel field, Object value) {
    if (value == null) {
      if (field.required()) {
        boolean inKey = field.field().isAnnotationPresent(Id.class);
        throw bad(
            Reason.BAD_VALUE,
            field,
            "is null but required; set it" + (inKey ? "" : ", or remove @Required"),
            null);
      }
      return null;
    }
    try {
      Object stored = field.type().toDocument(value);
      if (field.nonZero() && ZeroValues.is(field.type(), stored)) {
        throw new IllegalArgumentException("is zero or empty but required; set it");
      }
      return stored;
    } catch (IllegalArgumentException e) {
      throw bad(Reason.BAD_VALUE, field, e.getMessage(), e);
    }
  }

  @Override
  public Map<String, Object> complete(
      Object before, Object after, String place, Set<String> others) {
    Map<String, Object> whole = new LinkedHashMap<>();
    ((Map<?, ?>) after).forEach((name, value) -> whole.put((String) name, value));
    ((Map<?, ?>) before)
        .forEach((key, previous) -> {
          String name = (String) key;
          if (others.contains(place + name)) {
            whole.put(name, previous);
          } else if (whole.containsKey(name)) {
            ValueType type = field(name).orElseThrow().type();
            whole.compute(
                name, (n, now) -> type.complete(previous, now, place + name + ".", others));
          }
        });
    return whole;
  }

  @Override
  public Object fromDocument(Object stored) {
    Map<?, ?> document = (Map<?, ?>) stored;
    Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value(fields.get(i), document.get(fields.get(i).name()));
    }
    return of(values);
  }

  /** Creates an object from the values of all its fields. */
  Object of(Object[] values) {
    if (java.isRecord()) {
      return make(values);
    }
    Object made = make();
    for (int i = 0; i < values.length; i++) {
      fields.get(i).set(made, values[i]);
    }
    return made;
  }

  private Object value(FieldModel field, Object stored) {
    if (stored == null) {
      return field.type().missing();
    }
    try {
      return field.type().fromDocument(stored);
    } catch (E2dbException e) {
      throw e;
    } catch (RuntimeException e) {
      String detail = field.encrypted() ? "it is encrypted" : e.getMessage();
      throw bad(
          Reason.BAD_DATA,
          field,
          "is stored as "
              + stored.getClass().getSimpleName()
              + " where "
              + field.type().name()
              + " should be: "
              + detail
              + "; correct the row or the migration",
          field.encrypted() ? null : e);
    }
  }

  private Object make(Object... values) {
    try {
      return maker.newInstance(values);
    } catch (InvocationTargetException e) {
      throw new E2dbException(
          Reason.BAD_DATA,
          java.getSimpleName(),
          "its constructor refuses the values from etcd: "
              + e.getCause().getMessage()
              + nullHint(values),
          e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(maker + " was usable a moment ago", e);
    }
  }

  /**
   * Returns a hint that lists the missing fields, to be appended to an error message. A record that
   * rejects null, as Kotlin records do, cannot read rows that were written before a field was
   * added.
   */
  private String nullHint(Object[] values) {
    List<String> absent =
        IntStream.range(0, values.length)
            .filter(i -> values[i] == null)
            .mapToObj(i -> fields.get(i).name())
            .toList();
    return absent.isEmpty()
        ? ""
        : "; the row lacks " + absent + "; allow null in a new field, or set it in a migration";
  }

  /**
   * Sets one field of an object. Returns a new object for a record, and otherwise the same object.
   */
  public Object with(Object object, FieldModel changed, Object value) {
    if (!java.isRecord()) {
      changed.set(object, value);
      return object;
    }
    return make(
        fields.stream().map(field -> field.equals(changed) ? value : field.get(object)).toArray());
  }

  @Override
  public boolean isImmutable(Object value) {
    return java.isRecord()
        && fields.stream()
            .allMatch(field -> {
              Object held = field.get(value);
              return held == null || field.type().isImmutable(held);
            });
  }

  @Override
  public Object missing() {
    return null;
  }

  private E2dbException bad(Reason reason, FieldModel field, String what, Throwable cause) {
    return new E2dbException(reason, java.getSimpleName() + "." + field.name(), what, cause);
  }
}
