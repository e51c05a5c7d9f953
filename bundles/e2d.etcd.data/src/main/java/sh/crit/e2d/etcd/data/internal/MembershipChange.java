package sh.crit.e2d.etcd.data.internal;

import java.util.List;
import sh.crit.e2d.internal.cluster.Member;

/** What an entry of the log changes in the list of members. */
sealed interface MembershipChange {
  /** A voter or learner is added. */
  record Add(Member member) implements MembershipChange {}

  /** A learner is promoted to voter. */
  record Promote(long id) implements MembershipChange {}

  /** A member is removed permanently. */
  record Remove(long id) implements MembershipChange {}

  /** A member gets other peer URLs. */
  record Readdress(long id, List<String> peerUrls) implements MembershipChange {
    public Readdress {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  /** A started member publishes its name and client URLs. */
  record Publish(long id, String name, List<String> clientUrls) implements MembershipChange {
    public Publish {
      clientUrls = List.copyOf(clientUrls);
    }
  }
}
