package sh.crit.e2d.db;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.query.GetterNames;

/**
 * An immutable condition that selects rows. Create filters with the static methods. Specify a field
 * by a method reference or, if it has no accessor, by its name, such as {@code address.city}. Names
 * are checked when the filter is used.
 *
 * <p>Null equals only null, and is neither less nor greater than anything.
 *
 * @param <T> the row
 */
public sealed interface Filter<T> {
  /** The comparison operators. */
  enum Comparison {
    /** Equal to the value. */
    EQ,
    /** Not equal to the value; matches null too. */
    NE,
    /** Less. */
    LT,
    /** Less or equal. */
    LE,
    /** Greater. */
    GT,
    /** Greater or equal. */
    GE,
    /** Equal to one of the values. */
    IN,
    /** Starts with the text. */
    STARTS_WITH,
    /** The collection has the element. */
    CONTAINS
  }

  /** Matches if the comparison of a field with the values is true. */
  record Compared<T>(String field, Comparison comparison, List<Object> values)
      implements Filter<T> {
    /** Copies the values, which may be null. */
    public Compared {
      ArgumentChecks.notNullInQuery(field, "Filter", GetterNames.GIVE);
      values = Collections.unmodifiableList(new ArrayList<>(values));
    }
  }

  /** Matches if all filters match. */
  record All<T>(List<Filter<T>> of) implements Filter<T> {
    /** Copies the list. */
    public All {
      of = List.copyOf(of);
    }
  }

  /** Matches if at least one filter matches. */
  record Any<T>(List<Filter<T>> of) implements Filter<T> {
    /** Copies the list. */
    public Any {
      of = List.copyOf(of);
    }
  }

  /** Matches if the filter does not. */
  record Inverse<T>(Filter<T> of) implements Filter<T> {}

  /** Matches rows with this value; null matches rows without a value. */
  static <T, V> Filter<T> eq(Property<T, V> field, V value) {
    return eq(GetterNames.of(field), value);
  }

  /** As {@link #eq(Property, Object)}. */
  static <T> Filter<T> eq(String field, Object value) {
    return one(field, Comparison.EQ, value);
  }

  /** Matches rows with another value, or without one. */
  static <T, V> Filter<T> ne(Property<T, V> field, V value) {
    return ne(GetterNames.of(field), value);
  }

  /** As {@link #ne(Property, Object)}. */
  static <T> Filter<T> ne(String field, Object value) {
    return one(field, Comparison.NE, value);
  }

  /** Matches lower values. */
  static <T, V> Filter<T> lt(Property<T, V> field, V value) {
    return lt(GetterNames.of(field), value);
  }

  /** As {@link #lt(Property, Object)}. */
  static <T> Filter<T> lt(String field, Object value) {
    return one(field, Comparison.LT, value);
  }

  /** Matches lower or equal values. */
  static <T, V> Filter<T> le(Property<T, V> field, V value) {
    return le(GetterNames.of(field), value);
  }

  /** As {@link #le(Property, Object)}. */
  static <T> Filter<T> le(String field, Object value) {
    return one(field, Comparison.LE, value);
  }

  /** Matches greater values. */
  static <T, V> Filter<T> gt(Property<T, V> field, V value) {
    return gt(GetterNames.of(field), value);
  }

  /** As {@link #gt(Property, Object)}. */
  static <T> Filter<T> gt(String field, Object value) {
    return one(field, Comparison.GT, value);
  }

  /** Matches greater or equal values. */
  static <T, V> Filter<T> ge(Property<T, V> field, V value) {
    return ge(GetterNames.of(field), value);
  }

  /** As {@link #ge(Property, Object)}. */
  static <T> Filter<T> ge(String field, Object value) {
    return one(field, Comparison.GE, value);
  }

  /** Matches values from the first to the last, both included. */
  static <T, V> Filter<T> between(Property<T, V> field, V first, V last) {
    return and(ge(field, first), le(field, last));
  }

  /** Matches rows with one of the values. */
  static <T, V> Filter<T> in(Property<T, V> field, Collection<? extends V> values) {
    return in(GetterNames.of(field), values);
  }

  /** As {@link #in(Property, Collection)}. */
  static <T> Filter<T> in(String field, Collection<?> values) {
    return new Compared<>(
        field,
        Comparison.IN,
        new ArrayList<>(ArgumentChecks.notNullInQuery(values, "Filter.in", "values")));
  }

  /** Matches texts that start with the prefix. */
  static <T, V> Filter<T> startsWith(Property<T, V> field, String prefix) {
    return startsWith(GetterNames.of(field), prefix);
  }

  /** As {@link #startsWith(Property, String)}. */
  static <T> Filter<T> startsWith(String field, String prefix) {
    return one(field, Comparison.STARTS_WITH, prefix);
  }

  /** Matches collections with the element. */
  static <T, E> Filter<T> contains(Property<T, ? extends Collection<E>> field, E element) {
    return contains(GetterNames.of(field), element);
  }

  /** As {@link #contains(Property, Object)}. */
  static <T> Filter<T> contains(String field, Object element) {
    return one(field, Comparison.CONTAINS, element);
  }

  /** Matches if all filters match; without filters, matches every row. */
  @SafeVarargs
  static <T> Filter<T> and(Filter<T>... filters) {
    List<Filter<T>> of = new ArrayList<>();
    notNull("Filter.and", filters == null ? null : of);
    for (Filter<T> filter : filters) {
      notNull("Filter.and", filter);
      of.add(filter);
    }
    return new All<>(of);
  }

  /** Matches if at least one filter matches; without filters, matches no row. */
  @SafeVarargs
  static <T> Filter<T> or(Filter<T>... filters) {
    List<Filter<T>> of = new ArrayList<>();
    notNull("Filter.or", filters == null ? null : of);
    for (Filter<T> filter : filters) {
      notNull("Filter.or", filter);
      of.add(filter);
    }
    return new Any<>(of);
  }

  /** Matches the rows that the filter does not match. */
  static <T> Filter<T> not(Filter<T> filter) {
    return new Inverse<>(ArgumentChecks.notNullInQuery(filter, "Filter.not", "a filter"));
  }

  /** Refers to a field of an embedded object: {@code path(User::address, Address::city)}. */
  static <T, V, W> Property<T, W> path(Property<T, V> outer, Property<V, W> inner) {
    return new GetterNames.Path<>(GetterNames.of(outer) + "." + GetterNames.of(inner));
  }

  /** Refers to a field of an object in an optional. */
  static <T, V, W> Property<T, W> pathOf(Property<T, Optional<V>> outer, Property<V, W> inner) {
    return new GetterNames.Path<>(GetterNames.of(outer) + "." + GetterNames.of(inner));
  }

  private static void notNull(String method, Object given) {
    ArgumentChecks.notNullInQuery(given, method, "filters without null among them");
  }

  private static <T> Filter<T> one(String field, Comparison comparison, Object value) {
    return new Compared<>(field, comparison, Collections.singletonList(value));
  }
}
