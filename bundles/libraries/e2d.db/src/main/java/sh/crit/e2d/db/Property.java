package sh.crit.e2d.db;

import java.io.Serializable;
import java.util.function.Function;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A field, given as a reference to the method that reads it: {@code User::email} of a record,
 * {@code User::getEmail} or {@code User::isActive} of a class. Using anything else than a method
 * reference is an error.
 *
 * @param <T> the row
 * @param <V> the field's type
 */
@FunctionalInterface
@ConsumerType
public interface Property<T, V> extends Function<T, V>, Serializable {}
