package sh.crit.e2d.db.internal.model;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the fields to which a class gives an initial value: with an initializer, a default value in
 * Kotlin, or Lombok's {@code @Builder.Default}.
 *
 * <p>e2db never uses the initial value when it reads a row that lacks the field. The field may be
 * absent because it was null, and filters, indexes and other applications see only what is stored.
 */
public final class InitialValues {
  private InitialValues() {}

  /**
   * A field whose initial value differs from the value that is read from a row without the field.
   *
   * @param missing the value that is read from such a row
   */
  public record Initialized(String path, Object missing) {}

  /**
   * Returns the initialized fields whose path the predicate accepts, including those of embedded
   * objects.
   */
  public static List<Initialized> find(Struct row, Predicate<String> wanted) {
    return find("", row, wanted);
  }

  private static List<Initialized> find(String prefix, Struct struct, Predicate<String> wanted) {
    List<Initialized> found = new ArrayList<>();
    for (FieldModel field : struct.fields()) {
      String path = prefix + field.name();
      if (wanted.test(path) && isInitialized(struct, field)) {
        found.add(new Initialized(path, field.type().missing()));
      }
      field.type().objects().ifPresent(inner -> found.addAll(find(path + ".", inner, wanted)));
    }
    return found;
  }

  private static boolean isInitialized(Struct struct, FieldModel field) {
    return newInstance(struct.java())
        .map(field::get)
        .filter(value -> !value.equals(field.type().missing()))
        .isPresent();
  }

  /**
   * Calls the no-argument constructor, if there is one. Kotlin also generates one for a record
   * whose properties all have default values.
   */
  private static Optional<Object> newInstance(Class<?> type) {
    try {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return Optional.of(constructor.newInstance());
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }
}
