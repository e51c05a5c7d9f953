package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.db.Filter.Comparison;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.key.Parts;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;

/** Rates how well the primary key or one index can answer a query. Use an instance once. */
final class Candidate {
  private static final int BEST = 1000;
  private static final int PER_EQUAL = 10;
  private static final int PER_RANGE = 6;
  private static final int FOR_ORDER = 3;

  private final OpenTable table;
  private final String secret;
  private final Optional<IndexModel> index;
  private final List<FieldPath> fields;
  private final List<BoundFilter.Compare> used = new ArrayList<>();
  private final List<ByteString> equal = new ArrayList<>();
  private final List<KeyRange> nulls = new ArrayList<>();
  private List<KeyRange> ranges;

  /**
   * Finds the key ranges to read for a query's filter terms, in an index or in the primary key.
   *
   * @param secret the ID of the secret under which the encrypted indexes have an entry for every
   *     row
   */
  Candidate(OpenTable table, String secret, Optional<IndexModel> index, List<BoundFilter> terms) {
    this.table = table;
    this.secret = secret;
    this.index = index;
    this.fields = AccessPath.fields(table, index);
    int at = 0;
    while (at < fields.size() && takeEqual(fields.get(at), terms)) {
      at++;
    }
    ranges = at == fields.size() ? List.of(all()) : next(fields.get(at), terms);
    if (at < fields.size()) {
      noteNulls(fields.get(at), used.subList(at, used.size()));
    }
  }

  /** Whether the index may have rows that were written before this primitive field was added. */
  private boolean mayLack(FieldPath field) {
    return index.isPresent()
        && !field.unset().equals(Parts.NULL)
        && table.model().key().stream().noneMatch(key -> key.name().equals(field.name()));
  }

  /**
   * Rows that lack a primitive field read as zero, but are indexed as null. If the terms treat zero
   * and null differently, records the range of those index entries, which must be empty for the
   * index to be usable.
   */
  private void noteNulls(FieldPath field, List<BoundFilter.Compare> terms) {
    if (mayLack(field)
        && terms.stream().allMatch(term -> term.accepts(field.unset()))
            != terms.stream().allMatch(term -> term.accepts(Parts.NULL))) {
      nulls.add(nullsAfterPrefix());
    }
  }

  private KeyRange nullsAfterPrefix() {
    return OpenTable.below(prefix().concat(KeyBytes.terminated(List.of(ByteString.EMPTY))));
  }

  private boolean takeEqual(FieldPath field, List<BoundFilter> terms) {
    Comparison wanted = field.collection() ? Comparison.CONTAINS : Comparison.EQ;
    Optional<BoundFilter.Compare> term =
        of(field, terms).filter(one -> one.comparison() == wanted).findFirst();
    term.ifPresent(found -> {
      used.add(found);
      noteNulls(field, List.of(found));
      equal.add(hidden(field, found.parts().get(0)));
    });
    return term.isPresent();
  }

  private ByteString hidden(FieldPath field, ByteString part) {
    return table.codec().hide(secret, field, part);
  }

  private static java.util.stream.Stream<BoundFilter.Compare> of(
      FieldPath field, List<BoundFilter> terms) {
    return terms.stream()
        .filter(BoundFilter.Compare.class::isInstance)
        .map(BoundFilter.Compare.class::cast)
        .filter(one -> one.field().name().equals(field.name()));
  }

  /** Returns the key prefix formed by the fields that are compared for equality. */
  private ByteString prefix() {
    ByteString base = AccessPath.prefix(table, secret, index);
    boolean whole = index.isEmpty() && equal.size() == fields.size();
    return base.concat(whole ? KeyBytes.join(equal) : KeyBytes.terminated(equal));
  }

  private KeyRange all() {
    ByteString prefix = prefix();
    boolean single = equal.size() == fields.size() && (index.isEmpty() || index.get().unique());
    return single ? KeyRange.of(prefix) : OpenTable.below(prefix);
  }

  private List<KeyRange> next(FieldPath field, List<BoundFilter> terms) {
    List<KeyRange> found = List.of(all());
    Optional<BoundFilter.Compare> in =
        of(field, terms).filter(one -> one.comparison() == Comparison.IN).findFirst();
    if (in.isPresent()) {
      used.add(in.get());
      return in.get().parts().stream()
          .map(part -> exactly(field, hidden(field, part)))
          .distinct()
          .sorted(Comparator.comparing(KeyRange::from, KeyBytes.ORDER))
          .toList();
    }
    if (field.encrypted() || field.collection()) {
      return found;
    }
    for (BoundFilter.Compare term : of(field, terms).toList()) {
      Optional<KeyRange> range = range(field, term);
      if (range.isPresent()) {
        used.add(term);
        found = List.of(found.get(0).and(range.get()));
      }
    }
    return found.stream().filter(range -> !range.isEmpty()).toList();
  }

  /**
   * Whether this field is the last part of the etcd key, so that no separator follows its value.
   */
  private boolean ends(FieldPath field) {
    return index.isEmpty() && field.equals(fields.get(fields.size() - 1));
  }

  private KeyRange exactly(FieldPath field, ByteString part) {
    ByteString key = prefix().concat(part);
    if (ends(field)) {
      return KeyRange.of(key);
    }
    ByteString terminated = key.concat(KeyBytes.terminated(List.of(ByteString.EMPTY)));
    boolean single = index.isPresent() && index.get().unique() && equal.size() + 1 == fields.size();
    return single ? KeyRange.of(terminated) : OpenTable.below(terminated);
  }

  private Optional<KeyRange> range(FieldPath field, BoundFilter.Compare term) {
    ByteString prefix = prefix();
    ByteString part = prefix.concat(term.parts().get(0));
    ByteString first = KeyBytes.valuesOf(prefix);
    ByteString end = KeyBytes.endOf(prefix);
    // Nothing is less or greater than null.
    boolean none = term.parts().get(0).equals(Parts.NULL);
    KeyRange nothing = new KeyRange(end, end);
    return switch (term.comparison()) {
      case LT -> Optional.of(none ? nothing : new KeyRange(first, part));
      case LE ->
          Optional.of(
              none ? nothing : new KeyRange(first, exactly(field, term.parts().get(0)).to()));
      case GT ->
          Optional.of(none ? nothing : new KeyRange(exactly(field, term.parts().get(0)).to(), end));
      case GE -> Optional.of(none ? nothing : new KeyRange(part, end));
      case STARTS_WITH ->
          Optional.of(none ? new KeyRange(first, end) : new KeyRange(part, KeyBytes.endOf(part)));
      default -> Optional.empty();
    };
  }

  AccessPath access(List<FieldPath> order) {
    return new AccessPath(index, ranges, gaps(order));
  }

  private IndexGaps gaps(List<FieldPath> order) {
    boolean sorts = !order.isEmpty() && ordered(order) && equal.size() < fields.size();
    if (nulls.isEmpty() && sorts && mayLack(fields.get(equal.size()))) {
      nulls.add(nullsAfterPrefix());
    }
    if (nulls.isEmpty() || !index.get().unique()) {
      return nulls.isEmpty() ? IndexGaps.NONE : new IndexGaps(nulls, List.of());
    }
    // Rows that a unique constraint omits are detected by comparing the numbers of rows and
    // entries. Skip that check if the constraint has several fields, because rows with a null in
    // another field have no entry either.
    return fields.size() > 1
        ? IndexGaps.NONE
        : new IndexGaps(
            List.of(),
            List.of(
                OpenTable.below(table.rows()),
                OpenTable.below(AccessPath.prefix(table, secret, index))));
  }

  List<BoundFilter.Compare> used() {
    return used;
  }

  /** Whether the keys are sorted in the requested order, with ties broken by the primary key. */
  boolean ordered(List<FieldPath> order) {
    if (order.isEmpty()) {
      return true;
    }
    if (index.isPresent() && index.get().many()) {
      return false;
    }
    List<String> wanted = new ArrayList<>(order.stream().map(FieldPath::name).toList());
    List<String> rest = fields.stream().skip(equal.size()).map(FieldPath::name).toList();
    wanted.removeAll(fields.stream().limit(equal.size()).map(FieldPath::name).toList());
    boolean encrypted = fields.stream().skip(equal.size()).anyMatch(FieldPath::encrypted);
    return !encrypted && wanted.equals(rest);
  }

  /**
   * Whether the index has an entry for every matching row. Unique indexes omit rows with a null.
   */
  boolean complete() {
    return index.isEmpty()
        || !(index.get().unique() || index.get().many())
        || fields.stream().allMatch(field -> !isNullable(field) || bound(field));
  }

  private static boolean isNullable(FieldPath field) {
    return field.nullable() || field.collection();
  }

  private boolean bound(FieldPath field) {
    return used.stream()
        .filter(term -> term.field().name().equals(field.name()))
        .anyMatch(term -> !term.parts().contains(Parts.NULL));
  }

  /** Returns the rating. Higher is better; 0 is as slow as reading every row. */
  int score(List<FieldPath> order) {
    if (equal.size() == fields.size() && (index.isEmpty() || index.get().unique())) {
      return BEST + (index.isEmpty() ? 1 : 0);
    }
    int score = PER_EQUAL * equal.size() + (used.size() > equal.size() ? PER_RANGE : 0);
    return score + (!order.isEmpty() && ordered(order) ? FOR_ORDER : 0);
  }
}
