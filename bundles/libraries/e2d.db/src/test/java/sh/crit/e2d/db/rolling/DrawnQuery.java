package sh.crit.e2d.db.rolling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.rolling.ModelRelease.Item;

/** A query that every release can run, and its meaning in plain Java. */
record DrawnQuery(Filter<?> filter, Predicate<Item> matches, boolean byTeam, boolean reverse) {
  static DrawnQuery draw(Random random) {
    String team = "t" + random.nextInt(2);
    boolean byTeam = random.nextBoolean();
    boolean reverse = random.nextBoolean();
    return switch (random.nextInt(5)) {
      case 0 -> new DrawnQuery(Filter.and(), row -> true, byTeam, reverse);
      case 1 ->
          new DrawnQuery(
              Filter.ge("code", "c2"), row -> row.code().compareTo("c2") >= 0, byTeam, reverse);
      case 2 ->
          new DrawnQuery(
              Filter.or(Filter.eq("team", team), Filter.eq("id", 1)),
              row -> row.team().equals(team) || row.id() == 1,
              byTeam,
              reverse);
      default ->
          new DrawnQuery(Filter.eq("team", team), row -> row.team().equals(team), byTeam, reverse);
    };
  }

  @SuppressWarnings("unchecked")
  <T> Query<T> on(E2dbTable<T> table) {
    Query<T> all = table.where((Filter<T>) filter);
    Query<T> ordered = byTeam ? all.orderBy("team") : all;
    return reverse ? ordered.reverse() : ordered;
  }

  /** Compares the fields that all releases have, and the order if the query has one. */
  void verify(Collection<? extends Item> all, List<? extends Item> found) {
    Comparator<Item> byId = Comparator.comparingInt(Item::id);
    Comparator<Item> ascending = Comparator.comparing(Item::team).thenComparing(byId);
    Comparator<Item> order = reverse ? ascending.reversed() : ascending;
    assertEquals(
        texts(all.stream().filter(matches).sorted(order)),
        texts(byTeam ? found.stream() : found.stream().sorted(order)),
        filter::toString);
  }

  private static List<String> texts(Stream<? extends Item> rows) {
    return rows.map(row -> row.id() + " " + row.team() + " " + row.code()).toList();
  }
}
