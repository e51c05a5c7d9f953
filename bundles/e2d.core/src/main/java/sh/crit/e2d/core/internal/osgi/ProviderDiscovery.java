package sh.crit.e2d.core.internal.osgi;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.common.machine.PortState;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.discovery.Platform;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Watching;
import sh.crit.e2d.spi.discovery.PartialAnswer;

/**
 * Queries the configured discovery provider, if it is available, and lets it watch for changes.
 *
 * <p>A node queries the provider every few seconds while it looks for a cluster, and every minute
 * once the cluster runs. It honors Retry-After for up to ten minutes. If a cloud's answer is
 * incomplete because some requests failed, the node does not bootstrap a cluster, but still
 * contacts the peers that were found, and can join their cluster.
 */
final class ProviderDiscovery implements Discovery {
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final int CONNECT_MILLIS = 1_000;
  static final String STATIC = "static";

  /**
   * How long a provider may take to register after the configuration or an OSGi bundle has changed,
   * before a warning reports it as missing.
   */
  private static final Duration REGISTRATION = Duration.ofSeconds(5);

  private final ProviderRegistry providers = new ProviderRegistry();
  private final LongSupplier nanos;
  private final DoubleSupplier chance;
  private final AtomicReference<ProviderState> current;
  private final Runnable news;
  private final Supplier<List<HostPort>> announcedAddresses;
  private final Supplier<List<PeerSighting>> sightings;
  private final ProviderPlatform platform;
  private Watching watching = () -> {};

  record Selection(String type, Map<String, String> matches, int defaultPort) {
    Query query() {
      return new Query(matches, defaultPort, DEADLINE);
    }

    List<String> shown() {
      return matches.entrySet().stream()
          .map(e -> e.getKey() + "=" + e.getValue())
          .sorted()
          .toList();
    }
  }

  /**
   * The selected provider and the state of its answers. The state is reset when the selection
   * changes.
   *
   * @param sinceNanos when the provider was selected
   * @param found the last answer; empty before the first
   */
  record ProviderState(
      Selection selection,
      long sinceNanos,
      ProviderBackoff backoff,
      Optional<List<HostPort>> found) {
    ProviderState with(ProviderBackoff other) {
      return new ProviderState(selection, sinceNanos, other, found);
    }

    ProviderState having(List<HostPort> answer) {
      return new ProviderState(selection, sinceNanos, ProviderBackoff.none(), Optional.of(answer));
    }
  }

  private ProviderState begin(Selection selection) {
    return new ProviderState(
        selection, nanos.getAsLong(), ProviderBackoff.none(), Optional.empty());
  }

  /**
   * @param nanos a monotonic clock
   * @param chance supplies random numbers from 0 to 1, so that not all nodes retry at once
   * @param news called from any thread when discovery should run again; must not block
   * @param advertised the addresses of this node and of the nodes seen in gossip, as they announce
   *     them
   * @param sightings the last gossip message of each other node
   */
  ProviderDiscovery(
      LongSupplier nanos,
      DoubleSupplier chance,
      Runnable news,
      Supplier<List<HostPort>> advertised,
      Supplier<List<PeerSighting>> sightings) {
    this.nanos = nanos;
    this.chance = chance;
    this.news = news;
    this.announcedAddresses = advertised;
    this.sightings = sightings;
    this.current = new AtomicReference<>(begin(new Selection(STATIC, Map.of(), 1)));
    this.platform = new ProviderPlatform(this::selected, nanos, chance, advertised);
  }

  synchronized void add(String type, DiscoveryProvider provider) {
    providers.add(type, provider);
    changed(type);
  }

  synchronized void remove(String type, DiscoveryProvider provider) {
    providers.remove(type, provider);
    changed(type);
  }

  /** Parses the conditions that select nodes, each given as {@code NAME=VALUE}. */
  static Map<String, String> matches(String... pairs) {
    return Arrays.stream(pairs)
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  synchronized void select(String type, Map<String, String> matches, int defaultPort) {
    Selection selection = new Selection(type, Map.copyOf(matches), defaultPort);
    if (!selection.equals(current.get().selection())) {
      current.set(begin(selection));
      watch(selection);
    }
  }

  /** Stops the provider's watch for changes. */
  synchronized void close() {
    watching.close();
    watching = () -> {};
  }

  private void changed(String type) {
    Selection selection = current.get().selection();
    if (selection.type().equals(type)) {
      current.set(begin(selection));
      watch(selection);
    }
  }

  private void watch(Selection selection) {
    watching.close();
    watching =
        providers
            .newest(selection.type())
            .map(offer -> offer.watch(selection.query(), this::askAgain))
            .orElse(() -> {});
  }

  private void askAgain() {
    current.updateAndGet(now -> now.with(ProviderBackoff.none()));
    news.run();
  }

  /**
   * Runs discovery. A failing provider is called with backoff, and its last failure is rethrown in
   * between.
   */
  @Override
  public List<HostPort> ask() throws E2dException {
    ProviderState before = current.get();
    long began = nanos.getAsLong();
    before.backoff().check(began);
    List<HostPort> resolved;
    try {
      resolved = resolved(discover(before.selection()));
    } catch (E2dException e) {
      current.compareAndSet(before, before.with(backoff(before, e, began)));
      throw e;
    }
    current.compareAndSet(before, before.having(resolved));
    if (!current.get().selection().equals(before.selection())) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "discovery",
          before.selection().type(),
          "discovery: the configuration changed during the request; asking again");
    }
    return resolved;
  }

  /**
   * Returns the backoff after a failure. There is no pause if the provider is missing, or if it
   * fails slowly before its first answer. In the latter case it may still be loading, and a pause
   * would use up the time for which a starting node waits for discovery.
   */
  private ProviderBackoff backoff(ProviderState before, E2dException failure, long beganNanos) {
    if (failure.code() == ErrorCode.NOT_FOUND
        && providers.newest(before.selection().type()).isEmpty()) {
      return ProviderBackoff.none();
    }
    long now = nanos.getAsLong();
    ProviderBackoff next = before.backoff().after(failure, now, chance.getAsDouble());
    boolean slow = now - beganNanos >= DEADLINE.toNanos() / 2;
    return slow && before.found().isEmpty() ? next.until(now) : next;
  }

  @Override
  public Occupant probe(HostPort gossip, int peerPort) {
    PortState etcd = PortState.askPeerPort(new InetSocketAddress(gossip.host(), peerPort));
    if (etcd != PortState.REFUSED) {
      return etcd == PortState.REACTS ? Occupant.ETCD : Occupant.UNKNOWN;
    }
    PortState node =
        PortState.connect(new InetSocketAddress(gossip.host(), gossip.port()), CONNECT_MILLIS);
    return switch (node) {
      case REFUSED -> Occupant.NOTHING;
      case OPEN, REACTS -> Occupant.NODE;
      case UNREACHABLE -> Occupant.UNKNOWN;
    };
  }

  @Override
  public Optional<Platform> platform() {
    return Optional.of(platform);
  }

  /** The configured provider's findings for {@code e2d doctor} on this node. */
  List<Finding> findings(String node) {
    return platform.findings(node);
  }

  /** Runs discovery immediately, even during a backoff. */
  DiscoveryView askNow() {
    Selection now = current.get().selection();
    long begin = nanos.getAsLong();
    try {
      Answer answer = discover(now);
      return view(now, resolved(answer), answer.leftOut(), "", begin);
    } catch (E2dException e) {
      Answer some = PartialAnswer.of(e);
      return view(now, resolved(some), some.leftOut(), e.getMessage(), begin);
    }
  }

  private DiscoveryView view(
      Selection now, List<HostPort> peers, List<String> leftOut, String problem, long begin) {
    return new DiscoveryView(
        now.type(),
        now.shown(),
        peers.stream().map(HostPort::toString).toList(),
        leftOut,
        problem,
        TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - begin));
  }

  /** Discovery problems that need the operator, one line each. */
  List<String> warnings() {
    ProviderState now = current.get();
    String type = now.selection().type();
    if (providers.newest(type).isEmpty()) {
      boolean overdue = nanos.getAsLong() - now.sinceNanos() >= REGISTRATION.toNanos();
      return overdue ? List.of(missing(type)) : List.of();
    }
    return DiscoveryWarnings.of(now, nanos.getAsLong(), announcedAddresses.get(), sightings.get());
  }

  private String missing(String type) {
    return DiscoveryWarnings.missing(type, providers.types());
  }

  private Answer discover(Selection now) throws E2dException {
    return handle(now).ask(now.query(), DEADLINE);
  }

  private ProviderPlatform.Target selected() throws E2dException {
    Selection now = current.get().selection();
    return new ProviderPlatform.Target(handle(now), now.query());
  }

  private ProviderHandle handle(Selection now) throws E2dException {
    Optional<ProviderHandle> offer = providers.newest(now.type());
    if (offer.isEmpty()) {
      throw new E2dException(ErrorCode.NOT_FOUND, "discovery", now.type(), missing(now.type()));
    }
    return offer.get();
  }

  private List<HostPort> resolved(Answer answer) {
    return new AddressForms(announcedAddresses.get()).of(answer.peers());
  }
}
