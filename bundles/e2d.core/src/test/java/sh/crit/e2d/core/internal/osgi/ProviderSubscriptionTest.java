package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** A provider whose watch starts slowly, or hangs, blocks nothing. */
class ProviderSubscriptionTest {
  private final List<String> said = new ArrayList<>();
  private final ProviderSubscription providerWatch = new ProviderSubscription("x/slow");

  /** Starts to watch, and returns only after the test has ended. */
  private static final class Hanging implements DiscoveryProvider {
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch end = new CountDownLatch(1);

    @Override
    public Answer discover(Query query) {
      return Answer.of(List.of());
    }

    @Override
    public Watching watch(Query query, Runnable changed) {
      begun.countDown();
      try {
        end.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return () -> {};
    }
  }

  /** Neither the node's start nor a change of its configuration may wait for it. */
  @Test
  void replacesAHangingProvider() throws Exception {
    Hanging hanging = new Hanging();
    ProviderDiscovery providers =
        new ProviderDiscovery(System::nanoTime, () -> 1, () -> {}, List::of, List::of);
    providers.select("x/hangs", Map.of(), 7980);
    providers.add("x/hangs", hanging);
    hanging.begun.await();
    providers.add("x/other", query -> DiscoveryProvider.Answer.of(List.of()));

    providers.select("x/other", Map.of(), 7980);

    assertEquals(List.of(), providers.ask());
    providers.close();
    hanging.end.countDown();
  }

  @Test
  void endsAWatchThatStartsTooLate() {
    providerWatch.begin(() -> {
      providerWatch.close();
      return () -> said.add("ended");
    });

    assertEquals(List.of("ended"), said);
  }

  @Test
  void closedWatchDoesNotStart() {
    providerWatch.close();
    providerWatch.begin(() -> {
      said.add("begun");
      return () -> {};
    });

    assertEquals(List.of(), said);
  }
}
