package sh.crit.e2d.launcher.internal.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.config.ValueTypes;

/**
 * Listens on the ports of a node that is not running, and answers {@code e2d doctor} on other
 * machines. Each of them sends a verdict, which is the result of its checks of this machine.
 */
final class DoctorListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DoctorListener.class);

  /** The number of threads per port. With several, an idle connection does not block the others. */
  private static final int THREADS = 8;

  private static final int MAX_VERDICTS = 64;

  private final Greeting self;
  private final List<ServerSocket> sockets = new ArrayList<>();
  private final Map<String, Greeting> verdicts = new HashMap<>();

  DoctorListener(Greeting self) {
    this.self = self;
  }

  /** Starts listening, and returns a finding for each port that cannot be bound. */
  List<Finding> listen(List<ValueTypes.Listener> listeners) {
    List<Finding> findings = new ArrayList<>();
    for (ValueTypes.Listener listener : listeners) {
      try {
        sockets.add(
            new ServerSocket(listener.port(), 0, InetAddress.getByName(listener.bindHost())));
      } catch (IOException e) {
        findings.add(
            new Finding(
                self.name(),
                "ports",
                Result.FAILED,
                "cannot listen on %s: %s"
                    .formatted(new HostPort(listener.bindHost(), listener.port()), e.getMessage()),
                "stop the process that uses the port, or set another address under listen"));
      }
    }
    // Serving starts after all ports are bound, because a peer that gets an answer on one port may
    // expect the others to be open.
    for (ServerSocket socket : sockets) {
      for (int i = 0; i < THREADS; i++) {
        DaemonThreads.named("e2d-doctor-port").newThread(() -> serve(socket)).start();
      }
    }
    return findings;
  }

  private void serve(ServerSocket listener) {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept()) {
        Greeting other = Greeting.read(socket);
        // Answers before recording the verdict, because this process exits as soon as it has the
        // last verdict.
        self.now(Optional.empty()).write(socket);
        note(other);
      } catch (IOException e) {
        LOG.debug("a connection brought no greeting", e);
      }
    }
  }

  private synchronized void note(Greeting other) {
    if (other.verdict().isPresent() && verdicts.size() < MAX_VERDICTS) {
      verdicts.put(other.run(), other);
      notifyAll();
    }
  }

  /**
   * Waits until enough verdicts have arrived or the deadline has passed. Returns the greetings that
   * contain them, keyed by the ID of the sending doctor run.
   */
  synchronized Map<String, Greeting> verdicts(Predicate<Set<String>> enough, long deadlineNanos)
      throws InterruptedException {
    while (!enough.test(verdicts.keySet()) && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
    return Map.copyOf(verdicts);
  }

  @Override
  public void close() {
    for (ServerSocket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("a port stays open until the process ends", e);
      }
    }
  }
}
