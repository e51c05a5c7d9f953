package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Counts the changes of a row, in a field of type int or long. {@code update} then refuses a row
 * that somebody has changed since it was read (CONFLICT), so that no change is lost. All writes
 * return the row with its new number. A row that is deleted and inserted again starts at 1. An
 * application whose model lacks the field does not raise the number.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Version {}
