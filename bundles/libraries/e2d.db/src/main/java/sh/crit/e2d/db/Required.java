package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The field is never null; {@code insert} and {@code update} refuse rows without a value. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Required {
  /** Whether 0, false, and an empty text, collection or map are refused too, as in e2db for Go. */
  boolean nonZero() default false;
}
