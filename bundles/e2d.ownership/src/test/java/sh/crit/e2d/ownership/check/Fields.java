package sh.crit.e2d.ownership.check;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and copies objects by reflection, so that the module needs no code for the check. */
final class Fields {
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields =
              Stream.of(type.getDeclaredFields())
                  .filter(f -> !Modifier.isStatic(f.getModifiers()))
                  .toList();
          fields.forEach(field -> field.setAccessible(true));
          return fields;
        }
      };

  private Fields() {}

  static List<Field> of(Class<?> type) {
    return FIELDS.get(type);
  }

  static Object get(Field field, Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field.toString(), e);
    }
  }

  /** Copies all mutable objects of a world. Records and the JDK's values count as immutable. */
  static World copy(World world) {
    try {
      return (World) copy(world, new IdentityHashMap<>());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("a world cannot be copied", e);
    }
  }

  private static Object copy(Object value, IdentityHashMap<Object, Object> copies)
      throws ReflectiveOperationException {
    if (value instanceof Optional<?> optional && optional.isPresent()) {
      return Optional.of(copy(optional.get(), copies));
    }
    if (value instanceof Object[] array) {
      Object[] all = array.clone();
      for (int i = 0; i < all.length; i++) {
        all[i] = copy(array[i], copies);
      }
      return all;
    }
    if (value == null
        || value instanceof Record
        || value instanceof Enum
        || value.getClass().getClassLoader() == null) {
      return value;
    }
    if (!copies.containsKey(value)) {
      Object copy = blank(value.getClass().getDeclaredConstructors()[0]);
      copies.put(value, copy);
      for (Field field : of(value.getClass())) {
        field.set(copy, copy(field.get(value), copies));
      }
    }
    return copies.get(value);
  }

  private static Object blank(Constructor<?> constructor) throws ReflectiveOperationException {
    constructor.setAccessible(true);
    return constructor.newInstance(
        Stream.of(constructor.getParameterTypes())
            .map(type -> Array.get(Array.newInstance(type, 1), 0))
            .toArray());
  }
}
