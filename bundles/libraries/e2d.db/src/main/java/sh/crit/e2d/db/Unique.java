package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A unique constraint: no two rows have the same value, or the same values of the named fields
 * together. Rows with a null in one of these fields are exempt. It also serves as an index.
 *
 * <p>If the field is primitive and newer than some rows, a search for 0 reads the whole table as
 * long as such rows exist.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
@Repeatable(Unique.List.class)
public @interface Unique {
  /** The name; by default the names of the fields joined by {@code -}. */
  String name() default "";

  /** On a type: the fields, nested ones as {@code address.city}. On a field: empty. */
  String[] fields() default {};

  /** What each entry stores. */
  Index.Holds holds() default Index.Holds.ROW;

  /** Several constraints. */
  @Documented
  @Retention(RetentionPolicy.RUNTIME)
  @Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
  @interface List {
    /** The constraints. */
    Unique[] value();
  }
}
