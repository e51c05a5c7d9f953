package sh.crit.e2d.vitals.internal.links;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.doctor.ClockOffset;
import sh.crit.e2d.doctor.PortProbe;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * The results of the recent probes of another node's ports and clock, smoothed so that the values
 * rarely change. Thread-safe.
 */
final class LinkHistory {
  private static final int FAILURES = 3;

  /**
   * How many round-trip times are kept: three rounds of three ports. The shortest is used, because
   * a busy CPU can only lengthen a round trip.
   */
  private static final int ROUND_TRIPS = 9;

  private static final long ROUND_TRIP_STEP = 5;
  private static final long CLOCK_STEP = 100;

  private final Map<Port, Streak> failures = new EnumMap<>(Port.class);
  private final Set<Port> underWay = ConcurrentHashMap.newKeySet();
  private final Deque<Long> roundTrips = new ArrayDeque<>();
  private OtherNode node;
  private long roundTrip = Measurements.UNKNOWN;
  private long clockAhead;

  private record Streak(int length, PortProbe last) {}

  LinkHistory(OtherNode node) {
    this.node = node;
  }

  synchronized void update(OtherNode now) {
    node = now;
  }

  /** Probes a port, unless its previous probe is still waiting, for example for a name server. */
  void probe(Port port, HostPort address) {
    if (underWay.add(port)) {
      try {
        add(port, PortProbe.of(address));
      } finally {
        underWay.remove(port);
      }
    }
  }

  synchronized void forgetIfOutdated(List<PeerSighting> sightings) {
    if (!failures.isEmpty() && sightings.stream().anyMatch(node::isOutdatedBy)) {
      failures.clear();
    }
  }

  synchronized void add(Port port, PortProbe probe) {
    boolean expected =
        port != Port.GOSSIP && probe.outcome() == PortProbe.Outcome.REFUSED && node.mayRefuse();
    if (probe.hasFailed() && !expected) {
      failures.merge(
          port, new Streak(1, probe), (before, one) -> new Streak(before.length() + 1, probe));
    } else {
      failures.remove(port);
    }
    if (probe.isOpen()) {
      addRoundTrip(probe.millis());
    }
  }

  private void addRoundTrip(long millis) {
    roundTrips.addLast(millis);
    if (roundTrips.size() > ROUND_TRIPS) {
      roundTrips.removeFirst();
    }
    long shortest = Collections.min(roundTrips);
    boolean reliable = shortest < ROUND_TRIP_STEP || roundTrips.size() == ROUND_TRIPS;
    boolean moved = Math.abs(shortest - roundTrip) > Math.max(ROUND_TRIP_STEP, roundTrip / 5);
    if (reliable && (moved || roundTrip == Measurements.UNKNOWN)) {
      roundTrip = shortest;
    }
  }

  /** Updates the clock offset, but only if the new measurement contradicts it. */
  synchronized void compare(ClockOffset offset) {
    if (clockAhead < offset.least() - 2 * CLOCK_STEP
        || clockAhead > offset.most() + 2 * CLOCK_STEP) {
      clockAhead = offset.certain() / CLOCK_STEP * CLOCK_STEP;
    }
  }

  /** Returns the state of the link to the node; empty if the node was never reachable. */
  synchronized Optional<Measurements.Link> link() {
    return node.info()
        .map(info ->
            new Measurements.Link(
                info.peerUrl(), unreachable(), roundTrip, node.present() ? clockAhead : 0));
  }

  /** Returns a one-line warning that lists the unreachable ports; empty if there are none. */
  synchronized Optional<String> warning() {
    List<Port> ports = unreachable();
    if (ports.isEmpty()) {
      return Optional.empty();
    }
    Stream<String> problems =
        ports.stream().map(port -> failures.get(port).last().problem(node.name(), port));
    Stream<String> remedies =
        ports.stream().map(port -> failures.get(port).last().remedy()).distinct();
    return Optional.of(
        "this node "
            + problems.collect(Collectors.joining("; it "))
            + "; "
            + remedies.collect(Collectors.joining("; ")));
  }

  private List<Port> unreachable() {
    return failures.isEmpty()
        ? List.of()
        : failures.keySet().stream()
            .filter(port -> failures.get(port).length() >= FAILURES)
            .toList();
  }
}
