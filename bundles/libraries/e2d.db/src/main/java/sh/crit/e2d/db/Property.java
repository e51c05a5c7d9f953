package sh.crit.e2d.db;

import java.io.Serializable;
import java.util.function.Function;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A field, given as a reference to its accessor: {@code User::email} for a record, {@code
 * User::getEmail} or {@code User::isActive} for a class. Anything other than a method reference,
 * such as a lambda, is an error.
 *
 * @param <T> the row
 * @param <V> the field's type
 */
@FunctionalInterface
@ConsumerType
public interface Property<T, V> extends Function<T, V>, Serializable {}
