package sh.crit.e2d.db.internal.model;

import java.net.InetAddress;
import java.util.function.Function;
import sh.crit.e2d.db.E2dbConfig.Converter;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/**
 * Types that an application converts to another type for storage. In etcd they are
 * indistinguishable from the stored type, so applications with and without the converter can share
 * a table.
 */
public final class ConvertedTypes {
  private ConvertedTypes() {}

  /**
   * Checks the types of a converter.
   *
   * @throws E2dbException BAD_CONFIGURATION
   */
  public static void check(Class<?> type, Class<?> stored) {
    if (!type.isEnum() && Scalars.of(type).isPresent()) {
      throw bad(type, "is stored by e2db itself; convert a type of your own that contains it");
    }
    // InetAddress is refused, because its stored form differs between primary key and other fields.
    if (Scalars.of(stored).isEmpty() || stored == InetAddress.class) {
      throw bad(
          type,
          "cannot be stored as "
              + stored.getSimpleName()
              + "; use String, a number, or another type that can be a primary key");
    }
  }

  private static E2dbException bad(Class<?> type, String what) {
    return new E2dbException(
        Reason.BAD_CONFIGURATION, "E2dbConfig.withConverter", type.getSimpleName() + " " + what);
  }

  @SuppressWarnings("unchecked")
  static <T, S> Scalar scalar(Converter<T, S> converter) {
    Class<T> type = converter.type();
    Scalar form = Scalars.of(converter.stored()).orElseThrow();
    return new Scalar(
        form.describe(),
        type.getSimpleName(),
        type,
        value -> form.toDocument(convert(type, converter.write(), type.cast(value))),
        stored -> convert(type, converter.read(), (S) form.fromDocument(stored)),
        form.order(),
        null);
  }

  private static <A, B> B convert(Class<?> type, Function<A, B> function, A value) {
    B result;
    try {
      result = function.apply(value);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "the converter of " + type.getSimpleName() + " refuses it: " + e.getMessage(), e);
    }
    if (result == null) {
      throw new IllegalArgumentException(
          "the converter of " + type.getSimpleName() + " returns null; return a value");
    }
    return result;
  }
}
