package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A unique constraint. On a field, no two rows may have the same value. On a type, no two rows may
 * have the same combination of values in the named fields. Rows with a null in one of these fields
 * are exempt. The constraint also serves as an index.
 *
 * <p>Rows that were stored before a primitive field was added have no value for that field. As long
 * as such rows exist, a search for 0 in that field reads the whole table.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
@Repeatable(Unique.List.class)
public @interface Unique {
  /** The name; by default the names of the fields joined by {@code -}. */
  String name() default "";

  /** The unique fields, such as {@code address.city}. Leave this empty when annotating a field. */
  String[] fields() default {};

  /** What each entry of the constraint's index stores. */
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
