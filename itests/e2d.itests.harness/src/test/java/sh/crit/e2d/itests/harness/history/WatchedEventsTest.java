package sh.crit.e2d.itests.harness.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.api.ResponseHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchedEventsTest {
  @ParameterizedTest
  @CsvSource({
    "2 3 4, ''",
    "2 3, ''",
    "2 4, the watch has missed key3 of revision 3",
    "2 3 3 4, the watch got key3 of revision 3 after 3",
    "2 4 3, the watch got key3 of revision 3 after 4"
  })
  void eachWriteComesOnceAndInOrder(String delivered, String violation) {
    History history = new History();
    for (long revision = 1; revision <= 4; revision++) {
      ResponseHeader header = ResponseHeader.newBuilder().setRevision(revision).build();
      history.written("key" + revision, header, history.highest());
    }
    WatchedEvents events = new WatchedEvents(history, 1);
    for (String revision : delivered.split(" ", -1)) {
      events.add("key" + revision, Long.parseLong(revision));
    }
    events.checkComplete();

    assertEquals(violation, String.join("; ", history.violations()));
  }
}
