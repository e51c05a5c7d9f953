package sh.crit.e2d.web.internal.history;

import java.time.Instant;
import sh.crit.e2d.internal.cluster.BootstrapNames;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;

/**
 * An event on the status page's timeline. Nodes send events to each other, so the constructor must
 * tolerate missing and overlong fields.
 *
 * @param time the time in epoch milliseconds, by the clock of the node that recorded the event
 * @param node the node on which the event happened or was seen
 * @param kind one of this record's constants; later versions may add kinds
 * @param text what happened
 * @param detail why it happened
 * @param outcome the outcome of a step or an operation; for {@link #STATE}, the severity level
 */
public record TimelineEvent(
    long time, String node, String kind, String text, String detail, String outcome) {
  public static final String STATE = "state";
  public static final String START = "start";
  public static final String LEADER = "leader";
  public static final String DECISION = "decision";
  public static final String ORDER = "order";
  public static final String HEALTH_PROBLEM = "ailment";
  public static final String HEALING = "healing";
  public static final String DELETION = "deletion";

  private static final int MAX = 500;

  public TimelineEvent {
    node = cut(node);
    kind = cut(kind);
    text = BootstrapNames.withoutClusterToken(cut(text));
    detail = BootstrapNames.withoutClusterToken(cut(detail));
    outcome = BootstrapNames.withoutClusterToken(cut(outcome));
  }

  /** Returns the event for a mass deletion. Its detail is the command that restores the keys. */
  public static TimelineEvent of(MassDeletionView deletion) {
    return new TimelineEvent(
        Instant.parse(deletion.to()).toEpochMilli(),
        "",
        DELETION,
        deletion.summary(),
        deletion.command().isEmpty() ? "" : KeyNames.quote(commandOf(deletion)),
        deletion.ended() ? "" : "under way");
  }

  /**
   * Returns the command that restores the keys. It must never be truncated, so a long one is
   * replaced by the command that prints it.
   */
  public static String commandOf(MassDeletionView deletion) {
    return KeyNames.quote(deletion.command()).length() <= MAX
        ? deletion.command()
        : "e2d deletions";
  }

  /**
   * Sanitizes a text from another node or a file: the result is never null, and of limited length.
   */
  public static String cut(String text) {
    if (text == null) {
      return "";
    }
    return text.length() <= MAX ? text : text.substring(0, MAX - 1) + "…";
  }
}
