package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * Downgrades the first member of a cluster to the previous minor version. Before that, etcd's
 * downgrade mode makes all members convert their data for that version. Once one member runs that
 * version, etcd keeps the cluster at it, as in any cluster of mixed versions. The downgrade mode is
 * then canceled, because no node can join while it is enabled.
 */
final class Downgrade {
  private static final Logger LOG = LoggerFactory.getLogger(Downgrade.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration ANSWER = Duration.ofSeconds(2);
  private static final long POLL_MILLIS = 500;

  /**
   * How long to wait for the conversion. etcd checks every four seconds whether its data has to be
   * converted.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final EtcdCluster client;
  private final NodeControl control;

  Downgrade(NodeControl control) {
    this.client = control.client();
    this.control = control;
  }

  /**
   * Wraps the change of this member's version in the steps that etcd requires before and after it.
   */
  RollingChange.Change around(CurrentCluster cluster, String version, RollingChange.Change change) {
    String minor = Lineage.line(version);
    return restart -> {
      try {
        convert(cluster, minor);
        return change.make(restart);
      } finally {
        end(cluster);
      }
    };
  }

  private void convert(CurrentCluster cluster, String minor) throws E2dException {
    boolean enabled = false;
    List<Member> missing = cluster.reading().members();
    long since = control.nanos();
    // Limit the time and not the number of polls: a member that does not answer delays a poll, and
    // the lock must not expire meanwhile.
    while (!control.isOver(since, TIMEOUT)) {
      if (enabled) {
        missing = missing.stream().filter(m -> !isConverted(m, minor)).toList();
        if (missing.isEmpty()) {
          return;
        }
      } else {
        enabled = enable(cluster, minor);
      }
      control.pause(POLL_MILLIS, "etcd keeps running here");
    }
    throw new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "order",
        minor,
        (enabled
                ? "the data of "
                    + CurrentCluster.labels(missing)
                    + " was not converted for etcd "
                    + minor
                : "etcd does not allow a downgrade to " + minor + " yet")
            + "; that needs all members to answer each other. Nothing was changed, try again"
            + " later");
  }

  /**
   * Enables the downgrade, and returns whether etcd accepted it. Right after an upgrade, etcd
   * refuses until the leader has seen that all members run the new version.
   */
  private boolean enable(CurrentCluster cluster, String minor) throws E2dException {
    try {
      client.downgrade(cluster.endpoints(), minor, DEADLINE);
      return true;
    } catch (E2dException e) {
      if (e.code() == ErrorCode.REFUSED_FOR_NOW) {
        return false;
      }
      throw e;
    }
  }

  private boolean isConverted(Member member, String minor) {
    return member.clientUrls().stream().anyMatch(url -> isConvertedAt(url, member.id(), minor));
  }

  private boolean isConvertedAt(String url, long id, String minor) {
    try {
      EtcdCluster.MemberStatus status = client.status(url, ANSWER);
      return status.memberId() == id && status.storage().equals(minor);
    } catch (E2dException e) {
      return false;
    }
  }

  /**
   * Cancels etcd's downgrade mode. This member is asked last, because it may run etcd 3.5, which
   * cancels the mode without sending a response. If the request fails, etcd cancels the mode
   * automatically once all members run the lower version.
   */
  private void end(CurrentCluster cluster) {
    List<String> endpoints = new ArrayList<>(cluster.endpoints());
    String own = control.config().clientUrl();
    endpoints.sort(Comparator.comparing(own::equals));
    try {
      client.downgrade(endpoints, "", DEADLINE);
    } catch (E2dException e) {
      LOG.warn("no node may be able to join until all are downgraded: {}", e.getMessage());
    }
  }
}
