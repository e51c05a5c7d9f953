package sh.crit.e2d.core.internal.osgi;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** A failing provider is asked less often, and its last failure is repeated meanwhile. */
class ProviderDiscoveryTest {
  private long nanos = 7;
  private int asked;
  private E2dException failure = new E2dException(ErrorCode.REFUSED_FOR_NOW, "x", "x", "too often");
  private Runnable onNews = () -> {};
  private List<HostPort> announced = List.of();
  private final ProviderDiscovery providers =
      new ProviderDiscovery(() -> nanos, () -> 1, () -> onNews.run(), () -> announced, List::of);
  private final DiscoveryProvider cloud =
      query -> {
        asked++;
        if (failure != null) {
          throw failure;
        }
        return new DiscoveryProvider.Answer(
            List.of(new HostPort("10.0.0.1", query.defaultPort())), List.of("i-1: stopped"));
      };

  ProviderDiscoveryTest() {
    providers.select("cloud", Map.of("b", "2", "a", "1"), 7980);
  }

  @Test
  void findsNothingOnlyWhereBothPortsRefuse() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    HttpServer etcd = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    etcd.start();
    try (ServerSocket mute = new ServerSocket(0, 5, loopback);
        Socket bound = new Socket()) {
      // A port that is bound and does not listen refuses connections.
      bound.bind(new InetSocketAddress(loopback, 0));
      HostPort closed = new HostPort(loopback.getHostAddress(), bound.getLocalPort());
      HostPort open = new HostPort(closed.host(), mute.getLocalPort());

      assertEquals(Occupant.NOTHING, providers.probe(closed, closed.port()));
      assertEquals(Occupant.ETCD, providers.probe(closed, etcd.getAddress().getPort()));
      assertEquals(Occupant.NODE, providers.probe(open, closed.port()));
      assertEquals(Occupant.UNKNOWN, providers.probe(closed, open.port()));
    } finally {
      etcd.stop(0);
    }
  }

  private E2dException refusal() {
    return assertThrows(E2dException.class, providers::ask);
  }

  @Test
  void asksAFailingProviderLessAndLessOften() {
    providers.add("cloud", cloud);
    List<Long> times = new ArrayList<>();
    int before = 0;
    for (long second = 0; second < 300; second++) {
      assertSame(failure, refusal());
      if (asked > before) {
        times.add(second);
      }
      before = asked;
      nanos += TimeUnit.SECONDS.toNanos(1);
    }

    assertEquals(List.of(0L, 4L, 12L, 28L, 60L, 120L, 180L, 240L), times);
  }

  @Test
  void retriesASlowProviderAtOnceUntilItsFirstAnswer() throws Exception {
    providers.add(
        "cloud",
        query -> {
          nanos += query.deadline().toNanos();
          return cloud.discover(query);
        });
    E2dException timeout = refusal();
    failure = null;
    assertEquals(1, providers.ask().size());

    failure = timeout;
    refusal();
    refusal();
    assertEquals(3, asked);
  }

  @Test
  void warnsWhileAFailureLasts() throws Exception {
    providers.add("cloud", cloud);
    refusal();
    assertEquals(List.of(), providers.warnings());
    nanos += TimeUnit.SECONDS.toNanos(5);
    refusal();
    nanos += TimeUnit.SECONDS.toNanos(300);

    assertEquals(
        List.of(
            "discovery.type: 'cloud' has failed for 5 min: too often; known nodes stay known, and"
                + " discovery is retried"),
        providers.warnings());

    failure = null;
    providers.ask();
    assertEquals(List.of(), providers.warnings());
  }

  /** A cloud API does not report mistyped tags as an error. */
  @Test
  void warnsAboutAnEmptyAnswerWithTheCriteria() throws Exception {
    providers.add("cloud", query -> DiscoveryProvider.Answer.of(List.of()));
    assertEquals(List.of(), providers.ask());

    assertEquals(
        List.of(
            "discovery.type: 'cloud' finds no nodes by a=1, b=2, not even this node; correct discovery.matches, and check with e2d discover which nodes are excluded"),
        providers.warnings());

    providers.select("static", Map.of(), 7980);
    providers.add("static", query -> DiscoveryProvider.Answer.of(List.of()));
    providers.ask();
    assertEquals(List.of(), providers.warnings(), "a single node needs no list");
  }

  @Test
  void successEndsThePause() throws Exception {
    providers.add("cloud", cloud);
    refusal();
    failure = null;
    nanos += TimeUnit.SECONDS.toNanos(4);

    assertEquals(List.of(new HostPort("10.0.0.1", 7980)), providers.ask());
    providers.ask();

    assertEquals(3, asked);
  }

  @Test
  void asksAnotherProviderOrConfigurationAtOnce() {
    providers.add("cloud", cloud);
    refusal();
    providers.add("cloud", cloud);
    refusal();
    providers.select("cloud", Map.of(), 7980);
    refusal();

    assertEquals(3, asked);
  }

  @Test
  void looksForAMissingProviderEachTime() throws Exception {
    E2dException e = refusal();
    assertEquals(
        "discovery.type: 'cloud': no bundle provides it; waiting for a plugin in plugins/;"
            + " available are: ",
        e.getMessage());
    failure = null;
    providers.add("cloud", cloud);

    assertEquals(1, providers.ask().size());
  }

  @Test
  void warnsOfAMissingProviderOnlyAfterItHadTimeToRegister() {
    assertEquals(List.of(), providers.warnings());
    nanos += 5_000_000_000L;
    assertEquals(List.of(refusal().getMessage()), providers.warnings());
  }

  @Test
  void operatorIsAnsweredDuringAPause() {
    providers.add("cloud", cloud);
    refusal();
    failure = null;

    DiscoveryView view = providers.askNow();

    assertEquals(2, asked);
    assertEquals(List.of("a=1", "b=2"), view.matches());
    assertEquals(List.of("10.0.0.1:7980"), view.peers());
    assertEquals(List.of("i-1: stopped"), view.leftOut());
    assertEquals("", view.problem());
  }

  @Test
  void brokenProviderIsOnlyAFailure() {
    providers.add(
        "cloud",
        query -> {
          throw new IllegalStateException("a bug");
        });

    assertEquals(ErrorCode.FAILED, refusal().code());
    assertTrue(providers.askNow().problem().contains("the provider of 'cloud' failed"));
  }

  /** A provider registered for one type must not answer for the configuration of another. */
  @Test
  void dropsTheAnswerToAnOldConfiguration() {
    providers.add(
        "cloud",
        query -> {
          providers.select("cloud", Map.of("other", "1"), 7980);
          return DiscoveryProvider.Answer.of(List.of(new HostPort("10.9.9.9", 1)));
        });

    assertEquals(ErrorCode.PRECONDITION_FAILED, refusal().code());
  }

  @Test
  void failureOfAnOldConfigurationDoesNotDelayTheNewOne() throws Exception {
    providers.add(
        "cloud",
        query -> {
          asked++;
          if (query.matches().containsKey("a")) {
            providers.select("cloud", Map.of(), 7980);
            throw failure;
          }
          return DiscoveryProvider.Answer.of(List.of());
        });
    assertSame(failure, refusal());

    assertEquals(List.of(), providers.ask());
    assertEquals(2, asked);
  }

  @Test
  void operatorAndLoopAskOneAfterTheOther() throws Exception {
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    providers.add(
        "cloud",
        query -> {
          most.accumulateAndGet(inside.incrementAndGet(), Math::max);
          begun.countDown();
          awaitQuietly(end);
          inside.decrementAndGet();
          return DiscoveryProvider.Answer.of(List.of());
        });
    CompletableFuture<DiscoveryView> first =
        CompletableFuture.supplyAsync(providers::askNow, Thread.ofPlatform().daemon()::start);
    begun.await();
    CompletableFuture<DiscoveryView> second =
        CompletableFuture.supplyAsync(providers::askNow, Thread.ofPlatform().daemon()::start);
    assertThrows(TimeoutException.class, () -> second.get(200, TimeUnit.MILLISECONDS));
    end.countDown();

    assertEquals("", first.get(30, TimeUnit.SECONDS).problem());
    assertEquals("", second.get(30, TimeUnit.SECONDS).problem());
    assertEquals(1, most.get());
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A provider that can watch, and a record of its calls. */
  private final class Watched implements DiscoveryProvider {
    private final List<String> said;
    private Runnable changed;

    private Watched(List<String> said) {
      this.said = said;
    }

    @Override
    public Answer discover(Query query) throws E2dException {
      return cloud.discover(query);
    }

    @Override
    public Watching watch(Query query, Runnable listener) {
      said.add("watch " + new TreeMap<>(query.matches()));
      changed = listener;
      return () -> said.add("close");
    }
  }

  @Test
  void asksAtOnceAfterAReportedChange() throws Exception {
    List<String> said = new CopyOnWriteArrayList<>();
    onNews = () -> said.add("news");
    Watched watched = new Watched(said);
    providers.add("cloud", watched);
    assertSame(failure, refusal());
    failure = null;

    watched.changed.run();

    assertEquals(1, providers.ask().size());
    assertEquals(List.of("watch {a=1, b=2}", "news"), said);
  }

  @Test
  void watchesOnlyWhatIsConfigured() {
    List<String> said = new CopyOnWriteArrayList<>();
    Watched watched = new Watched(said);
    providers.add("other", new Watched(said));
    providers.add("cloud", watched);
    providers.select("cloud", Map.of("a", "1", "b", "2"), 7980);
    awaitSaid(said, "watch {a=1, b=2}");

    providers.select("cloud", Map.of("c", "3"), 7980);
    awaitSaid(said, "watch {a=1, b=2}", "close", "watch {c=3}");
    providers.remove("cloud", watched);
    providers.close();

    awaitSaid(said, "watch {a=1, b=2}", "close", "watch {c=3}", "close");
  }

  private static void awaitSaid(List<String> said, String... expected) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertEquals(List.of(expected), said));
  }

  @Test
  void stillAsksAProviderThatCannotWatch() throws Exception {
    failure = null;
    providers.add(
        "cloud",
        new DiscoveryProvider() {
          @Override
          public Answer discover(Query query) throws E2dException {
            return cloud.discover(query);
          }

          @Override
          public Watching watch(Query query, Runnable changed) {
            throw new IllegalStateException("a bug");
          }
        });

    assertEquals(1, providers.ask().size());
  }

  /** A third-party provider with every mistake that compiles. */
  @Test
  void hangingProviderDoesNotBlockOthers() throws Exception {
    DiscoveryProvider broken =
        new DiscoveryProvider() {
          private int calls;

          @Override
          public Answer discover(Query query) {
            if (calls++ > 0) {
              throw new NoClassDefFoundError("com/example/Missing");
            }
            return null;
          }

          @Override
          public Watching watch(Query query, Runnable changed) {
            return null;
          }
        };
    providers.add("cloud", broken);
    assertTrue(refusal().getMessage().contains("'cloud' returned null"));
    nanos += java.util.concurrent.TimeUnit.HOURS.toNanos(1);
    assertTrue(refusal().getMessage().contains("com/example/Missing"), refusal().getMessage());

    failure = null;
    providers.add("other", cloud);
    providers.select("other", Map.of(), 7980);
    assertEquals(1, providers.ask().size());
    providers.close();
  }

  @Test
  void fallsBackToTheOlderProviderOfAType() throws Exception {
    DiscoveryProvider newer = query -> DiscoveryProvider.Answer.of(List.of());
    failure = null;
    providers.add("cloud", cloud);
    providers.add("cloud", newer);
    assertEquals(List.of(), providers.ask());

    providers.remove("cloud", newer);

    assertEquals(1, providers.ask().size());
  }

  /** Otherwise a node waits forever to hear itself, or a node that it hears all the time. */
  @Test
  void recognisesANodeByItsAnnouncedAddress() throws Exception {
    HostPort name = new HostPort("localhost", 7980);
    HostPort six = new HostPort("fd00::1", 7980);
    HostPort noName = new HostPort("etcd-0.invalid", 7980);
    announced = List.of(name, six, noName);
    for (String same : List.of("localhost", "127.0.0.1")) {
      assertEquals(List.of(name), found(same));
    }
    for (String same : List.of("fd00::1", "fd00:0:0:0:0:0:0:1", "FD00::0:1")) {
      assertEquals(List.of(six), found(same));
    }
    assertEquals(List.of(noName), found("etcd-0.invalid"));
    assertEquals(List.of(new HostPort("127.0.0.2", 7980)), found("127.0.0.2"));
  }

  @Test
  void resolvesOrKeepsAnUnknownName() throws Exception {
    assertEquals(List.of(new HostPort("127.0.0.1", 7980)), found("localhost"));
    assertEquals(List.of(new HostPort("etcd-1.invalid", 7980)), found("etcd-1.invalid"));
  }

  private List<HostPort> found(String host) throws E2dException {
    providers.add("cloud", query -> DiscoveryProvider.Answer.of(List.of(new HostPort(host, 7980))));
    return providers.ask();
  }
}
