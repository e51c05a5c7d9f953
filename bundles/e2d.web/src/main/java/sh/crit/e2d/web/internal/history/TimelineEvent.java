package sh.crit.e2d.web.internal.history;

import java.time.Instant;
import sh.crit.e2d.internal.cluster.BootstrapNames;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;

/**
 * An event on the timeline. Nodes send these to each other, so any field may be missing or too
 * long.
 *
 * @param time in milliseconds since 1970, by the clock of its node
 * @param node where it happened or was seen
 * @param kind one of the constants; later versions may add kinds
 * @param text what happened
 * @param detail why
 * @param outcome the outcome of a step or an operation; for {@link #STATE} the level
 */
public record TimelineEvent(
    long time, String node, String kind, String text, String detail, String outcome) {
  public static final String STATE = "state";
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

  /** The event of a mass deletion. Its detail is the command that brings the keys back. */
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
