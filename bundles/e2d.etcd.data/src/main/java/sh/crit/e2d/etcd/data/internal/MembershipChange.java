package sh.crit.e2d.etcd.data.internal;

import java.util.List;
import sh.crit.e2d.internal.cluster.Member;

/** A change that a Raft log entry makes to the list of members. */
sealed interface MembershipChange {
  /** A voter or learner is added. */
  record Add(Member member) implements MembershipChange {}

  /** A learner is promoted to voter. */
  record Promote(long id) implements MembershipChange {}

  /** A member is removed permanently. */
  record Remove(long id) implements MembershipChange {}

  /** A member's peer URLs change. */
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
