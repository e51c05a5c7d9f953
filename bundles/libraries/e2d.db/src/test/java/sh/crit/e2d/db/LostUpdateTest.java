package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Two callers change a row that both have read. */
@ExtendWith(SharedEtcd.class)
class LostUpdateTest {
  record Counter(@Id String group, @Id int id, long value) {}

  record Page(@Id String name, String text, @Version int version) {}

  static final class Draft {
    @Id String name = "a";
    String text = "";
    @Version Long changes;
  }

  private E2db db;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static void refused(Reason reason, Executable work) {
    assertEquals(reason, assertThrows(E2dbException.class, work).reason());
  }

  @Test
  void aFunctionIsAppliedToTheCurrentRow() {
    E2dbTable<Counter> counters = db.table(Counter.class);
    counters.insert(new Counter("a", 1, 0));
    IntStream.range(0, 40)
        .parallel()
        .forEach(i ->
            counters.update(
                List.of("a", 1), now -> new Counter(now.group(), now.id(), now.value() + 1)));

    assertEquals(40, counters.get("a", 1).orElseThrow().value());
    refused(Reason.NOT_FOUND, () -> counters.update(List.of("a", 2), now -> now));
    refused(
        Reason.BAD_VALUE, () -> counters.update(List.of("a", 1), now -> new Counter("b", 1, 0)));
  }

  @Test
  void anOutdatedRowIsRefused() {
    E2dbTable<Page> pages = db.table(Page.class);
    Page first = pages.insert(new Page("home", "one", 0));
    assertEquals(1, first.version());
    Page second = pages.update(new Page("home", "two", first.version()));
    assertEquals(2, second.version());

    refused(Reason.CONFLICT, () -> pages.update(new Page("home", "lost", first.version())));

    assertEquals(second, pages.get("home").orElseThrow());
    assertEquals(3, pages.update("home", now -> new Page("home", "3", now.version())).version());
    assertEquals(4, pages.upsert(new Page("home", "whatever it was", 0)).version());
    db.execute(tx -> {
      tx.in(pages).update(new Page("home", "in", 4));
      tx.in(pages).update(new Page("home", "one", 4));
    });
    assertEquals(5, pages.get("home").orElseThrow().version());
  }

  @Test
  void aTransactionMayChangeARowSeveralTimes() {
    E2dbTable<Page> pages = db.table(Page.class);
    pages.insert(new Page("home", "", 0));
    db.execute(tx -> {
      pages.update("home", now -> new Page("home", now.text() + "a", now.version()));
      Page changed = pages.get("home").orElseThrow();
      pages.update(new Page("home", changed.text() + "b", changed.version()));
      refused(Reason.CONFLICT, () -> pages.update(new Page("home", "", 7)));
    });
    assertEquals(new Page("home", "ab", 2), pages.get("home").orElseThrow());
  }

  @Test
  void anObjectKeepsTheNumberThatIsStored() {
    E2dbTable<Draft> drafts = db.table(Draft.class);
    Draft draft = drafts.insert(new Draft());
    drafts.update(draft);
    assertEquals(2, draft.changes);
    Draft old = new Draft();
    old.changes = 1L;
    refused(Reason.CONFLICT, () -> drafts.update(old));
    assertEquals(1, old.changes);
  }
}
