package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;

/**
 * Finds the reason for the exit of one etcd process in its log. Not thread-safe.
 *
 * <p>Only lines that accompany an exit are evaluated: fatal entries, panics and refused flags.
 * Other warnings and errors occur in normal operation, and may quote arbitrary text from a client.
 */
public final class ExitDiagnosis {
  /**
   * Maps log messages to an exit reason.
   *
   * @param reason why etcd has exited
   * @param words the pattern to find in a line's message and error field
   */
  private record Rule(Reason reason, Pattern words) {
    static Rule of(Reason reason, String words) {
      return new Rule(reason, Pattern.compile(words, Pattern.CASE_INSENSITIVE));
    }
  }

  /**
   * Earlier rules take precedence over CORRUPT and other later ones, because a full disk also
   * damages files, and an inaccessible file also looks damaged.
   *
   * <p>CORRUPT makes e2d replace the member, so its rule matches only messages about the data
   * itself. It does not match an input/output error, because the disk may recover.
   */
  private static final List<Rule> RULES =
      List.of(
          Rule.of(Reason.DISK_FULL, "no space left on device|disk quota exceeded"),
          Rule.of(Reason.PORT_TAKEN, "address already in use"),
          Rule.of(Reason.PERMISSION, "permission denied|read-only file system|not permitted"),
          Rule.of(Reason.ALREADY_BOOTSTRAPPED, "has already been bootstrapped"),
          Rule.of(
              Reason.CLUSTER_MISMATCH,
              "cluster ID mismatch|error validating peerURLs|member count is unequal"
                  + "|unmatched member while checking PeerURLs"
                  + "|(?:mismatch member|has no matching).*peer"),
          Rule.of(
              Reason.CORRUPT,
              "data inconsistency with peers|checkInitialHashKV failed"
                  + "|crc mismatch|checksum error|invalid database|invalid checksum"
                  + "|database corruption|corrupted, truncated, or lost"
                  + "|cannot be repaired|failed to repair WAL|failed to read WAL"
                  + "|wal: (?:file not found|conflicting metadata|snapshot|slice bounds|max entry)"
                  + "|failed to find database snapshot file|failed to recover v3 backend"
                  + "|failed to recover from snapshot|failed to recover KV store"
                  + "|failed to get all reachable pages|multiple references"
                  + "|unexpected (?:branch|leaf) flags|invalid page type|page already freed"
                  // \h also matches the no-break space that Go's protobuf library may put after
                  // "proto:".
                  + "|: unexpected EOF|: proto:\\h|unmarshal should never fail"
                  + "|signal SIGBUS|failed to restore .*snapshot|unknown bucket"),
          Rule.of(
              Reason.BAD_FLAGS,
              "flag provided but not defined|error setting up initial cluster|invalid value .* for flag|invalid boolean value"
                  + "|flag needs an argument|failed to verify flags|unrecognized feature gate"
                  + "|cannot assign requested address|no such file or directory"
                  + "|(?:is|are) required when|advertise client URLs are not set"
                  + "|couldn't find local name|expected IP in URL|tls: |failed to find any PEM"));

  private static final String REMOVED = "the member has been permanently removed from the cluster";

  /** Messages that precede an exit, although etcd logs them below the fatal level. */
  private static final Set<String> FATAL_WARNINGS =
      Set.of(
          "failed to verify flags",
          "advertise client URLs are not set",
          "checkInitialHashKV failed");

  /** Exit codes above this are 128 plus the number of the signal that ended the process. */
  private static final int SIGNALLED = 128;

  private int bestRule = Integer.MAX_VALUE;
  private String bestLine = "";
  private String removedLine = "";
  private String lastFatal = "";
  private String lastSignal = "";
  private String lastLine = "";
  private boolean quit;

  /**
   * Explains the exit of an etcd that was not monitored.
   *
   * @param log the file with the complete output of that etcd
   * @throws IOException if the log exists and cannot be read
   */
  public static EtcdExit explain(Path log, int exitCode) throws IOException {
    ExitDiagnosis clues = new ExitDiagnosis();
    Consumer<String> lines = line -> clues.accept(LogLine.parse(line));
    LogTail tail = new LogTail(log, 0);
    tail.drain(lines);
    tail.finish(lines);
    return clues.conclude(OptionalInt.of(exitCode), false, Optional::empty);
  }

  /** Examines the next log line for clues to the reason for an exit. */
  public void accept(LogLine line) {
    // Ignore the stack dump that follows SIGQUIT, whatever words it contains.
    quit |= line.level() == LogLine.Level.RAW && line.message().startsWith("SIGQUIT: ");
    if (quit || line.message().isBlank()) {
      return;
    }
    lastLine = line.summary();
    if (line.field("error").equals(REMOVED) && line.message().equals("server error")) {
      removedLine = REMOVED;
    }
    if (line.message().startsWith("received signal")) {
      lastSignal = line.message() + " " + line.field("signal");
    }
    if (belongsToAnEnd(line)) {
      int rule = match(line.summary());
      if (rule < bestRule) {
        bestRule = rule;
        bestLine = line.summary();
      }
      if (line.level() == LogLine.Level.FATAL || isPanic(line.message())) {
        lastFatal = line.summary();
      }
    }
  }

  /**
   * Returns the index of the first rule that matches a line, {@link Integer#MAX_VALUE} if none
   * does.
   */
  static int match(String summary) {
    for (int i = 0; i < RULES.size(); i++) {
      if (RULES.get(i).words().matcher(summary).find()) {
        return i;
      }
    }
    return Integer.MAX_VALUE;
  }

  /**
   * Whether a line is of a kind that accompanies an exit. False for a JSON entry that a full disk
   * has truncated, because its level is unknown.
   */
  private static boolean belongsToAnEnd(LogLine line) {
    return line.level() == LogLine.Level.FATAL
        || (line.level() == LogLine.Level.RAW && !line.message().startsWith("{"))
        || FATAL_WARNINGS.contains(line.message());
  }

  private static boolean isPanic(String raw) {
    return raw.startsWith("panic:")
        || raw.startsWith("fatal error:")
        || (raw.startsWith("SIG") && raw.matches("SIG(SEGV|BUS|ABRT|ILL|FPE): .*"));
  }

  /**
   * Returns why etcd has exited.
   *
   * @param exitCode the exit code; empty if this e2d process did not start that etcd
   * @param stopped whether e2d has stopped etcd
   * @param fullDisk returns a message if no space is left; needed because etcd cannot log its
   *     reason on a full disk
   */
  public EtcdExit conclude(
      OptionalInt exitCode, boolean stopped, Supplier<Optional<String>> fullDisk) {
    int code = exitCode.orElse(-1);
    if (stopped) {
      return new EtcdExit(Reason.STOPPED, code, "");
    }
    // A removed member usually exits with code 0, but do not rely on that: etcd may also fail to
    // serve while it shuts down.
    if (!removedLine.isEmpty()) {
      return new EtcdExit(Reason.REMOVED, code, removedLine);
    }
    if (bestRule != Integer.MAX_VALUE) {
      return explained(code, fullDisk);
    }
    if (quit) {
      return new EtcdExit(Reason.KILLED, code, "received signal quit");
    }
    // When etcd exits on its own, it logs a panic or a fatal entry. Without either, it was probably
    // killed.
    boolean unresponsive = lastFatal.isEmpty() && (code > SIGNALLED || code == -1);
    if (unresponsive && (code > SIGNALLED || !lastSignal.isEmpty())) {
      return new EtcdExit(Reason.KILLED, code, lastSignal);
    }
    String lastLines = lastFatal.isEmpty() ? lastLine : lastFatal;
    return fullDisk
        .get()
        .map(full -> new EtcdExit(Reason.DISK_FULL, code, full + "; last log line: " + lastLines))
        .orElseGet(() ->
            unresponsive
                ? new EtcdExit(Reason.KILLED, code, "")
                : new EtcdExit(Reason.CRASHED, code, lastLines));
  }

  /**
   * Returns the exit reason of the first matching rule. Corruption on a full disk is reported as a
   * full disk, so that the data is kept: etcd needs free space to repair a half-written WAL.
   */
  private EtcdExit explained(int code, Supplier<Optional<String>> fullDisk) {
    Reason reason = RULES.get(bestRule).reason();
    Optional<String> full = reason == Reason.CORRUPT ? fullDisk.get() : Optional.empty();
    return full.map(
            text -> new EtcdExit(Reason.DISK_FULL, code, text + "; last log line: " + bestLine))
        .orElseGet(() -> new EtcdExit(reason, code, bestLine));
  }
}
