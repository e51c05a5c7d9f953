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
  /** Letters, digits, {@code .}, {@code _} and {@code -}. */
  String value();

  /**
   * The version of the model, at least 1. Raise it by one with each change that is more than an
   * addition.
   */
  int version() default 1;
}
