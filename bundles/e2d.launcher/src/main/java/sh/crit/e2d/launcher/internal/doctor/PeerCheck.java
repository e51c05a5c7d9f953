package sh.crit.e2d.launcher.internal.doctor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.doctor.ClockOffset;
import sh.crit.e2d.doctor.LinkChecks;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * Waits until {@code e2d doctor} runs on another machine, checks the network path to that machine,
 * and sends the result to the doctor there.
 */
final class PeerCheck {
  private static final long PAUSE_MILLIS = 300;

  private final Greeting self;
  private final Timers timers;
  private final Map<Port, HostPort> presumed;

  /**
   * Whether another program, such as a running node, has answered on one of the other machine's
   * ports. If so, waiting is pointless, because e2d doctor cannot listen there.
   */
  private boolean occupied;

  /** The findings, and the greeting of the other machine's doctor if it answered. */
  record Report(List<Finding> findings, Optional<Greeting> met) {}

  /**
   * @param presumed the other machine's gossip address and, optionally, its presumed peer and
   *     client addresses, which are used until that machine reports the real ones
   */
  PeerCheck(Greeting self, Timers timers, Map<Port, HostPort> presumed) {
    this.self = self;
    this.timers = timers;
    this.presumed = presumed;
  }

  Report until(long deadlineNanos) throws InterruptedException {
    while (!occupied && deadlineNanos - System.nanoTime() > 0) {
      // Tries all ports, because any one of them may be blocked.
      for (Port port : List.of(Port.GOSSIP, Port.PEER, Port.CLIENT)) {
        Optional<Report> report =
            occupied
                ? Optional.empty()
                : Optional.ofNullable(presumed.get(port)).flatMap(this::meet);
        if (report.isPresent()) {
          return report.get();
        }
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    LinkChecks checks = new LinkChecks(self.name(), timers, "", presumed);
    List<Finding> findings = new ArrayList<>(checks.network(port -> false));
    findings.add(
        new Finding(
            self.name(),
            "nodes",
            Result.UNCHECKED,
            "found no e2d doctor at %s, so %sits clock and the return path were not checked"
                .formatted(checks.label(), presumed.size() == 1 ? "its other ports, " : ""),
            "run e2d doctor --wait 60 on all machines at once, or e2d doctor when all nodes run"));
    return new Report(findings, Optional.empty());
  }

  private Optional<Report> meet(HostPort door) {
    Optional<Greeting> met = greet(door, Optional.empty());
    if (met.isEmpty()) {
      return Optional.empty();
    }
    Greeting other = met.get();
    if (other.run().equals(self.run())) {
      return Optional.of(new Report(List.of(), Optional.empty()));
    }
    LinkChecks checks =
        new LinkChecks(
            self.name(),
            timers,
            other.name(),
            Map.of(
                Port.PEER,
                other.peer(),
                Port.CLIENT,
                other.client(),
                Port.GOSSIP,
                presumed.get(Port.GOSSIP)));
    List<Finding> findings = new ArrayList<>(checks.network(port -> true));
    String verdict =
        findings.stream()
            .filter(each -> each.result() == Result.FAILED)
            .map(Finding::detail)
            .collect(Collectors.joining("; "));
    findings.add(checks.clock(() -> compareClocks(door)));
    // Sends the verdict. If that fails because the other doctor has exited in the meantime, its
    // closed ports prove nothing, so the findings are dropped.
    return greet(door, Optional.of(verdict)).map(still -> new Report(findings, met));
  }

  private Optional<ClockOffset> compareClocks(HostPort door) {
    long asked = System.nanoTime();
    return greet(door, Optional.empty()).map(other -> ClockOffset.of(other.timeMillis(), asked));
  }

  private Optional<Greeting> greet(HostPort door, Optional<String> verdict) {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try (socket) {
      socket.connect(new InetSocketAddress(door.host(), door.port()), Greeting.TIMEOUT_MILLIS);
      self.now(verdict).write(socket);
      return Optional.of(Greeting.read(socket));
    } catch (IOException e) {
      occupied = socket.isConnected() && !(e instanceof SocketTimeoutException);
      return Optional.empty();
    }
  }
}
