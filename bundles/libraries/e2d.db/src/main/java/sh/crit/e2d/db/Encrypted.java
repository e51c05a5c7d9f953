package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Stores a field, or all rows of a type, encrypted, including the copies in indexes. The table must
 * be opened with {@link TableOptions#withSecrets}.
 *
 * <p>In indexes, such a field, and every field of such a table outside of the primary key, is
 * replaced by a keyed hash. So indexes find equal values, but have no order. Primary keys stay
 * readable.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Encrypted {}
