package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Programs tell how their own types are stored, and share tables with those that do not. */
@ExtendWith(SharedEtcd.class)
class ConvertersTest {
  record OrderNumber(long value) {}

  record Money(long cents, Currency currency) {
    static Money parse(String text) {
      String[] parts = text.split(" ", -1);
      return new Money(Long.parseLong(parts[1]), Currency.getInstance(parts[0]));
    }

    String stored() {
      return cents < 0 ? null : currency + " " + cents;
    }
  }

  static final class With {
    record Item(Money price, Currency paid) {}

    @Table("orders")
    record Order(
        @Id OrderNumber number,
        @Index Money total,
        @Index List<Money> parts,
        Map<String, Money> fees,
        Optional<Money> tip,
        Item first) {}
  }

  static final class Without {
    record TextItem(String price, String paid) {}

    @Table("orders")
    record Order(
        @Id long number,
        @Index String total,
        @Index List<String> parts,
        Map<String, String> fees,
        Optional<String> tip,
        TextItem first) {}
  }

  private E2db typed;
  private E2db plain;

  @BeforeEach
  void open(E2dbConfig config) {
    plain = E2db.connect(config);
    typed =
        E2db.connect(
            config
                .withConverter(Money.class, Money::stored, Money::parse)
                .withConverter(Currency.class, Currency::getCurrencyCode, Currency::getInstance)
                .withConverter(
                    OrderNumber.class, long.class, OrderNumber::value, OrderNumber::new));
  }

  @AfterEach
  void close() {
    typed.close();
    plain.close();
  }

  private static Money euros(long cents) {
    return new Money(cents, Currency.getInstance("EUR"));
  }

  private static With.Order order(long number, long cents) {
    Money money = euros(cents);
    return new With.Order(
        new OrderNumber(number),
        money,
        List.of(money, euros(1)),
        Map.of("post", money),
        Optional.of(money),
        new With.Item(money, money.currency()));
  }

  @Test
  void aConvertedTypeWorksWhereItsStoredFormDoes() {
    E2dbTable<With.Order> orders = typed.table(With.Order.class);
    With.Order ten = orders.insert(order(10, 500));
    With.Order nine = orders.insert(order(9, 700));
    assertEquals(List.of(nine, ten), orders.all());
    assertEquals(ten, orders.get(new OrderNumber(10)).orElseThrow());
    List<Filter<With.Order>> filters =
        List.of(
            Filter.eq(With.Order::total, euros(500)),
            Filter.lt(With.Order::total, euros(600)),
            Filter.contains(With.Order::parts, euros(500)),
            Filter.eq("fees.post", euros(500)),
            Filter.eq(With.Order::tip, Optional.of(euros(500))),
            Filter.eq(Filter.path(With.Order::first, With.Item::price), euros(500)),
            Filter.startsWith(With.Order::total, "EUR 5"));
    try (Cache<With.Order> cache = orders.cache()) {
      for (Filter<With.Order> filter : filters) {
        assertEquals(List.of(ten), orders.where(filter).list(), filter::toString);
        assertEquals(List.of(ten), cache.list(orders.where(filter)), filter::toString);
      }
    }
    assertEquals(List.of(ten, nine), orders.query().orderBy(With.Order::total).list());
    assertEquals(List.of("total"), orders.where(filters.get(1)).explain().indexes());
    orders.update(new OrderNumber(9), now -> order(9, 800));
    assertEquals(1, orders.deleteBy(With.Order::total, euros(800)));
    assertEquals(0, typed.reindex(orders));
  }

  @Test
  void programsWithAndWithoutTheConverterShareATable() {
    for (boolean typedFirst : new boolean[] {true, false}) {
      if (typedFirst) {
        typed.table(With.Order.class);
      }
      E2dbTable<Without.Order> texts = plain.table(Without.Order.class);
      List<TableInfo> before = plain.tables();
      E2dbTable<With.Order> orders = typed.table(With.Order.class);
      assertEquals(before, typed.tables());

      orders.insert(order(1, 500));
      Without.Order seen = texts.get(1).orElseThrow();
      assertEquals("EUR 500", seen.total());
      assertEquals(new Without.TextItem("EUR 500", "EUR"), seen.first());
      texts.insert(
          new Without.Order(2, "EUR 7", seen.parts(), seen.fees(), seen.tip(), seen.first()));
      assertEquals(euros(7), orders.get(new OrderNumber(2)).orElseThrow().total());
      assertEquals(2, texts.find(Without.Order::total, "EUR 7").get(0).number());
      plain.drop("orders");
    }
  }

  @Test
  void aStoredFormThatTheConverterRefusesOnlyStopsItsReader() {
    E2dbTable<With.Order> orders = typed.table(With.Order.class);
    E2dbTable<Without.Order> texts = plain.table(Without.Order.class);
    orders.insert(order(1, 500));
    texts.insert(new Without.Order(2, "free", List.of("free"), Map.of(), Optional.empty(), null));
    assertEquals(1, orders.find(With.Order::total, euros(500)).size());
    assertEquals(2, orders.count());
    refused(
        Reason.BAD_DATA,
        "Order.total: is stored as String where Money should be: the converter of Money refuses"
            + " it: Index 1 out of bounds for length 1; correct the row or the migration",
        () -> orders.get(new OrderNumber(2)));
    assertEquals(true, orders.delete(new OrderNumber(2)));
  }

  record Priced(@Id int id, Money price) {}

  @Test
  void mistakesNameTypeFieldAndRemedy(E2dbConfig config) {
    refused(
        Reason.BAD_MODEL,
        "Money.currency: java.util.Currency cannot be stored; use a primitive type or its box,"
            + " String, BigInteger, BigDecimal, byte[], UUID, URI, Path, InetAddress, ZoneId, an"
            + " enum, a type of java.time, a record or class of such fields, or an Optional, List,"
            + " Set or Map<String, …> of one of them, or define its stored form with"
            + " E2dbConfig.withConverter",
        () -> plain.table(Priced.class));
    E2dbTable<Priced> table = typed.table(Priced.class);
    refused(
        Reason.BAD_VALUE,
        "Priced.price: the converter of Money returns null; return a value",
        () -> table.insert(new Priced(1, euros(-1))));
    refused(
        Reason.BAD_QUERY,
        "Priced.price: is Money and cannot be compared with the String 'EUR 1'; pass a Money",
        () -> table.where(Filter.eq("price", "EUR 1")));
    refused(
        Reason.BAD_CONFIGURATION,
        "E2dbConfig.withConverter: Long is stored by e2db itself; convert a type of your own that"
            + " contains it",
        () -> config.withConverter(Long.class, Object::toString, Long::valueOf));
    refused(
        Reason.BAD_CONFIGURATION,
        "E2dbConfig.withConverter: Money cannot be stored as Object; use String, a number, or"
            + " another type that can be a primary key",
        () -> config.withConverter(Money.class, Object.class, money -> money, Money.class::cast));
    refused(
        Reason.BAD_CONFIGURATION,
        "E2dbConfig.withConverter: an argument is null; pass the types and two functions",
        () -> config.withConverter(Money.class, Money::toString, null));
  }

  private static void refused(Reason reason, String message, Executable call) {
    E2dbException refusal = assertThrows(E2dbException.class, call);
    assertEquals(message, refusal.getMessage());
    assertEquals(reason, refusal.reason());
  }
}
