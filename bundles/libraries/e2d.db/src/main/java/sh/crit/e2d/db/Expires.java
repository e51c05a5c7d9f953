package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field of type {@link java.time.Instant} as the row's expiry time; null means never. Every
 * few seconds, each application that has the table open deletes the expired rows. A row is deleted
 * only when the time has passed on the clocks of both the deleting application and the application
 * that set the time. Until it is deleted, queries find it like any other row.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Expires {}
