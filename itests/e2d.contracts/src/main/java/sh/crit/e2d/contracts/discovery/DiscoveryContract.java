package sh.crit.e2d.contracts.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/**
 * The contract of every {@link DiscoveryProvider}. The test of a provider extends it and creates
 * the environment of the provider: a fake of the cloud's API, a file, a name server.
 *
 * <p>Nodes found clusters based on these answers. A missing peer may cause a second cluster, so
 * most of these tests are about the difference between "no peers" and "unknown".
 */
public abstract class DiscoveryContract {
  /** The default port of {@link #query()} and {@link #at}. */
  protected static final int GOSSIP_PORT = 7980;

  private static final int MANY = 300;
  private static final Duration BRIEF = Duration.ofMillis(500);
  private static final Duration ENDLESS = Duration.ofHours(1);

  // It ends a test whose provider hangs, before the default timeout of HttpApi would hide that.
  private static final int GUARD_SECONDS = 40;

  private ServerSocket silence;
  private DatagramSocket silentPackets;

  /**
   * Creates a provider that finds these hosts, with another host that does not match.
   *
   * @param hosts IPv4 addresses, possibly with duplicates
   */
  protected abstract DiscoveryProvider providerOf(List<String> hosts) throws Exception;

  /** Creates a provider whose cloud fails or sends invalid answers. */
  protected abstract DiscoveryProvider failing() throws Exception;

  /**
   * Creates a provider whose cloud never answers; empty for a provider that uses no network, for
   * which three tests are skipped.
   *
   * @param address {@code 127.0.0.1:port} of such a server, for TCP and UDP
   */
  protected Optional<DiscoveryProvider> silent(String address) throws Exception {
    return Optional.empty();
  }

  /** The {@code discovery.matches} that select the hosts. */
  protected Map<String, String> matches() {
    return Map.of();
  }

  /** A query for all hosts. */
  protected final Query query() {
    return query(GOSSIP_PORT, Duration.ofSeconds(30));
  }

  private Query query(int port, Duration deadline) {
    return new Query(matches(), port, deadline);
  }

  /** The machines that a provider lists. */
  protected final List<CloudMachine> listedBy(DiscoveryProvider provider) throws E2dException {
    return provider.machines(query(), Set.of()).orElseThrow();
  }

  /** Whether a provider calls a machine gone when it is asked twice; its clock has to advance. */
  protected final boolean callsGone(DiscoveryProvider provider, String id) throws E2dException {
    provider.machines(query(), Set.of(id));
    return provider.machines(query(), Set.of(id)).orElseThrow().contains(CloudMachine.gone(id));
  }

  /** A clock in nanoseconds that has advanced by an hour whenever it is read. */
  protected static LongSupplier racingClock() {
    AtomicLong nanos = new AtomicLong();
    return () -> nanos.addAndGet(Duration.ofHours(1).toNanos());
  }

  /** Addresses with the gossip port, as in an answer. */
  protected static List<HostPort> at(String... hosts) {
    return Stream.of(hosts).map(host -> new HostPort(host, GOSSIP_PORT)).toList();
  }

  /** Duplicates in the cloud's lists are removed. */
  @Test
  void findsEveryHostOnceAtTheGossipPort() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.2.15", "10.0.2.17", "10.0.2.15"));

    assertEquals(at("10.0.2.15", "10.0.2.17"), found(provider, query()));
  }

  /** Clouds only know addresses; the port comes from the configuration. */
  @Test
  void takesTheDefaultPortFromTheQuery() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.2.15"));

    assertEquals(
        List.of(new HostPort("10.0.2.15", 1234)),
        found(provider, query(1234, Duration.ofSeconds(30))));
  }

  /** All pages are read. */
  @Test
  void findsHundreds() throws Exception {
    List<String> hosts =
        IntStream.range(0, MANY).mapToObj(i -> "10.1." + i / 100 + "." + (i % 100 + 1)).toList();

    assertEquals(
        hosts.stream().map(h -> new HostPort(h, GOSSIP_PORT)).sorted().toList(),
        found(providerOf(hosts), query()));
  }

  /** An empty answer is valid: the first node of a cluster has no peers. */
  @Test
  void anEmptyWorldIsAnEmptyAnswer() throws Exception {
    assertEquals(List.of(), providerOf(List.of()).discover(query()).peers());
  }

  /** A failure never looks like missing peers. Its message has one line. */
  @Test
  void aFailureIsNeverAnEmptyAnswer() throws Exception {
    DiscoveryProvider provider = failing();

    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query()));

    assertFalse(e.getMessage().isBlank());
    assertEquals(1, e.getMessage().lines().count(), e.getMessage());
  }

  /** A provider is called every minute, for months. */
  @Test
  void answersTheSameAgain() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.2.15"));

    assertEquals(found(provider, query()), found(provider, query()));
  }

  /** Nodes find their machines by address, and an ID of another platform proves nothing. */
  @Test
  void machinesAreThoseOfThePeers() throws Exception {
    List<String> hosts = List.of("10.0.2.15", "10.0.2.17");

    providerOf(hosts)
        .machines(query(), Set.of("an ID of another platform"))
        .ifPresent(machines -> {
          assertEquals(hosts, machines.stream().map(CloudMachine::host).sorted().toList());
          assertEquals(2, machines.stream().map(CloudMachine::id).distinct().count());
          assertTrue(machines.stream().noneMatch(each -> each.state() == State.GONE));
        });
  }

  /** Closes the server that never answers. */
  @AfterEach
  void endSilence() throws IOException {
    if (silence != null) {
      silence.close();
      silentPackets.close();
    }
  }

  /** A cloud that hangs must not block the node; the next attempt may succeed. */
  @Test
  @Timeout(value = GUARD_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void endsByTheDeadline() throws Exception {
    DiscoveryProvider provider = askingSilence();

    E2dException e =
        assertThrows(E2dException.class, () -> provider.discover(query(GOSSIP_PORT, BRIEF)));

    assertTrue(e.code().retryable(), e.code() + ": " + e.getMessage());
  }

  /** A node that stops does not wait for a cloud, and the thread stays interrupted. */
  @Test
  @Timeout(value = GUARD_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void endsWhenInterrupted() throws Exception {
    DiscoveryProvider provider = askingSilence();
    Thread.currentThread().interrupt();
    assertCancelled(provider);
  }

  /** An interrupt usually comes while the provider waits for an answer. */
  @Test
  @Timeout(value = GUARD_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void endsWhenInterruptedWhileItWaits() throws Exception {
    DiscoveryProvider provider = askingSilence();
    Thread asker = Thread.currentThread();
    DatagramPacket question = new DatagramPacket(new byte[1], 1);
    List<Socket> kept = new CopyOnWriteArrayList<>();
    once(() -> kept.add(silence.accept()), asker::interrupt);
    once(
        () -> {
          silentPackets.receive(question);
          return question;
        },
        asker::interrupt);
    assertCancelled(provider);
    for (Socket each : kept) {
      each.close();
    }
  }

  private void assertCancelled(DiscoveryProvider provider) {
    E2dException e;
    boolean kept;
    try {
      e = assertThrows(E2dException.class, () -> provider.discover(query(GOSSIP_PORT, ENDLESS)));
    } finally {
      kept = Thread.interrupted();
    }

    assertEquals(ErrorCode.CANCELLED, e.code(), e.getMessage());
    assertTrue(kept, "the caller must still see the interrupt");
  }

  /** Waits on another thread, at most until the server is closed. */
  private static void once(Callable<?> question, Runnable then) {
    FutureTask<Void> waiting =
        new FutureTask<>(() -> {
          question.call();
          then.run();
          return null;
        });
    Thread thread = new Thread(waiting, "silent server");
    thread.setDaemon(true);
    thread.start();
  }

  private DiscoveryProvider askingSilence() throws Exception {
    InetAddress here = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    // The system accepts connections and packets, but nothing answers them.
    while (silence == null || silence.isClosed()) {
      silence = new ServerSocket(0, 50, here);
      try {
        silentPackets = new DatagramSocket(silence.getLocalPort(), here);
      } catch (BindException takenForPackets) {
        silence.close();
      }
    }
    Optional<DiscoveryProvider> silent = silent("127.0.0.1:" + silence.getLocalPort());
    assumeTrue(silent.isPresent(), "this provider uses no network");
    return silent.orElseThrow();
  }

  private static List<HostPort> found(DiscoveryProvider provider, Query query) throws E2dException {
    return provider.discover(query).peers().stream().sorted().toList();
  }
}
