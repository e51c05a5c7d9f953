package sh.crit.e2d.brain;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.RecoveryBallot;

/**
 * The next action of a node. Every step can be repeated safely. A step that changes a cluster holds
 * the cluster state that it is based on, so that this state can be checked again right before the
 * change.
 */
public sealed interface Step {
  /** Describes the step in one line, for the log, {@code e2d plan} and {@code e2d explain}. */
  String describe();

  /** A step that changes the membership of a running cluster. */
  sealed interface MembershipChange extends Step {
    /** The membership, as read with a quorum, that this change is based on. */
    ClusterReading basis();
  }

  /**
   * Vote for a ballot (a bootstrap proposal). If it restores a backup and has no restore parameters
   * yet, set them. Then save the vote, and only then announce it.
   */
  record Vote(Ballot ballot) implements Step {
    @Override
    public String describe() {
      return "vote to bootstrap cluster "
          + ballot.name()
          + " of "
          + names(ballot)
          + (ballot.restores() ? " with backup " + ballot.backup() : "");
    }
  }

  /** Save that this node is committed to the ballot, then start etcd as an initial member. */
  record Bootstrap(Ballot ballot) implements Step {
    @Override
    public String describe() {
      return "bootstrap cluster "
          + ballot.name()
          + " of "
          + names(ballot)
          + (ballot.restores() ? " with backup " + ballot.backup() : "");
    }
  }

  /**
   * Fetch the ballot's backup, and prepare a database from it next to the data directory. This
   * commits the node to nothing and replaces no data.
   */
  record Prepare(Ballot ballot) implements Step {
    @Override
    public String describe() {
      return "fetch and verify backup " + ballot.backup() + " for cluster " + ballot.name();
    }
  }

  /**
   * Verify a backup before any data is moved aside to restore it. The backup catalog's "verified"
   * flag may be outdated, and data that was moved aside cannot be compared with backups any more.
   */
  record Prove(BackupState.Offer backup) implements Step {
    @Override
    public String describe() {
      return "verify backup " + backup.id() + " before any data is moved aside for it";
    }
  }

  /**
   * Delete e2d's volatile keys, such as its locks, from the restored cluster, and record which
   * backup it was restored from. Repeating this changes nothing.
   */
  record MarkRestored(ClusterReading basis, Ballot ballot) implements Step {
    @Override
    public String describe() {
      return "check that e2d's own keys name backup "
          + ballot.backup()
          + " as the cluster's origin";
    }
  }

  /** Revert this node's commitment to the ballot, because etcd stopped before it wrote anything. */
  record Uncommit(Ballot ballot) implements Step {
    @Override
    public String describe() {
      return "revert the commitment to " + ballot.name() + ": etcd never wrote any data";
    }
  }

  /** Start etcd with the existing data. */
  record StartExisting() implements Step {
    @Override
    public String describe() {
      return "start etcd with its existing data";
    }
  }

  /**
   * Stop a serving etcd and start it again with its data. The decision rules never choose this
   * step, but the restart and upgrade commands use it.
   *
   * @param previous the binary to roll back to if etcd fails to start after an upgrade or a
   *     configuration change; empty if nothing has changed
   * @param clientUrl this node's client URL, used to check when etcd serves
   * @param atOnce whether etcd is killed instead of being given time to send its clients elsewhere
   * @param defragment whether the database is defragmented while etcd is stopped
   */
  record RestartEtcd(String previous, String clientUrl, boolean atOnce, boolean defragment)
      implements Step {

    @Override
    public String describe() {
      if (defragment) {
        return "stop etcd, defragment its database and start it again";
      }
      return previous.isEmpty()
          ? "stop etcd and start it again"
          : "restart etcd with its new configuration";
    }
  }

  /** Add this node to the cluster as a learner. */
  record AddLearner(ClusterReading basis, String peerUrl) implements MembershipChange {
    @Override
    public String describe() {
      return "add this node as learner to cluster " + HexId.format(basis.clusterId());
    }
  }

  /** Update the peer URL of this node's member to the node's current address. */
  record UpdateAddress(ClusterReading basis, long memberId, String peerUrl)
      implements MembershipChange {
    @Override
    public String describe() {
      return "update cluster "
          + HexId.format(basis.clusterId())
          + ": member "
          + HexId.format(memberId)
          + " is now at "
          + peerUrl
          + "";
    }
  }

  /** Start etcd without data, as the member that the cluster already lists. */
  record Join(ClusterReading basis, long memberId, List<Ballot.InitialMember> initialCluster)
      implements Step {
    public Join {
      initialCluster = List.copyOf(initialCluster);
    }

    @Override
    public String describe() {
      return "start etcd as new member " + HexId.format(memberId);
    }
  }

  /** Promote this node's learner to a voter. */
  record Promote(ClusterReading basis, long memberId) implements MembershipChange {
    @Override
    public String describe() {
      return "promote this node (" + HexId.format(memberId) + ") to voter";
    }
  }

  /** Remove the member that is listed at this node's address and can never come back. */
  record RemoveStale(ClusterReading basis, Member member) implements MembershipChange {
    @Override
    public String describe() {
      return "remove stale member "
          + HexId.format(member.id())
          + (member.started() ? " (" + member.name() + ")" : " (never started)");
    }
  }

  /**
   * Remove another member from the cluster: a dead one, a learner that does not catch up, or a
   * surplus one. Only the leader's node does this.
   *
   * @param dead whether the reason is that the member does not answer; if so, an answer cancels the
   *     removal
   */
  record RemoveMember(ClusterReading basis, Member member, boolean dead)
      implements MembershipChange {
    @Override
    public String describe() {
      return "remove member "
          + HexId.format(member.id())
          + (member.name().isEmpty() ? "" : " (" + member.name() + ")")
          + (dead ? ", which is gone" : "");
    }
  }

  /**
   * Remove an unreachable member whose machine is gone. No backup is taken first, because the
   * platform may terminate the next machine soon.
   */
  record RemoveGone(ClusterReading basis, Member member) implements MembershipChange {
    public RemoveMember removal() {
      return new RemoveMember(basis, member, true);
    }

    @Override
    public String describe() {
      return removal().describe();
    }
  }

  /** Stop etcd, and upload the member's writes that the backup store does not have yet. */
  record StoreRemains() implements Step {
    @Override
    public String describe() {
      return "stop etcd and save its last writes to the backup store";
    }
  }

  /**
   * Try to back up this node's cluster, and stop etcd, because the cluster has started although
   * another cluster had replaced it.
   */
  record StopReplaced() implements Step {
    @Override
    public String describe() {
      return "back up the replaced cluster and stop etcd";
    }
  }

  /**
   * Stop waiting for the cluster that has removed this node, so that the cluster can be restored.
   */
  record GiveUpCluster(long clusterId) implements Step {
    @Override
    public String describe() {
      return "abandon cluster " + HexId.format(clusterId);
    }
  }

  /**
   * Stop an etcd that has no quorum and cannot get one, so that all of its log can be read.
   *
   * @param clientUrl this node's client URL; a successful quorum read there cancels the step
   */
  record Halt(String clientUrl) implements Step {
    @Override
    public String describe() {
      return "stop etcd, which has no quorum";
    }
  }

  /** Start etcd with the existing data, as the only member of its cluster. */
  record Recover(RecoveryBallot ballot) implements Step {
    @Override
    public String describe() {
      return "recover cluster "
          + HexId.format(ballot.clusterId())
          + " from this node's data, up to entry "
          + ballot.lastIndex()
          + " of term "
          + ballot.lastTerm();
    }
  }

  /**
   * Recover the cluster from this node's data alone, because the operator has declared the other
   * members lost. An etcd that runs without a quorum is stopped first. Its log may then turn out to
   * be longer than this step records, but never shorter.
   *
   * @param lastTerm the Raft term of the last log entry; 0 if it is unknown because etcd is running
   * @param peerUrl this node's peer URL, which distinguishes earlier runs of this node from other
   *     nodes
   */
  record GoOnAlone(long clusterId, long lastTerm, long lastIndex, String peerUrl) implements Step {
    @Override
    public String describe() {
      return "continue alone with the data of cluster " + HexId.format(clusterId);
    }
  }

  /** Remove this node's own member from the cluster. */
  record Leave(ClusterReading basis, Member member) implements MembershipChange {
    @Override
    public String describe() {
      return "leave cluster " + HexId.format(basis.clusterId());
    }
  }

  /** Move leadership to another voter. */
  record MoveLeader(ClusterReading basis, Member to) implements MembershipChange {
    @Override
    public String describe() {
      return "move leadership to " + (to.name().isEmpty() ? HexId.format(to.id()) : to.name());
    }
  }

  /**
   * Transfer the leadership to this node's member, from a leader that is unhealthy or whose e2d is
   * down.
   *
   * @param term the term in which the problem was found
   * @param clientUrl this node's client URL
   */
  record TakeLeadership(Member from, long term, String clientUrl) implements Step {
    @Override
    public String describe() {
      return "take over leadership from " + from.name();
    }
  }

  /**
   * Transfer the leadership away from this node's member, which applies no entries or is far
   * behind.
   *
   * @param successors the healthy voters; the first one that serves a read becomes the leader
   * @param suspension how long the etcd process may be suspended to force an election, if it cannot
   *     be asked to transfer the leadership; zero if the other voters have no quorum without it
   * @param clientUrl this node's client URL
   */
  record GiveUpLeadership(
      long memberId, List<Member> successors, Duration suspension, String clientUrl)
      implements Step {
    public GiveUpLeadership {
      successors = List.copyOf(successors);
    }

    @Override
    public String describe() {
      return "step down as leader";
    }
  }

  /**
   * Abort a hung etcd, and keep its stack dump. The usual rules start it again.
   *
   * @param clientUrl this node's client URL; an answer there cancels the step
   */
  record AbortEtcd(long pid, String clientUrl) implements Step {
    @Override
    public String describe() {
      return "save a stack dump of the hung etcd and restart it";
    }
  }

  /** Remove a voter that serves no clients, so that a spare node can take its place. */
  record RemoveUseless(ClusterReading basis, Member member) implements MembershipChange {
    /** Returns this step as a plain removal, which proceeds even if the member answers. */
    public RemoveMember removal() {
      return new RemoveMember(basis, member, false);
    }

    @Override
    public String describe() {
      return removal().describe() + " so that a spare can replace it";
    }
  }

  /**
   * Move the member data aside, without deleting it.
   *
   * @param reason the reason, in one word
   * @param removedBy the ID of the cluster that continues without this node; 0 for none. If it is
   *     set, the node must never automatically bootstrap a second cluster
   */
  record MoveAside(String reason, long removedBy) implements Step {
    /** The cluster has removed the member. */
    public static final String REMOVED = "removed";

    /** The node has left on the operator's command. */
    public static final String LEFT = "left";

    /** All nodes have agreed to restore a backup that is newer than their data. */
    public static final String BEHIND_BACKUP = "behind-backup";

    /** Whether a cluster still exists without this node. */
    public boolean clusterGoesOn() {
      return removedBy != 0;
    }

    @Override
    public String describe() {
      return "move the data directory aside (" + reason + ")";
    }
  }

  /**
   * Accept a request to restore a backup in place: save the request, then stop etcd until the
   * requesting node decides whether to proceed.
   */
  record StandBy(InPlaceRestoreRecord inPlaceRestore) implements Step {
    @Override
    public String describe() {
      return "stop etcd for the restore of backup " + inPlaceRestore.backup();
    }
  }

  /**
   * Decide to proceed with an in-place restore, or follow another node's decision to do so: save
   * the decision, stop etcd if it runs, and move the data aside.
   */
  record MoveDataAsideForRestore(InPlaceRestoreRecord inPlaceRestore) implements Step {
    @Override
    public String describe() {
      return "move the data aside for the restore of backup " + inPlaceRestore.backup();
    }
  }

  /** Cancel an in-place restore that has not been decided. The node keeps using its data. */
  record Withdraw(InPlaceRestoreRecord inPlaceRestore) implements Step {
    @Override
    public String describe() {
      return "cancel the restore of backup " + inPlaceRestore.backup();
    }
  }

  private static String names(Ballot ballot) {
    return ballot.founders().stream()
        .map(Ballot.InitialMember::name)
        .collect(Collectors.joining(", ", "[", "]"));
  }
}
