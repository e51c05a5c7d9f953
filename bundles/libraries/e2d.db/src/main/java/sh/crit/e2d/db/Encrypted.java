package sh.crit.e2d.db;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Encrypts a field or, on a type, whole rows, including their copies in indexes. The table must be
 * opened with {@link TableOptions#withSecrets}.
 *
 * <p>Index keys contain a keyed hash in place of each encrypted value, so indexes find equal
 * values, but cannot order them. Primary keys stay readable, even if whole rows are encrypted.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Encrypted {}
