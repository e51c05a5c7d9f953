package sh.crit.e2d.web.internal.alert;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * Decides when this node sends an alert about mass deletions of keys. All nodes detect the same
 * deletions, at slightly different times. To avoid duplicates, an alert's cause contains the last
 * revision that the alert covers, and no node sends another alert for a deletion that began before
 * that revision. Not thread-safe.
 */
public final class DeletionAlerts {
  private static final String CAUSE = "mass-deletion ";

  /** How long to wait for a deletion to finish, so that the alert reports its whole extent. */
  private static final Duration GROWING = Duration.ofMinutes(1);

  /**
   * The maximum age of a deletion that causes an alert. Older deletions are seen, for example,
   * right after these alerts have been enabled.
   */
  private static final Duration NEWS = Duration.ofMinutes(15);

  /** How much the times that different nodes record for a deletion may differ. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  /** How long a node waits before sending, to learn which alerts the other nodes have sent. */
  private static final Duration HEARING = Duration.ofSeconds(3);

  /** Nodes step in one at a time. Each waits this much longer than the node before it. */
  private static final Duration TURN = Duration.ofSeconds(45);

  private final Alerter alerter;
  private final SentAlerts sent;
  private final LongSupplier nanos;
  private OptionalLong dueSince = OptionalLong.empty();

  /**
   * The alert that this node is trying to deliver. Cleared once any node is known to have sent it.
   */
  private Optional<Alert> offered = Optional.empty();

  public DeletionAlerts(Alerter alerter, SentAlerts sent, LongSupplier nanos) {
    this.alerter = alerter;
    this.sent = sent;
    this.nanos = nanos;
  }

  /**
   * Whether an alert is pending. This node then needs to know which alerts the other nodes send.
   */
  public boolean isPending() {
    return dueSince.isPresent() || offered.isPresent();
  }

  /**
   * Sends one alert for all deletions that no alert has covered.
   *
   * @param place this node's position in the sending order: 0 for the node that is responsible for
   *     alerts, and a distinct number for each other node
   * @param proven whether the other nodes are authenticated, so that this node learns what they
   *     have sent. If not, only the responsible node sends.
   */
  public void sendDue(
      List<MassDeletionView> all, NodeStatusView status, int place, boolean proven, Instant now) {
    Optional<Alert> last = sent.last(Alert.DELETION).map(SentAlert::alert);
    List<MassDeletionView> unsent =
        all.stream().filter(each -> !each.command().isEmpty() && !covers(last, each)).toList();
    if (offered.isPresent() && unsent.stream().noneMatch(each -> covers(offered, each))) {
      if (last.filter(alert -> !alert.node().equals(status.node())).isPresent()) {
        alerter.withdraw(offered.get());
      }
      offered = Optional.empty();
    }
    List<MassDeletionView> news =
        unsent.stream()
            .filter(each -> !covers(offered, each) && !hasPassed(NEWS, each.to(), now))
            .toList();
    boolean complete =
        news.stream().allMatch(MassDeletionView::ended)
            || news.stream().anyMatch(each -> hasPassed(GROWING, each.from(), now));
    if (news.isEmpty() || !complete) {
      dueSince = OptionalLong.empty();
      return;
    }
    dueSince = OptionalLong.of(dueSince.orElseGet(nanos));
    Duration timeout = HEARING.plus(TURN.multipliedBy(proven ? place : Math.min(place, 1)));
    if (nanos.getAsLong() - dueSince.getAsLong() >= timeout.toNanos()) {
      dueSince = OptionalLong.empty();
      Alert alert = alert(news, status);
      if (proven || place == 0) {
        offered = Optional.of(alert);
        alerter.announce(alert);
      } else {
        sent.add(sent.next(alert));
      }
    }
  }

  /**
   * Whether the alert covers the deletion. Times are compared as well as revisions, because the
   * revisions restart at 1 if the cluster is bootstrapped again.
   */
  private static boolean covers(Optional<Alert> alert, MassDeletionView deletion) {
    if (alert.isEmpty()) {
      return false;
    }
    try {
      return deletion.revisionBefore() < Long.parseLong(alert.get().cause().replace(CAUSE, ""))
          && !hasPassed(SKEW, alert.get().since(), Instant.parse(deletion.from()));
    } catch (NumberFormatException | DateTimeParseException e) {
      return false;
    }
  }

  private static boolean hasPassed(Duration duration, String since, Instant now) {
    return Instant.parse(since).plus(duration).isBefore(now);
  }

  private static Alert alert(List<MassDeletionView> news, NodeStatusView status) {
    MassDeletionView largest =
        Collections.max(news, Comparator.comparingLong(MassDeletionView::keys));
    MassDeletionView latest =
        Collections.max(news, Comparator.comparingLong(MassDeletionView::lastRevision));
    return new Alert(
        Alert.DELETION,
        "degraded",
        CAUSE + latest.lastRevision(),
        largest.summary()
            + (largest.ended() ? "." : ", and more may follow.")
            + (news.size() == 1 ? "" : " It is the largest of " + news.size() + " mass deletions."),
        "If that was a mistake, the command shows how to restore the keys. e2d deletions lists all mass deletions.",
        TimelineEvent.commandOf(largest),
        latest.to(),
        status.clusterId(),
        status.node());
  }
}
