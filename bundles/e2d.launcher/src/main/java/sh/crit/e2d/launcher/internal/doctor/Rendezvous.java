package sh.crit.e2d.launcher.internal.doctor;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * Checks the network together with the {@code e2d doctor} processes on the other machines.
 *
 * <p>If a machine does not run the doctor but has the same gossip port as this node, it is probed
 * at this node's peer and client port numbers too. A refused connection is then reported as
 * unchecked, and a timeout as failed. This also tests the path from a new machine to a running
 * cluster.
 */
public final class Rendezvous {
  /**
   * Extra time to wait for the result from another machine's doctor. That doctor may have been
   * reached just before the deadline, and its probes may still have to time out.
   */
  private static final Duration GRACE = Duration.ofSeconds(15);

  private final Configuration.Network network;
  private final Timers timers;
  private final int size;
  private final Greeting self;

  public Rendezvous(String node, Configuration configuration) {
    this.network = configuration.network();
    this.timers = configuration.timers();
    this.size = configuration.requiredClusterSize();
    this.self =
        new Greeting(
            UUID.randomUUID().toString(),
            node,
            network.peer().advertised(),
            network.client().advertised(),
            0,
            Optional.empty());
  }

  /**
   * Checks all network paths from and to this machine, and returns as soon as that is done.
   *
   * @param peers the gossip addresses of the machines, which may include this node's
   * @param wait how long to wait for the other machines' doctors; zero to open no port
   */
  public List<Finding> run(List<HostPort> peers, Duration wait) throws InterruptedException {
    long deadline = System.nanoTime() + wait.toNanos();
    List<Finding> findings = new ArrayList<>();
    try (DoctorListener standIn = new DoctorListener(self)) {
      if (!wait.isZero()) {
        findings.addAll(
            standIn.listen(List.of(network.peer(), network.client(), network.gossip())));
      }
      List<PeerCheck.Report> reports = visit(peers, deadline);
      reports.forEach(report -> findings.addAll(report.findings()));
      findings.addAll(returnPaths(standIn, reports, deadline));
      if (reports.size() + 1 < size) {
        findings.add(
            new Finding(
                self.name(),
                "nodes",
                Result.UNCHECKED,
                "knows only %d of %d nodes; only a running node queries discovery"
                    .formatted(reports.size() + 1, size),
                "list all machines with --peers HOST,..."));
      }
    }
    return findings;
  }

  private List<PeerCheck.Report> visit(List<HostPort> peers, long deadline)
      throws InterruptedException {
    List<FutureTask<PeerCheck.Report>> visits =
        peers.stream()
            .distinct()
            .filter(peer -> !isOwn(peer))
            .map(peer ->
                new FutureTask<>(
                    () -> new PeerCheck(self, timers, presumedPorts(peer)).until(deadline)))
            .toList();
    visits.forEach(visit -> DaemonThreads.named("e2d-doctor").newThread(visit).start());
    List<PeerCheck.Report> reports = new ArrayList<>();
    try {
      for (FutureTask<PeerCheck.Report> visit : visits) {
        reports.add(visit.get());
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("another machine cannot be checked", e.getCause());
    }
    // A report without findings means that the address led back to this process.
    return reports.stream().filter(report -> !report.findings().isEmpty()).toList();
  }

  private boolean isOwn(HostPort peer) {
    HostPort own = network.gossip().advertised();
    return new InetSocketAddress(peer.host(), peer.port())
        .equals(new InetSocketAddress(own.host(), own.port()));
  }

  /**
   * Guesses another machine's addresses. If it has the same gossip port as this node, it is
   * presumed to have the same peer and client ports too.
   */
  private Map<Port, HostPort> presumedPorts(HostPort gossip) {
    return gossip.port() == network.gossip().port()
        ? Map.of(
            Port.GOSSIP,
            gossip,
            Port.PEER,
            new HostPort(gossip.host(), network.peer().port()),
            Port.CLIENT,
            new HostPort(gossip.host(), network.client().port()))
        : Map.of(Port.GOSSIP, gossip);
  }

  private List<Finding> returnPaths(
      DoctorListener standIn, List<PeerCheck.Report> reports, long deadline)
      throws InterruptedException {
    Map<String, Greeting> others = new HashMap<>();
    reports.forEach(report -> report.met().ifPresent(other -> others.put(other.run(), other)));
    // Also expects results from the cluster's machines that are missing from the list of peers,
    // because they may have this machine on their own list.
    int expected = others.size() + size - 1 - reports.size();
    others.putAll(
        standIn.verdicts(
            runs -> runs.containsAll(others.keySet()), System.nanoTime() + GRACE.toNanos()));
    if (reports.size() + 1 < size) {
      others.putAll(standIn.verdicts(runs -> runs.size() >= expected, deadline));
    }
    return others.values().stream()
        .sorted(Comparator.comparing(Greeting::name))
        .map(this::returnPath)
        .toList();
  }

  private Finding returnPath(Greeting other) {
    String remedy = "see what e2d doctor says on " + other.name();
    if (other.verdict().isEmpty()) {
      return new Finding(
          self.name(),
          "way-back",
          Result.UNCHECKED,
          other.name() + " does not know this machine, or reaches none of its ports",
          remedy);
    }
    return other.verdict().get().isEmpty()
        ? new Finding(
            self.name(), "way-back", Result.PASSED, other.name() + " reaches this machine", "")
        : new Finding(
            self.name(),
            "way-back",
            Result.FAILED,
            other.name() + " reports: " + other.verdict().get(),
            remedy);
  }
}
