package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.testing.SharedEtcd;

@ExtendWith(SharedEtcd.class)
class ExplanationTest {
  record Event(@Id int id, @Index String at, int kind) {}

  @Test
  void tellsWhatReadingBackwardsCosts(E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      E2dbTable<Event> events = db.table(Event.class);
      assertEquals(
          "reads the primary key", events.query().reverse().limit(20).explain().toString());
      assertEquals(
          "reads every row, has etcd sort all of it for each piece",
          events.query().reverse().explain().toString());
      assertTrue(
          events
              .where(Filter.eq(Event::kind, 7))
              .orderBy(Event::at)
              .reverse()
              .limit(20)
              .explain()
              .sortedByEtcd());
      assertFalse(events.query().orderBy(Event::kind).reverse().explain().sortedByEtcd());
    }
  }
}
