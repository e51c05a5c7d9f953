package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares an index. On a field, it indexes that field or, for a collection, its elements. On a
 * type, it indexes the combination of the listed fields, in that order.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
@Repeatable(Index.List.class)
public @interface Index {
  /** The name; by default the names of the fields joined by {@code -}. */
  String name() default "";

  /** The indexed fields, such as {@code address.city}. Leave this empty when annotating a field. */
  String[] fields() default {};

  /** What each entry stores. */
  Holds holds() default Holds.ROW;

  /** What is stored in each entry of an index. */
  enum Holds {
    /**
     * A copy of the row, so matches are read in one request. The default; best for rows below a few
     * KB.
     */
    ROW,
    /** The row's key: less space for large rows, but one more request for each 100 rows found. */
    KEY
  }

  /** Several indexes. */
  @Documented
  @Retention(RetentionPolicy.RUNTIME)
  @Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
  @interface List {
    /** The indexes. */
    Index[] value();
  }
}
