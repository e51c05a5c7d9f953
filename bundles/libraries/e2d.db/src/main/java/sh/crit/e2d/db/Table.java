package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Sets the table name of a record or class. The default is the simple class name in lower case. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Table {
  /** The table name, which may contain letters, digits, {@code .}, {@code _} and {@code -}. */
  String value();

  /**
   * The version of the annotated class's schema, at least 1. Increase it by one for each change
   * that does more than add to the schema.
   */
  int version() default 1;
}
