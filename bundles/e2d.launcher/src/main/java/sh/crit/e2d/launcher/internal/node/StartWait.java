package sh.crit.e2d.launcher.internal.node;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jline.utils.Signals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * Makes a node wait for its data, or for its own host name to resolve, before anything else runs.
 * The node has no control socket yet, so it starts a thread with a special name, by which CLI
 * commands detect the wait.
 */
public final class StartWait {
  private static final Logger LOG = LoggerFactory.getLogger(StartWait.class);
  private static final long POLL_MILLIS = 500;

  private static final Map<String, Cause> CAUSES =
      Map.of(
          WaitingState.DISK.code(),
          new Cause("a data disk is not mounted", "mount the disk"),
          WaitingState.DATA_LEFT_BEHIND.code(),
          new Cause("dataDir has changed", "move the data or set dataDir back"),
          WaitingState.OWN_NAME.code(),
          new Cause("its own name does not resolve", "fix DNS or /etc/hosts"));

  private record Cause(String reason, String action) {}

  private final NodeFiles files;

  /** Reads nothing yet. */
  public StartWait(NodeFiles files) {
    this.files = files;
  }

  /** Supplies what a start must currently wait for, with the remedy; empty if nothing. */
  public interface Condition {
    Optional<Awaited> now() throws E2dException;
  }

  /**
   * Returns when there is nothing left to wait for, or when the process is asked to stop.
   *
   * @param say receives a line for each awaited condition
   * @return whether the node may start
   */
  public boolean await(Condition awaited, Consumer<String> say)
      throws E2dException, InterruptedException {
    CountDownLatch over = new CountDownLatch(1);
    Map<String, Object> handlers = new HashMap<>();
    handlers.put("TERM", Signals.register("TERM", over::countDown));
    handlers.put("INT", Signals.register("INT", over::countDown));
    handlers.put("HUP", Signals.register("HUP", () -> LOG.debug("SIGHUP is ignored")));
    Thread sign = new Thread(() -> stayUntil(over), NodeProcesses.waitingThread(files));
    sign.start();
    try {
      String said = "";
      for (Optional<Awaited> what = awaited.now(); what.isPresent(); what = awaited.now()) {
        if (!what.get().line().equals(said)) {
          said = what.get().line();
          say.accept("waiting for " + said);
        }
        if (over.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          return false;
        }
      }
      return true;
    } finally {
      over.countDown();
      handlers.forEach(Signals::unregister);
    }
  }

  private static void stayUntil(CountDownLatch over) {
    try {
      over.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns the condition to wait for if the node has data and one of its own host names does not
   * resolve. Such a node has run with these names before, so DNS is at fault. For a node without
   * data, an unresolved name is a configuration error.
   */
  public static Optional<Awaited> ownName(ConfigurationChecker.Checked node) {
    return Files.exists(node.files().database())
        ? node.unresolvedName().map(WaitingState.OWN_NAME::of)
        : Optional.empty();
  }

  /**
   * Returns the status of an e2d process that is waiting to start; empty if there is none.
   *
   * @param data supplies the disk or data that the node waits for, if any
   */
  public Optional<Readiness> status(Supplier<Optional<Awaited>> data) {
    if (NodeProcesses.waiting(files).isEmpty()) {
      return Optional.empty();
    }
    return data.get()
        .or(() ->
            Optional.of(WaitingState.OWN_NAME.of("the host in its configuration"))
                .filter(any -> Files.exists(files.database())))
        .map(this::waiting);
  }

  /** The action that resolves the wait with this code. */
  public static String action(String code) {
    return CAUSES.get(code).action();
  }

  private Readiness waiting(Awaited awaited) {
    String reason = CAUSES.get(awaited.code()).reason();
    long etcd =
        NodeProcesses.etcds(files).stream().mapToLong(ProcessHandle::pid).findAny().orElse(0);
    return new Readiness(
        json(reason, etcd, awaited),
        "",
        "waiting",
        reason,
        etcd,
        List.of(awaited.line()),
        List.of());
  }

  private static String json(String reason, long etcd, Awaited awaited) {
    JsonObject status = StatusJson.blank();
    status.addProperty("state", "waiting");
    status.addProperty("reason", reason);
    status.addProperty("etcdPid", etcd);
    status.getAsJsonArray("waitingFor").add(awaited.line());
    JsonObject coded = new JsonObject();
    coded.addProperty("code", awaited.code());
    coded.addProperty("message", awaited.line());
    status.getAsJsonArray("codedWaits").add(coded);
    NodeStatusView view = ViewJson.read(status.toString(), NodeStatusView.class);
    status.add("assessment", ViewJson.tree(Triage.judge(view).assessment()));
    return status.toString();
  }
}
