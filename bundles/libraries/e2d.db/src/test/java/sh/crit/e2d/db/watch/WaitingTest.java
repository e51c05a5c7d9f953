package sh.crit.e2d.db.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.testing.HoldingProxy;
import sh.crit.e2d.db.testing.SharedEtcd;

/** A watch waits as long as its caller says, not as long as requests may take. */
@ExtendWith(SharedEtcd.class)
class WaitingTest {
  record Job(@Id String name) {}

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Timeout(120)
  void returnsInTimeWithoutEtcd(boolean beginsWithReset, E2dbConfig config) throws Exception {
    try (HoldingProxy proxy = new HoldingProxy(config.endpoints().get(0));
        E2db db =
            E2db.connect(
                E2dbConfig.of(proxy.url())
                    .withNamespace(config.namespace())
                    .withUser("ann", "a login comes before each stream")
                    .withFixedEndpoints()
                    .withTimeout(Duration.ofHours(1)))) {
      E2dbTable<Job> jobs = db.table(Job.class);
      long before = db.revision();
      jobs.insert(new Job("report"));
      try (Watch<Job> watch = beginsWithReset ? jobs.query().watch() : jobs.query().watch(before)) {
        proxy.cut();
        assertEquals(Optional.empty(), watch.next(Duration.ofSeconds(1)));

        proxy.mend();
        Changes<Job> first = watch.next(Duration.ofSeconds(60)).orElseThrow();
        assertEquals(beginsWithReset, first.reset());
        assertEquals(new Job("report"), first.list().get(0).row());
      }
    }
  }
}
