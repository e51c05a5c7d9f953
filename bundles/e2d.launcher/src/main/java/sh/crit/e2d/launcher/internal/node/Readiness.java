package sh.crit.e2d.launcher.internal.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.launcher.internal.client.ControlClient;

/**
 * The parts of e2d's status that matter for a start.
 *
 * @param json the whole status
 * @param node the node's name
 * @param state the node's state
 * @param reason the reason for that state, in one line
 * @param etcdPid the process ID of its etcd, 0 if etcd is not running
 * @param waitingFor what must happen before the node continues
 * @param warnings possible causes of a stalled start, such as a port that another process uses
 */
public record Readiness(
    String json,
    String node,
    String state,
    String reason,
    long etcdPid,
    List<String> waitingFor,
    List<String> warnings) {

  /** Asks e2d for its status; empty if it does not answer yet. */
  static Optional<Readiness> ask(ControlClient client) throws E2dException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      client.call(List.of("status"), true, out, OutputStream.nullOutputStream());
      String text = out.toString(StandardCharsets.UTF_8);
      if (text.isBlank()) {
        return Optional.empty();
      }
      return Optional.of(parse(text)).filter(answer -> !answer.fields().has("error"));
    } catch (E2dException e) {
      if (e.code() == ErrorCode.NOT_RUNNING || e.code() == ErrorCode.UNREACHABLE) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static Readiness parse(String text) throws E2dException {
    try {
      JsonObject status = JsonParser.parseString(text).getAsJsonObject();
      return new Readiness(
          text.strip(),
          string(status, "node"),
          string(status, "state"),
          string(status, "reason"),
          status.has("etcdPid") ? status.get("etcdPid").getAsLong() : 0,
          strings(status, "waitingFor"),
          strings(status, "warnings"));
    } catch (JsonParseException | IllegalStateException | NumberFormatException e) {
      throw new E2dException(
          ErrorCode.FAILED, "client.status", "status", "the status is not as expected: " + text, e);
    }
  }

  private static String string(JsonObject object, String name) {
    JsonElement value = object.get(name);
    return value == null || value.isJsonNull() ? "" : value.getAsString();
  }

  private static List<String> strings(JsonObject object, String name) {
    List<String> strings = new ArrayList<>();
    if (object.has(name)) {
      object.getAsJsonArray(name).forEach(each -> strings.add(each.getAsString()));
    }
    return strings;
  }

  /** The codes of the conditions that the node waits for. */
  private List<String> codes() {
    List<String> codes = new ArrayList<>();
    JsonObject status = fields();
    if (status.has("codedWaits")) {
      status
          .getAsJsonArray("codedWaits")
          .forEach(each -> codes.add(string(each.getAsJsonObject(), "code")));
    }
    return codes;
  }

  private boolean awaits(WaitingState wait) {
    return codes().contains(wait.code());
  }

  private JsonObject fields() {
    return JsonParser.parseString(json).getAsJsonObject();
  }

  private NodeStatusView view() {
    return ViewJson.read(json, NodeStatusView.class);
  }

  private Assessment assessment() {
    return Triage.judge(view()).assessment();
  }

  /**
   * The state as shown to users. "degraded", the state without a quorum, is replaced, because users
   * take that word to mean that clients can still write.
   */
  private String displayState() {
    return degraded()
        ? assessment().condition().toLowerCase(Locale.ROOT)
        : state.replace("founding", "bootstrapping");
  }

  /** Whether clients are served. */
  public boolean serves() {
    return state.equalsIgnoreCase("running");
  }

  /**
   * Whether the node is retrying a failed step. In that case the previous status is more
   * informative than this one, because it shows what the node waited for.
   */
  boolean repeats(Readiness before) {
    return state.equals(before.state)
        && progresses()
        && !restores()
        && waitingFor.isEmpty()
        && !before.waitingFor.isEmpty();
  }

  /** Whether the node waits for another node to start or to change. */
  boolean waits() {
    return state.equalsIgnoreCase("waiting");
  }

  /** Whether the node is restoring a backup, which takes longer the larger the backup is. */
  boolean restores() {
    return state.equalsIgnoreCase("restoring") && waitingFor.isEmpty();
  }

  /**
   * Whether a backup store is being read, which takes longer the more incremental backups there are
   * to check. False once reading has taken so long that the node suggests a command to the
   * operator. The status has no code for this wait, so it is recognized by its message text.
   */
  boolean readsBackups() {
    return !awaits(WaitingState.OVERDUE)
        && waitingFor.stream().noneMatch(each -> each.contains("e2d bootstrap --new"))
        && waitingFor.stream()
            .anyMatch(each ->
                each.contains(BackupState.STILL_READ)
                    || each.contains(BackupState.TO_FINISH_READING));
  }

  /**
   * Whether the node is restoring, bootstrapping or joining a cluster, or awaits an answer through
   * the backup store. During this time it waits only for short steps by reachable nodes.
   */
  boolean progresses() {
    return List.of("restoring", "founding", "joining").contains(state.toLowerCase(Locale.ROOT))
        || waitingFor.stream().anyMatch(each -> each.contains(BackupState.TO_ANSWER));
  }

  /** Whether e2d is doing its initial read of the data directory. */
  boolean readsData() {
    return etcdPid == 0
        && state.equalsIgnoreCase("starting")
        && string(fields(), "clusterId").isEmpty()
        && codes().equals(List.of(WaitingState.MOMENT.code()));
  }

  /** Whether etcd runs and may be loading its own data, or receiving the cluster's data. */
  boolean mayLoad() {
    boolean spare = awaits(WaitingState.SPARE);
    boolean contested = awaits(WaitingState.CONTRADICTION) || awaits(WaitingState.SPLIT_BRAIN);
    return etcdPid != 0 && !serves() && !refuses() && !spare && !contested;
  }

  /** Whether the node refuses to start because of a problem that only an operator can solve. */
  boolean refuses() {
    return state.equalsIgnoreCase("refused");
  }

  /** Whether etcd is running without a quorum. */
  boolean degraded() {
    return state.equalsIgnoreCase("degraded");
  }

  /** Whether etcd runs but has not answered e2d. This says nothing about the quorum. */
  boolean unanswered() {
    return awaits(WaitingState.UNANSWERED);
  }

  /**
   * Whether other members have answered but the local etcd has not. On a busy machine, the local
   * etcd may just be slow.
   */
  boolean lagsBehindQuorum() {
    return degraded() && awaits(WaitingState.SICKNESS) && !view().members().isEmpty();
  }

  /** A one-line progress message: the state, or the first condition that the node waits for. */
  String line() {
    String code = codes().stream().findFirst().map(first -> " [" + first + "]").orElse("");
    String detail = waitingFor.isEmpty() ? reason : "waiting for " + waitingFor.get(0) + code;
    return waits() && !waitingFor.isEmpty()
        ? detail
        : displayState() + (detail.isEmpty() ? "" : ": " + detail);
  }

  /**
   * The text that is printed when a start finishes. If the node does not serve, the text includes
   * the warnings, the effect on writes and data, and the recommended action.
   */
  public String report() {
    StringBuilder report = new StringBuilder(text());
    if (!serves()) {
      codes().stream()
          .distinct()
          .forEach(code -> report.append(System.lineSeparator()).append("  code: ").append(code));
      warnings.forEach(
          each -> report.append(System.lineSeparator()).append("  warning: ").append(each));
      Assessment is = assessment();
      report.append(
          "%n  condition: %s%n  writes: %s%n  data: %s%n  action: %s"
              .formatted(is.condition(), is.writes(), is.data(), is.action()));
    }
    return report.toString();
  }

  /** One line with the node's state, and one more for each condition that it waits for. */
  String text() {
    StringBuilder text =
        new StringBuilder(node.isEmpty() ? "the node" : node).append(" is ").append(displayState());
    if (!reason.isEmpty()) {
      text.append(": ").append(reason);
    }
    for (String each : waitingFor.stream().filter(each -> !each.equals(reason)).toList()) {
      text.append(System.lineSeparator()).append("  waiting for ").append(each);
    }
    if (refuses()) {
      text.append(System.lineSeparator()).append("  e2d status shows why, and what to do");
    }
    return text.toString();
  }
}
