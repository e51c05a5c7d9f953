package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Filter.Comparison;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.Operands;
import sh.crit.e2d.db.internal.model.TableModel;

/** Binds filters to a table: resolves their field names, and checks and encodes their values. */
public final class Binder {
  private static final Set<Comparison> FOR_ENCRYPTED =
      EnumSet.of(Comparison.EQ, Comparison.NE, Comparison.IN, Comparison.CONTAINS);

  private final TableModel table;

  public Binder(TableModel table) {
    this.table = table;
  }

  /**
   * Binds a filter to the table.
   *
   * @throws E2dbException BAD_QUERY for unknown fields, and for comparisons that a field does not
   *     support
   */
  public BoundFilter bind(Filter<?> filter) {
    if (filter instanceof Filter.Compared<?> compared) {
      return compare(compared);
    }
    if (filter instanceof Filter.All<?> all) {
      return new BoundFilter.And(all.of().stream().map(this::bind).toList());
    }
    if (filter instanceof Filter.Any<?> any) {
      return new BoundFilter.Or(any.of().stream().map(this::bind).toList());
    }
    return new BoundFilter.Not(bind(((Filter.Inverse<?>) filter).of()));
  }

  private BoundFilter compare(Filter.Compared<?> compared) {
    FieldPath field = table.path(compared.field());
    Comparison comparison = compared.comparison();
    if (field.collection() != (comparison == Comparison.CONTAINS)) {
      throw bad(
          field,
          field.collection() ? "is a collection; use contains" : "is not a collection; use eq");
    }
    if (field.encrypted() && !FOR_ENCRYPTED.contains(comparison)) {
      throw bad(
          field,
          "is encrypted and can only be compared for equality; use eq, ne or in, or filter the"
              + " rows yourself");
    }
    List<ByteString> parts = new ArrayList<>();
    for (Object value : compared.values()) {
      if (comparison == Comparison.STARTS_WITH) {
        parts.add(Operands.prefix(table, field, value));
      } else if (FOR_ENCRYPTED.contains(comparison)) {
        parts.addAll(Operands.parts(table, field, value));
      } else {
        parts.add(Operands.part(table, field, value));
      }
    }
    String words = describe(field, compared);
    boolean single = comparison == Comparison.EQ || comparison == Comparison.CONTAINS;
    return single && parts.size() > 1
        ? new BoundFilter.Or(
            parts.stream().map(part -> one(field, comparison, part, words)).toList())
        : new BoundFilter.Compare(field, comparison, List.copyOf(parts), words);
  }

  private static BoundFilter one(
      FieldPath field, Comparison comparison, ByteString part, String words) {
    return new BoundFilter.Compare(field, comparison, List.of(part), words);
  }

  /**
   * Describes a comparison for a query's explanation. Encrypted values are hidden, so that they do
   * not end up in logs.
   */
  private String describe(FieldPath field, Filter.Compared<?> compared) {
    List<String> texts = compared.values().stream().map(Binder::text).toList();
    String values = texts.size() == 1 ? texts.get(0) : texts.toString();
    if (field.encrypted() || table.encrypted()) {
      values = "…";
    }
    return compared.field()
        + " "
        + compared.comparison().name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + " "
        + values;
  }

  private static String text(Object value) {
    return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(value);
  }

  private E2dbException bad(FieldPath field, String what) {
    return new E2dbException(Reason.BAD_QUERY, table.typeName() + "." + field.name(), what);
  }
}
