package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The time after which a row is deleted, in a field of type {@link java.time.Instant}; null keeps
 * the row. Each application that has the table open deletes such rows every few seconds, once the
 * time has passed both by its own clock and by that of the application that set it. Until then
 * queries find them like any other row.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Expires {}
