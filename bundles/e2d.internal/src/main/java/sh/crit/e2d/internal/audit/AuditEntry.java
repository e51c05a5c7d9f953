package sh.crit.e2d.internal.audit;

import static sh.crit.e2d.internal.audit.AuditText.clean;
import static sh.crit.e2d.internal.keyspace.KeyNames.HIDDEN;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * A line of the audit log. The line with a result repeats all fields of the line that was written
 * at the start. The constructor cleans every text, whether a user typed it, or it was read from a
 * file or from another node.
 *
 * @param time when the command started, in UTC, in a format that sorts as text
 * @param id the same in both lines of a command
 * @param command the name of a command, or the description of an automatic action
 * @param reason why the node acted; empty for a command
 * @param plan the ID of the plan that was shown or confirmed
 * @param error the error's code. Its message is left out, because it may repeat a secret
 * @param ended the time of the result
 */
public record AuditEntry(
    String time,
    String id,
    String node,
    boolean automatic,
    String user,
    String login,
    String command,
    List<String> arguments,
    String reason,
    String plan,
    Progress result,
    String error,
    String ended) {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  /** How far a command got. */
  public enum Progress {
    STARTED,
    /** The command has only shown its plan. */
    PLANNED,
    DONE,
    /** The command has printed its answer, which reports problems, such as gaps in a history. */
    INCOMPLETE,
    FAILED
  }

  public AuditEntry {
    time = clean(time);
    id = clean(id);
    node = clean(node);
    user = clean(user);
    login = clean(login);
    command = clean(command);
    arguments = clean(arguments);
    reason = clean(reason);
    plan = clean(plan);
    result = Objects.requireNonNullElse(result, Progress.STARTED);
    error = clean(error);
    ended = clean(ended);
  }

  /** Starts the entry of a command. The caller must have hidden the secrets in the arguments. */
  public static AuditEntry ofCommand(Caller by, String name, List<String> arguments, String plan) {
    return start(false, by, name, arguments, "", plan);
  }

  /** Starts the entry of something that the node does on its own. */
  public static AuditEntry ofAction(String action, String reason) {
    return start(true, Caller.UNKNOWN, action, List.of(), reason, "");
  }

  private static AuditEntry start(
      boolean automatic, Caller by, String name, List<String> words, String reason, String plan) {
    String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    return new AuditEntry(
        now(),
        id,
        "",
        automatic,
        by.user(),
        by.login(),
        name,
        words,
        reason,
        plan,
        Progress.STARTED,
        "",
        "");
  }

  private static String now() {
    return TIME.format(Instant.now());
  }

  /** Returns a copy with the name of a node. */
  public AuditEntry on(String name) {
    return new AuditEntry(
        time, id, name, automatic, user, login, command, arguments, reason, plan, result, error,
        ended);
  }

  /** Returns a copy without users, arguments and reason, for a node that is not authenticated. */
  public AuditEntry outline() {
    List<String> words = arguments.isEmpty() ? List.of() : List.of(HIDDEN);
    return new AuditEntry(
        time,
        id,
        node,
        automatic,
        hide(user),
        hide(login),
        command,
        words,
        hide(reason),
        hide(plan),
        result,
        error,
        ended);
  }

  private static String hide(String text) {
    return text.isEmpty() ? "" : HIDDEN;
  }

  public AuditEntry done() {
    return exited(0);
  }

  public AuditEntry exited(int exitCode) {
    return end(exitCode == 0 ? Progress.DONE : Progress.FAILED, plan, "");
  }

  public AuditEntry incomplete() {
    return end(Progress.INCOMPLETE, plan, "");
  }

  public AuditEntry planned(String planId) {
    return end(Progress.PLANNED, planId, "");
  }

  public AuditEntry failed(Throwable failure) {
    ErrorCode code =
        switch (failure) {
          case E2dException known -> known.code();
          case InterruptedException _ -> ErrorCode.CANCELLED;
          default -> ErrorCode.FAILED;
        };
    return end(Progress.FAILED, plan, code.name().toLowerCase(Locale.ROOT));
  }

  private AuditEntry end(Progress outcome, String planId, String code) {
    return new AuditEntry(
        time, id, node, automatic, user, login, command, arguments, reason, planId, outcome, code,
        now());
  }
}
