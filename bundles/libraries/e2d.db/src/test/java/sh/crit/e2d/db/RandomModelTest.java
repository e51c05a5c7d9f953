package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/**
 * Random operations and queries, in and outside of transactions, must have the same results as on a
 * map in memory. {@code -De2db.seed=N} replays a seed.
 */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class RandomModelTest {
  private static final int SEEDS = 25;
  private static final int STEPS = 60;

  @Table("items")
  @Index(fields = {"city", "age"})
  @Unique(
      name = "pair",
      fields = {"city", "number"})
  record Item(
      @Id int a,
      @Id String b,
      @Unique(holds = Index.Holds.KEY) Optional<Integer> code,
      @Index(holds = Index.Holds.KEY) String city,
      int age,
      @Index List<String> tags,
      Optional<Integer> score,
      int number) {}

  private record Key(int a, String b) implements Comparable<Key> {
    static Key of(Item item) {
      return new Key(item.a(), item.b());
    }

    @Override
    public int compareTo(Key other) {
      return Comparator.comparingInt(Key::a).thenComparing(Key::b).compare(this, other);
    }
  }

  /** A filter and its equivalent in Java. */
  private record Question(Filter<Item> filter, Predicate<Item> meaning) {}

  private static final class Abort extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private Random random;
  private E2db db;
  private E2dbTable<Item> items;
  private TreeMap<Key, Item> model;

  static LongStream seeds() {
    Long one = Long.getLong("e2db.seed");
    return one != null ? LongStream.of(one) : LongStream.range(0, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void answersLikeAModelInMemory(long seed, E2dbConfig config) {
    random = new Random(seed);
    model = new TreeMap<>();
    try (E2db opened = E2db.connect(config)) {
      db = opened;
      items = db.table(Item.class);
      for (int step = 0; step < STEPS; step++) {
        if (random.nextInt(4) == 0) {
          together();
        } else {
          change(items, model);
        }
        ask(items, model);
        page();
      }
      assertEquals(0, db.reindex(items), "entries that were wrong");
      assertEquals(List.copyOf(model.values()), items.all());
    } catch (AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  private void together() {
    TreeMap<Key, Item> after = new TreeMap<>(model);
    boolean abort = random.nextInt(3) == 0;
    long begin = random.nextLong();
    try {
      db.execute(tx -> {
        // Copied, because the transaction may be repeated.
        random.setSeed(begin);
        after.clear();
        after.putAll(model);
        E2dbTable<Item> inside = tx.in(items);
        for (int i = random.nextInt(5); i >= 0; i--) {
          change(inside, after);
          ask(inside, after);
        }
        if (abort) {
          throw new Abort();
        }
      });
      model = after;
    } catch (Abort e) {
      assertTrue(abort);
    }
  }

  private String text(int values) {
    return String.valueOf("aB+,/ \u00e9".charAt(random.nextInt(values)));
  }

  private Item item() {
    return new Item(
        random.nextInt(4) - 1,
        text(4),
        random.nextBoolean() ? Optional.empty() : Optional.of(random.nextInt(12)),
        random.nextInt(5) == 0 ? null : text(3),
        random.nextInt(6) - 2,
        random.nextInt(4) == 0 ? List.of() : List.of(text(3), text(3)),
        random.nextBoolean() ? Optional.empty() : Optional.of(random.nextInt(4)),
        random.nextInt(9));
  }

  private static boolean clashes(Map<Key, Item> rows, Item item) {
    return rows.values().stream()
        .filter(other -> !Key.of(other).equals(Key.of(item)))
        .anyMatch(other ->
            (item.code().isPresent() && other.code().equals(item.code()))
                || (item.city() != null
                    && item.city().equals(other.city())
                    && item.number() == other.number()));
  }

  private static void refused(Reason reason, Runnable work) {
    assertEquals(reason, assertThrows(E2dbException.class, work::run).reason());
  }

  /** Makes one change; inside of a transaction only changes that do not abort it. */
  private void change(E2dbTable<Item> table, Map<Key, Item> rows) {
    boolean inside = !table.equals(items);
    Item item = item();
    Key key = Key.of(item);
    switch (random.nextInt(5)) {
      case 0 -> {
        boolean there = rows.containsKey(key);
        boolean clash = clashes(rows, item);
        if (!there && !clash) {
          assertEquals(item, table.insert(item));
          rows.put(key, item);
        } else if (!inside && there != clash) {
          refused(there ? Reason.DUPLICATE_KEY : Reason.NOT_UNIQUE, () -> table.insert(item));
        }
      }
      case 1 -> {
        if (!rows.containsKey(key)) {
          refused(Reason.NOT_FOUND, () -> table.update(item));
        } else if (!clashes(rows, item)) {
          table.update(item);
          rows.put(key, item);
        } else if (!inside) {
          refused(Reason.NOT_UNIQUE, () -> table.update(item));
        }
      }
      case 2 -> {
        if (!clashes(rows, item)) {
          table.upsert(item);
          rows.put(key, item);
        } else if (!inside) {
          refused(Reason.NOT_UNIQUE, () -> table.upsert(item));
        }
      }
      case 3 -> assertEquals(rows.remove(key) != null, table.delete(key.a(), key.b()));
      default -> {
        Question question = question(1);
        long expected = rows.values().stream().filter(question.meaning()).count();
        if (expected < 4) {
          assertEquals(expected, table.where(question.filter()).delete());
          rows.values().removeIf(question.meaning());
        }
      }
    }
  }

  private Question question(int depth) {
    return switch (random.nextInt(depth > 2 ? 9 : 13)) {
      case 0 -> {
        int a = random.nextInt(4) - 1;
        yield new Question(Filter.eq(Item::a, a), item -> item.a() == a);
      }
      case 1 -> {
        String city = random.nextInt(4) == 0 ? null : text(3);
        yield new Question(
            Filter.eq(Item::city, city), item -> java.util.Objects.equals(city, item.city()));
      }
      case 2 -> {
        Optional<Integer> code = Optional.of(random.nextInt(12));
        yield new Question(Filter.eq(Item::code, code), item -> item.code().equals(code));
      }
      case 3 -> {
        int age = random.nextInt(6) - 2;
        yield random.nextBoolean()
            ? new Question(Filter.lt(Item::age, age), item -> item.age() < age)
            : new Question(Filter.ge(Item::age, age), item -> item.age() >= age);
      }
      case 4 -> {
        String city = text(3);
        yield random.nextBoolean()
            ? new Question(
                Filter.gt(Item::city, city),
                item -> item.city() != null && item.city().compareTo(city) > 0)
            : new Question(
                Filter.le(Item::city, city),
                item -> item.city() != null && item.city().compareTo(city) <= 0);
      }
      case 5 -> {
        String tag = text(3);
        yield new Question(Filter.contains(Item::tags, tag), item -> item.tags().contains(tag));
      }
      case 6 -> {
        int score = random.nextInt(4);
        yield random.nextBoolean()
            ? new Question(
                Filter.ne(Item::score, Optional.of(score)),
                item -> !item.score().equals(Optional.of(score)))
            : new Question(
                Filter.gt(Item::score, Optional.of(score)),
                item -> item.score().isPresent() && item.score().get() > score);
      }
      case 7 -> {
        List<String> cities = List.of(text(3), text(3));
        yield new Question(
            Filter.in(Item::city, cities), item -> cities.contains(String.valueOf(item.city())));
      }
      case 8 -> {
        String prefix = random.nextBoolean() ? "" : text(3);
        yield new Question(
            Filter.startsWith(Item::city, prefix),
            item -> item.city() != null && item.city().startsWith(prefix));
      }
      case 9 -> {
        Question one = question(depth + 1);
        yield new Question(Filter.not(one.filter()), one.meaning().negate());
      }
      case 10 -> {
        Question one = question(depth + 1);
        Question two = question(depth + 1);
        yield new Question(Filter.or(one.filter(), two.filter()), one.meaning().or(two.meaning()));
      }
      default -> {
        Question one = question(depth + 1);
        Question two = question(depth + 1);
        yield new Question(
            Filter.and(one.filter(), two.filter()), one.meaning().and(two.meaning()));
      }
    };
  }

  private static final Map<String, Comparator<Item>> ORDERS =
      Map.of(
          "a", Comparator.comparingInt(Item::a),
          "b", Comparator.comparing(Item::b),
          "city", nullsFirst(Item::city),
          "age", Comparator.comparingInt(Item::age),
          "number", Comparator.comparingInt(Item::number),
          "code", nullsFirst(item -> item.code().orElse(null)),
          "score", nullsFirst(item -> item.score().orElse(null)));

  private static <V extends Comparable<V>> Comparator<Item> nullsFirst(Function<Item, V> field) {
    return Comparator.comparing(field, Comparator.nullsFirst(Comparator.naturalOrder()));
  }

  private void ask(E2dbTable<Item> table, Map<Key, Item> rows) {
    Question question = question(0);
    List<String> fields = new ArrayList<>(ORDERS.keySet().stream().sorted().toList());
    java.util.Collections.shuffle(fields, random);
    List<String> order = fields.subList(0, random.nextInt(3));
    boolean reverse = random.nextBoolean();
    int skip = random.nextInt(3) == 0 ? random.nextInt(4) : 0;
    int limit = random.nextInt(3) == 0 ? random.nextInt(4) : 1000;

    Query<Item> query = table.where(question.filter());
    Comparator<Item> comparator = Comparator.comparingInt(item -> 0);
    for (String field : order) {
      query = query.orderBy(field);
      comparator = comparator.thenComparing(ORDERS.get(field));
    }
    comparator = comparator.thenComparing(Key::of);
    if (reverse) {
      query = query.reverse();
      comparator = comparator.reversed();
    }
    List<Item> all = rows.values().stream().filter(question.meaning()).sorted(comparator).toList();
    List<Item> expected = all.stream().skip(skip).limit(limit).toList();
    List<Item> found = query.skip(skip).limit(limit).list();
    String words = query.explain() + ", skip " + skip + ", limit " + limit;
    if (order.isEmpty()) {
      assertEquals(expected.size(), found.size(), words);
      assertTrue(new HashSet<>(all).containsAll(found), words);
      assertEquals(found.size(), new HashSet<>(found).size(), words);
    } else {
      assertEquals(expected, found, words);
    }
    assertEquals(expected.size(), query.skip(skip).limit(limit).count(), words);
  }

  private void page() {
    Question question = question(0);
    Query<Item> query = items.where(question.filter());
    if (random.nextBoolean()) {
      query = query.reverse();
    }
    if (random.nextBoolean()) {
      query = query.orderBy("age");
    }
    int size = 1 + random.nextInt(5);
    List<Item> whole = query.list();
    Page<Item> page = query.page(size);
    List<Item> found = new ArrayList<>(page.rows());
    // Changes between the pages are not visible.
    if (page.next().isPresent()) {
      change(items, model);
    }
    while (page.next().isPresent()) {
      assertEquals(size, page.rows().size());
      page = query.page(size, page.next().get());
      found.addAll(page.rows());
    }
    assertEquals(whole, found, query.explain()::toString);
  }
}
