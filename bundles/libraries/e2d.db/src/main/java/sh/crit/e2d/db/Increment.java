package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes {@code insert} number the rows 1, 2, 3 … without gaps, if the field is 0 or null. Only one
 * field can have this annotation: a field of the primary key, of type int or long. If the caller
 * sets a number, it is kept, and numbering continues after the highest number.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Increment {}
