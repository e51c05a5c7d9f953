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
 * Decides when this node sends the alert about mass deletions. All nodes find the same deletions,
 * at slightly different times. So the cause of an alert contains the last revision that it covers,
 * and no node sends an alert about a deletion that began before that revision. Used by one thread.
 */
public final class DeletionAlerts {
  private static final String CAUSE = "mass-deletion ";

  /** How long to wait for a deletion to finish, so that the alert reports its whole extent. */
  private static final Duration GROWING = Duration.ofMinutes(1);

  /**
   * The maximum age of a deletion that causes an alert. Older ones are found, for example, when
   * this alert has just been enabled.
   */
  private static final Duration NEWS = Duration.ofMinutes(15);

  /** How much the times that different nodes record for a deletion may differ. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  /** The time to learn what other nodes have sent. */
  private static final Duration HEARING = Duration.ofSeconds(3);

  /** How long each node waits for the preceding node to send the alert. */
  private static final Duration TURN = Duration.ofSeconds(45);

  private final Alerter alerter;
  private final SentAlerts sent;
  private final LongSupplier nanos;
  private OptionalLong dueSince = OptionalLong.empty();

  /**
   * The alert that this node has handed to its receivers, until some node is known to have sent it.
   */
  private Optional<Alert> offered = Optional.empty();

  public DeletionAlerts(Alerter alerter, SentAlerts sent, LongSupplier nanos) {
    this.alerter = alerter;
    this.sent = sent;
    this.nanos = nanos;
  }

  /**
   * Whether an alert is pending, so that this node needs to know which alerts the other nodes send.
   */
  public boolean isPending() {
    return dueSince.isPresent() || offered.isPresent();
  }

  /**
   * Sends one alert for all deletions that no alert has covered.
   *
   * @param place 0 for the responsible node, and a distinct number for each other node
   * @param proven whether nodes learn what others have sent. If not, no node steps in for another.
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
   * Whether the alert covers the deletion. The time is compared too, because a cluster that was
   * bootstrapped again counts its revisions from 1.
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
