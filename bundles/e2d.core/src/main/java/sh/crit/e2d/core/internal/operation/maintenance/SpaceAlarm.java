package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * Disarms etcd's alarm NOSPACE when there is space again, and explains why the alarm returns if it
 * does.
 */
final class SpaceAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceAlarm.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The pause between two attempts to make etcd recount the free pages of a full database. */
  private static final long COUNT_NANOS = Duration.ofMinutes(1).toNanos();

  /** An alarm that returns within this time was raised by a member with another quota. */
  private static final long RETURNS_NANOS = Duration.ofMinutes(5).toNanos();

  private static final Pattern FULL = Pattern.compile("memberID:(\\d+) +alarm:NOSPACE");

  private final EngineParts parts;
  private Optional<Long> countedNanos = Optional.empty();
  private volatile Optional<Long> liftedNanos = Optional.empty();
  private volatile String lowerQuota = "";

  SpaceAlarm(EngineParts parts) {
    this.parts = parts;
  }

  /** Forgets the earlier attempts. To be called when the database was replaced. */
  void reset() {
    countedNanos = Optional.empty();
    liftedNanos = Optional.empty();
  }

  /** Records that this member has no space, which is enough to explain an alarm that returns. */
  void noteNoSpace() {
    liftedNanos = Optional.empty();
  }

  /** Why the alarm returns although there is space, if it does. */
  Optional<String> warning() {
    return Optional.of(lowerQuota)
        .filter(line -> !line.isEmpty() && isLiftedLately(parts.scheduler().nanos()));
  }

  void acceptWrites(CurrentCluster cluster, Map<Member, MemberStatus> healthy, MemberStatus own)
      throws E2dException {
    long now = parts.scheduler().nanos();
    if (!healthy.isEmpty()
        && healthy.values().stream().allMatch(status -> NodeControl.file(status).hasSpace())) {
      lowerQuota = isLiftedLately(now) ? lowerQuota(cluster, own) : "";
      parts.cluster().acceptWrites(cluster.endpoints(), DEADLINE);
      liftedNanos = Optional.of(now);
      LOG.info("the database has free space again, so etcd accepts writes");
    } else if (countedNanos.filter(at -> now - at < COUNT_NANOS).isEmpty()) {
      // etcd counts the pages of deleted keys only at its next write, and disarming the alarm is
      // such a write. The next write of a client brings the alarm back.
      countedNanos = Optional.of(now);
      parts.cluster().acceptWrites(cluster.endpoints(), DEADLINE);
    }
  }

  private boolean isLiftedLately(long now) {
    return liftedNanos.filter(at -> now - at < RETURNS_NANOS).isPresent();
  }

  /**
   * Returns a warning about the members with a lower quota. Before version 3.6 a member does not
   * report its quota, but it does report which member raised the alarm.
   */
  private String lowerQuota(CurrentCluster cluster, MemberStatus own) {
    String members =
        own.problems().stream()
            .flatMap(problem -> FULL.matcher(problem).results())
            .map(alarm -> Long.parseUnsignedLong(alarm.group(1)))
            .distinct()
            .filter(id -> id != own.memberId())
            .flatMap(id -> cluster.reading().member(id).stream())
            .map(Member::name)
            .collect(Collectors.joining(", "));
    if (members.isEmpty()) {
      return "";
    }
    return "etcd's alarm NOSPACE returns although the database has free space: "
        + members
        + " has a lower quota-backend-bytes in etcd.flags than"
        + " this node; set the same value on all nodes";
  }
}
