package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * Checks that this node's etcd version may join a cluster, by the same rules as for a version
 * change on existing data. etcd itself would let any later minor version join the cluster.
 */
public final class JoiningVersion {
  private static final Logger LOG = LoggerFactory.getLogger(JoiningVersion.class);
  private static final Duration ANSWER = Duration.ofSeconds(3);

  private JoiningVersion() {}

  /** Returns the etcd version with which this node would join a cluster of a given version. */
  public interface Offer {
    String versionToJoin(String clusterVersion) throws E2dException;
  }

  /**
   * Compares this node's etcd version with those of the members that answer.
   *
   * @return the oldest version among the members; empty if none answers
   * @throws E2dException REFUSED_FOR_NOW, with the reason, if this node must not join
   */
  public static String require(EtcdCluster client, Offer program, List<Member> members)
      throws E2dException {
    List<MemberStatus> answers = answers(client, members);
    List<String> versions = answers.stream().map(MemberStatus::version).toList();
    String oldest =
        versions.stream().reduce((a, b) -> Lineage.isLaterLine(a, b) ? b : a).orElse("");
    String version = program.versionToJoin(oldest);
    for (MemberStatus status : answers) {
      if (!status.downgrade().isEmpty()) {
        throw refused(
            version,
            "the cluster is being downgraded to "
                + status.downgrade()
                + ", and no node can join until all members run that; if nobody is doing it:"
                + " etcdctl downgrade cancel");
      }
    }
    Optional<String> objection =
        versions.isEmpty() ? Optional.empty() : Lineage.objection(version, versions);
    if (objection.isPresent()) {
      throw refused(version, objection.get());
    }
    return oldest;
  }

  private static List<MemberStatus> answers(EtcdCluster client, List<Member> members) {
    List<MemberStatus> answers = new ArrayList<>();
    for (Member member : members) {
      for (String url : member.clientUrls()) {
        try {
          answers.add(client.status(url, ANSWER));
        } catch (E2dException e) {
          LOG.debug("the version of {} is unknown: {}", member.name(), e.getMessage());
        }
      }
    }
    return answers;
  }

  private static E2dException refused(String version, String why) {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "core.join",
        version,
        "this node has etcd " + version + ", which cannot join now: " + why);
  }
}
