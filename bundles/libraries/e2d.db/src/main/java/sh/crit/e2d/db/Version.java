package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field of type int or long that counts the changes of a row, for optimistic locking.
 * {@code update} throws CONFLICT if the row has changed since it was read, so that no change is
 * lost. All writes return the row with its new number. A row that is deleted and inserted again
 * starts at 1. An application whose class lacks the field does not increment the number.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Version {}
