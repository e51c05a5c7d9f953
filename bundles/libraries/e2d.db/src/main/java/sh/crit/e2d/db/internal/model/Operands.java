package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.key.Parts;

/** Encodes the values in queries as key parts, the sortable form that fields have in etcd keys. */
public final class Operands {
  private Operands() {}

  /**
   * Converts a value to a key part, so that it can be compared with a field.
   *
   * @param value the value, or null for no value; an int is accepted for a long, and an Optional is
   *     unwrapped
   * @throws E2dbException BAD_QUERY if the field does not support comparisons, or the value does
   *     not fit the field
   */
  public static ByteString part(TableModel table, FieldPath field, Object value) {
    Object plain = value instanceof Optional<?> optional ? optional.orElse(null) : value;
    if (plain == null) {
      return Parts.NULL;
    }
    Scalar scalar =
        field
            .scalar()
            .orElseThrow(() ->
                bad(
                    table,
                    field,
                    "is "
                        + field.leaf().describe()
                        + (field.collection()
                            ? ", whose elements cannot be compared; filter the rows yourself"
                            : " and has no order; use one of its fields")));
    boolean hidden = field.encrypted() || table.encrypted();
    try {
      // Convert the value to its stored form first, which also rejects values that cannot be
      // stored.
      return scalar.partOfStored(scalar.toDocument(fitted(scalar, plain)));
    } catch (ClassCastException e) {
      throw bad(
          table,
          field,
          "is "
              + scalar.name()
              + " and cannot be compared with the "
              + plain.getClass().getSimpleName()
              + (hidden ? "" : " '" + plain + "'")
              + "; pass a "
              + scalar.java().getSimpleName());
    } catch (IllegalArgumentException e) {
      throw bad(table, field, hidden ? "cannot have this value" : e.getMessage());
    }
  }

  /**
   * Returns the key parts for all forms in which a value may be stored. An IP address can have a
   * second form, because older rows include its network interface.
   */
  public static List<ByteString> parts(TableModel table, FieldPath field, Object value) {
    ByteString part = part(table, field, value);
    Object plain = value instanceof Optional<?> optional ? optional.orElse(null) : value;
    return plain instanceof InetAddress address
        ? Stream.of(part, Parts.text(address.getHostAddress())).distinct().toList()
        : List.of(part);
  }

  /**
   * Encodes a string prefix for the comparison with a field.
   *
   * @throws E2dbException BAD_QUERY if the field is not stored as a string, or the value is not a
   *     string
   */
  public static ByteString prefix(TableModel table, FieldPath field, Object value) {
    boolean texts = field.scalar().filter(one -> one.describe().equals("string")).isPresent();
    if (!texts || !(value instanceof String text)) {
      throw bad(table, field, "is not a string; startsWith needs one");
    }
    try {
      return Parts.textPrefix(Parts.wellFormed(text));
    } catch (IllegalArgumentException e) {
      throw bad(table, field, e.getMessage());
    }
  }

  /**
   * Converts a number to the field's type, so that callers can write 1 instead of 1L, for example.
   * Integers of all widths sort the same way.
   */
  private static Object fitted(Scalar scalar, Object value) {
    if (!(value instanceof Number number) || scalar.java().isInstance(value)) {
      return value;
    }
    boolean whole = value instanceof Long || value instanceof Integer || value instanceof Short;
    if (scalar.java() == Long.class && whole) {
      return number.longValue();
    }
    if (scalar.java() == Integer.class && whole) {
      return within(number, Integer.MIN_VALUE, Integer.MAX_VALUE, number.intValue());
    }
    if (scalar.java() == Short.class && whole) {
      return within(number, Short.MIN_VALUE, Short.MAX_VALUE, number.shortValue());
    }
    return scalar.java() == Double.class ? (Object) number.doubleValue() : value;
  }

  private static Object within(Number number, long low, long high, Number narrow) {
    if (number.longValue() < low || number.longValue() > high) {
      throw new IllegalArgumentException(number + " is outside of " + low + " to " + high);
    }
    return narrow;
  }

  private static E2dbException bad(TableModel table, FieldPath field, String what) {
    return new E2dbException(Reason.BAD_QUERY, table.typeName() + "." + field.name(), what);
  }
}
