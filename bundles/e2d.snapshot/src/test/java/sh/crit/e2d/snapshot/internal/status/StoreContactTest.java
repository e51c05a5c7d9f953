package sh.crit.e2d.snapshot.internal.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class StoreContactTest {
  private Instant now = Instant.EPOCH;
  private int rereads;
  private final StoreContact contact = new StoreContact("s3://b", () -> now, () -> rereads++);

  private String after(int seconds) {
    now = now.plusSeconds(seconds);
    return contact.problem();
  }

  @Test
  void onlyARepeatedFailureIsReportedAndItsEndMakesTheNodeReadAgain() {
    contact.begin();
    contact.failed("refused");
    assertEquals("", after(10));
    contact.begin();
    contact.failed("refused");
    assertEquals("refused", after(3));

    contact.succeeded(false);
    assertEquals("", after(60));
    assertEquals(1, rereads);
  }

  @Test
  void silenceIsReportedButNotAFailureAfterTheAnswer() {
    contact.begin();
    contact.succeeded(false);
    contact.failed("etcd is down");
    assertEquals("", after(60));

    contact.begin();
    assertEquals("", after(20));
    assertEquals("s3://b does not answer", after(10));
    contact.lists();
    assertEquals("", after(600));
  }
}
