package sh.crit.e2d.doctor;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * Checks the network path from one node to another. Each method blocks for a few seconds at most.
 *
 * <p>The shortest of five round trips causes a warning if it is at least half of the heartbeat
 * interval, and a failure if it exceeds a tenth of the election timeout.
 *
 * <p>If there is a TCP proxy, such as the sidecar of a service mesh, the checks of ports, round
 * trips and packets only cover the path to the proxy. Behind a proxy or NAT, a warning about a
 * rejected client shows the address of the proxy.
 *
 * @param node the name of this node
 * @param other the name of the other node; empty if it is not known
 * @param ports the other node's ports, at least one
 */
public record LinkChecks(String node, Timers timers, String other, Map<Port, HostPort> ports) {
  private static final int SAMPLES = 5;

  /** etcd logs a warning if clocks differ by more than this. */
  private static final long SKEW_MILLIS = 1_000;

  /** etcd's tuning guide recommends an election timeout of this many round trips. */
  private static final int ROUND_TRIPS_PER_ELECTION = 10;

  /** The other node's name, or its address if the name is unknown. */
  public String label() {
    return other.isEmpty() ? ports.get(Collections.max(ports.keySet())).toString() : other;
  }

  /**
   * Checks the ports, and then uses the open ones to check the round trip and large packets.
   *
   * @param listens whether the other node should be listening on a port; if not, a refused
   *     connection proves nothing
   */
  public List<Finding> network(Predicate<Port> listens) {
    List<Finding> findings = new ArrayList<>();
    List<Port> open = new ArrayList<>();
    for (Port port : EnumSet.copyOf(ports.keySet())) {
      PortProbe probe = PortProbe.of(ports.get(port));
      if (probe.isOpen()) {
        open.add(port);
      } else {
        boolean excused = probe.outcome() == PortProbe.Outcome.REFUSED && !listens.test(port);
        Result result = probe.hasFailed() && !excused ? Result.FAILED : Result.UNCHECKED;
        String remedy =
            excused
                ? "probably nothing listens there yet; try again while e2d or e2d doctor does"
                : probe.remedy();
        findings.add(new Finding(node, "ports", result, probe.problem(other, port), remedy));
      }
    }
    if (!open.isEmpty()) {
      String words = open.stream().map(PortProbe::word).collect(Collectors.joining(", "));
      findings.add(
          new Finding(
              node, "ports", Result.PASSED, "reaches %s (%s)".formatted(label(), words), ""));
      shortestRoundTrip(ports.get(open.get(open.size() - 1)))
          .ifPresent(millis -> findings.add(roundTrip(millis)));
    }
    findings.add(
        packets(
            open.contains(Port.GOSSIP)
                ? PacketProbe.of(ports.get(Port.GOSSIP))
                : Result.UNCHECKED));
    return findings;
  }

  private static OptionalLong shortestRoundTrip(HostPort address) {
    return Stream.generate(() -> PortProbe.of(address))
        .limit(SAMPLES)
        .takeWhile(PortProbe::isOpen)
        .mapToLong(PortProbe::millis)
        .min();
  }

  Finding roundTrip(long millis) {
    String detail = (millis == 0 ? "under 1" : Long.toString(millis)) + " ms to " + label();
    boolean tooLong = millis * ROUND_TRIPS_PER_ELECTION > timers.electionMillis();
    if (!tooLong && millis * 2 < timers.heartbeatMillis()) {
      return new Finding(node, "round-trip", Result.PASSED, detail, "");
    }
    long heartbeat = Math.max(timers.heartbeatMillis(), (millis * 2 / 50 + 1) * 50);
    return new Finding(
        node,
        "round-trip",
        tooLong ? Result.FAILED : Result.WARNING,
        "%s, with a heartbeat of %d ms and an election timeout of %d ms"
            .formatted(detail, timers.heartbeatMillis(), timers.electionMillis()),
        ("move the nodes closer together, or set heartbeat-interval: %d and"
                + " election-timeout: %d in etcd.flags on all nodes")
            .formatted(
                heartbeat,
                Math.max(timers.electionMillis(), heartbeat * ROUND_TRIPS_PER_ELECTION)));
  }

  private Finding packets(Result result) {
    return switch (result) {
      case PASSED -> new Finding(node, "packets", result, "full-size packets reach " + label(), "");
      case FAILED ->
          new Finding(
              node,
              "packets",
              result,
              "loses full-size packets on the way to " + label() + ", while small ones arrive",
              "lower the MTU of the network interfaces to that of the path, or allow ICMP's"
                  + " \"fragmentation needed\" and \"packet too big\" in the firewalls");
      default ->
          new Finding(
              node,
              "packets",
              result,
              "full-size packets to " + label() + " were not tried",
              "try again when its gossip port can be reached");
    };
  }

  /**
   * Compares the clocks several times, and evaluates the most precise result. It stops at the first
   * comparison that gets no response.
   */
  public Finding clock(Supplier<Optional<ClockOffset>> compare) {
    Optional<ClockOffset> best =
        Stream.generate(compare)
            .limit(SAMPLES)
            .takeWhile(Optional::isPresent)
            .map(Optional::orElseThrow)
            .min(Comparator.comparingLong(offset -> offset.most() - offset.least()));
    long ahead = best.map(ClockOffset::certain).orElse(0L);
    if (Math.abs(ahead) >= SKEW_MILLIS) {
      return new Finding(
          node,
          "clock",
          Result.FAILED,
          String.format(
              Locale.ROOT,
              "the clock of %s is %.1f s %s",
              label(),
              Math.abs(ahead) / 1000.0,
              ahead > 0 ? "ahead" : "behind"),
          "synchronize the clocks of all machines, for example with timedatectl set-ntp true");
    }
    return best.isPresent() && best.get().possible() < SKEW_MILLIS
        ? new Finding(
            node,
            "clock",
            Result.PASSED,
            "within %d ms of %s".formatted(best.get().possible(), label()),
            "")
        : new Finding(
            node,
            "clock",
            Result.UNCHECKED,
            label() + " did not report its time, or answered too slowly",
            "compare the output of date on both machines");
  }
}
