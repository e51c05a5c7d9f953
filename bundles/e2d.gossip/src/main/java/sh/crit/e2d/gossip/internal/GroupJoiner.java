package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.Security;

/**
 * Joins the JGroups group in the background, and rejoins whenever this node is no longer in it.
 * Joining and resolving host names each have their own thread, because the first may block on the
 * network and the second on DNS.
 */
final class GroupJoiner {
  private static final Logger LOG = LoggerFactory.getLogger(GroupJoiner.class);

  /**
   * How long a worker's task may take before it is considered stalled. This is long, because an
   * unresponsive DNS server costs many seconds per peer.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

  /**
   * The delay before the first join. The seed addresses usually arrive within it, so this node can
   * join its peers directly instead of forming its own group and merging later.
   */
  private static final Duration JOIN_DELAY = Duration.ofMillis(300);

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration CHECK = Duration.ofSeconds(3);
  private static final Duration RESOLVE = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_ADDRESSES = 256;

  private final GossipSettings settings;
  private final LinkPolicy policy;
  private final Group.Listener listener;
  private final Supplier<List<HostPort>> knownPeers;
  private final MismatchedPeers mismatches;
  private final Worker worker =
      new Worker("e2d-gossip-join", "joining the gossip group", STALL_TIMEOUT);
  private final Worker names = new Worker("e2d-gossip-names", "the lookup of peers", STALL_TIMEOUT);
  private volatile List<HostPort> seeds = List.of();

  /**
   * Caches resolved addresses, because callers need them without delay and a lookup may be slow.
   */
  private volatile Map<HostPort, InetSocketAddress> resolved = Map.of();

  private volatile String unknown = "";
  private volatile Optional<Group> group = Optional.empty();
  private volatile String problem = "joining";
  private volatile boolean closed;

  /**
   * @param knownPeers supplies the addresses of peers that this node has received messages from
   * @param mismatches records peers whose security settings do not match this node's
   */
  GroupJoiner(
      GossipSettings settings,
      LinkPolicy policy,
      Supplier<List<HostPort>> knownPeers,
      MismatchedPeers mismatches,
      Group.Listener listener) {
    this.mismatches = mismatches;
    this.settings = settings;
    this.policy = policy;
    this.knownPeers = knownPeers;
    this.listener = listener;
  }

  /** Starts joining after a short delay. */
  void start() {
    worker.runIn(JOIN_DELAY, this::ensureJoined);
    worker.runEvery(() -> group().isPresent() ? CHECK : RETRY, this::ensureJoined);
    names.runEvery(() -> RESOLVE, this::resolve);
    worker.runEvery(() -> CHECK, policy::review);
  }

  void seeds(List<HostPort> addresses) {
    seeds = List.copyOf(addresses);
    names.run(() -> {
      resolve();
      worker.run(this::ensureJoined);
    });
  }

  List<HostPort> currentSeeds() {
    return seeds;
  }

  /** Resolves addresses at once, because there are new peers. */
  void peersChanged() {
    names.run(this::resolve);
  }

  /** The group; empty while this node is in none. */
  Optional<Group> group() {
    return group.filter(Group::isConnected);
  }

  /** Returns the group as soon as this node listens, even if it has not finished joining. */
  Optional<Group> listening() {
    return group.filter(Group::isListening);
  }

  /** The addresses of seeds and known peers; this node's own may be among them. */
  List<InetSocketAddress> addresses() {
    return resolved.values().stream().distinct().toList();
  }

  /** The resolved address; empty while it is not known. */
  Optional<InetSocketAddress> address(HostPort of) {
    return Optional.ofNullable(resolved.get(of));
  }

  /**
   * Returns a one-line warning about peer names that cannot be resolved; empty if there are none.
   */
  String unresolved() {
    return unknown;
  }

  /** Why this node takes no part in gossip; empty when it does. */
  String problem() {
    return listening().isPresent() ? "" : problem;
  }

  void close() {
    closed = true;
    worker.close(STOP_TIMEOUT);
    names.close(STOP_TIMEOUT);
    group.ifPresent(Group::close);
    group = Optional.empty();
  }

  private void resolve() {
    Set<HostPort> all = new LinkedHashSet<>(seeds);
    all.addAll(knownPeers.get());
    Map<HostPort, InetSocketAddress> addresses = new LinkedHashMap<>();
    List<String> failed = new ArrayList<>();
    for (HostPort each : all) {
      if (addresses.size() < MAX_ADDRESSES) {
        resolveOrKeep(each)
            .ifPresentOrElse(
                address -> addresses.put(each, address), () -> failed.add(each.host()));
      }
    }
    unknown =
        failed.isEmpty()
            ? ""
            : "this machine cannot resolve "
                + String.join(", ", failed)
                + "; add them to DNS or to /etc/hosts here, or use addresses";
    boolean isNew = !resolved.values().containsAll(addresses.values());
    resolved = addresses;
    if (isNew) {
      group.ifPresent(Group::seedsChanged);
      listener.addressesChanged();
    }
  }

  /** Resolves an address, or returns the last result for it if the lookup fails. */
  private Optional<InetSocketAddress> resolveOrKeep(HostPort address) {
    try {
      return Optional.of(resolve(address));
    } catch (UnknownHostException e) {
      LOG.debug("{} cannot be resolved: {}", address, e.toString());
      return address(address);
    }
  }

  static InetSocketAddress resolve(HostPort address) throws UnknownHostException {
    return new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
  }

  private void ensureJoined() {
    if (closed) {
      return;
    }
    if (group().isPresent() && !policy.isWithdrawn()) {
      group.ifPresent(Group::checkComplete);
      return;
    }
    group.ifPresent(Group::close);
    group = Optional.empty();
    try {
      Group joined = Group.prepare(config(policy.load()), listener);
      group = Optional.of(joined);
      joined.join();
      problem = "";
      LOG.info(
          "gossip listens on {} as {}; nodes in view: {}",
          settings.bind(),
          settings.advertised(),
          joined.size());
      listener.viewChanged();
    } catch (E2dException e) {
      report(e.getMessage());
    } catch (UnknownHostException e) {
      report("cannot resolve the gossip address " + e.getMessage());
    } catch (Exception e) {
      report(explain(e));
      LOG.debug("joining failed", e);
    }
  }

  private Group.Config config(Security security) throws IOException {
    InetSocketAddress bind = resolve(settings.bind());
    return new Group.Config(
        bind, resolve(settings.advertised()), security, this::addresses, mismatches);
  }

  private String explain(Exception failure) {
    for (Throwable cause : chain(failure)) {
      if (cause instanceof BindException) {
        return "cannot listen on "
            + settings.bind()
            + ": the port is in use by another process, or the host is not an address of this"
            + " machine";
      }
    }
    return "cannot join gossip: " + failure;
  }

  private static List<Throwable> chain(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable t = failure; t != null && chain.size() < 8; t = t.getCause()) {
      chain.add(t);
    }
    return chain;
  }

  /** Logs a problem when it changes, not at every attempt. */
  private void report(String now) {
    if (!now.equals(problem)) {
      LOG.error("{}; trying again every {} s", now, RETRY.toSeconds());
    }
    problem = now;
  }
}
