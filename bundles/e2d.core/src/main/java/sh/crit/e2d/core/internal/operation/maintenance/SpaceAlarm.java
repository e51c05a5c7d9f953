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
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * Disarms etcd's NOSPACE alarm when the database has free space again. If the alarm is raised again
 * nevertheless, this class provides a warning with the cause.
 */
final class SpaceAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceAlarm.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The pause between two attempts to make etcd recount the free pages of a full database. */
  private static final long COUNT_NANOS = Duration.ofMinutes(1).toNanos();

  /** If the alarm is raised again within this time, a member with a lower quota is the cause. */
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

  /**
   * Records that this member is out of space, so that a new alarm is not blamed on another member's
   * quota.
   */
  void noteNoSpace() {
    liftedNanos = Optional.empty();
  }

  /** Returns a warning if the alarm was raised again although the database has free space. */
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
      Auditing.done("disarm the alarm NOSPACE", "the database has free space again");
    } else if (countedNanos.filter(at -> now - at < COUNT_NANOS).isEmpty()) {
      // Disarm the alarm to make etcd recount its free pages. etcd counts the pages of deleted keys
      // only at its next write, and disarming is a write. If the database is still full, the next
      // write of a client raises the alarm again.
      countedNanos = Optional.of(now);
      parts.cluster().acceptWrites(cluster.endpoints(), DEADLINE);
    }
  }

  private boolean isLiftedLately(long now) {
    return liftedNanos.filter(at -> now - at < RETURNS_NANOS).isPresent();
  }

  /**
   * Returns a warning about the members with a lower quota. etcd before 3.6 does not report its
   * quota, so these members are identified by having raised the alarm.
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
