package sh.crit.e2d.testkit.sim.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import sh.crit.e2d.testkit.sim.World;

/** A leader's view of the progress of the others. */
final class LogReplication {
  private static final class Progress {
    private int match;
    private int next;
    private long seenAt;

    Progress(int next, long seenAt) {
      this.next = next;
      this.seenAt = seenAt;
    }
  }

  private final World world;
  private final MemberData data;
  private final Raft.Outside outside;
  private final SortedMap<Long, Progress> others = new TreeMap<>();

  LogReplication(World world, MemberData data, Raft.Outside outside) {
    this.world = world;
    this.data = data;
    this.outside = outside;
  }

  void begin(RaftMembership membership) {
    others.clear();
    membership.listedMembers().forEach(s -> add(s.id()));
  }

  private void add(long id) {
    if (id != data.memberId) {
      others.put(id, new Progress(data.lastIndex() + 1, world.now()));
    }
  }

  /** Updates the members after an applied membership change. */
  void follow(RaftCommand change) {
    if (change instanceof RaftCommand.Add added) {
      add(added.learner().id());
    } else if (change instanceof RaftCommand.Remove removed) {
      others.remove(removed.id());
    }
  }

  boolean quorumSeen(RaftMembership membership, long withinNanos) {
    int reachable = 0;
    for (ListedMember listed : membership.listedMembers()) {
      Progress progress = others.get(listed.id());
      boolean own = listed.id() == data.memberId;
      boolean lately = progress != null && world.now() - progress.seenAt <= withinNanos;
      if (!listed.learner() && (own || lately)) {
        reachable++;
      }
    }
    return reachable >= membership.quorum();
  }

  void broadcast(RaftMembership membership) {
    for (ListedMember listed : membership.listedMembers()) {
      if (listed.id() != data.memberId) {
        sendTo(listed.id());
      }
    }
  }

  void sendTo(long id) {
    Progress progress = others.get(id);
    if (progress == null) {
      return;
    }
    int previous = progress.next - 1;
    List<RaftEntry> entries =
        previous == data.lastIndex()
            ? List.of()
            : new ArrayList<>(data.log.subList(previous, data.lastIndex()));
    outside.send(
        id,
        new RaftMessage.Append(
            data.term, data.base, previous, data.termAt(previous), entries, data.commit));
  }

  /** Handles an answer; returns whether there is more to send. */
  boolean reachable(long from, RaftMessage.AppendReply reply) {
    Progress progress = others.get(from);
    if (progress == null) {
      return false;
    }
    progress.seenAt = world.now();
    if (reply.matches()) {
      progress.match = Math.max(progress.match, reply.index());
      progress.next = progress.match + 1;
      return progress.next <= data.lastIndex();
    }
    int next = Math.max(progress.match + 1, Math.min(progress.next - 1, reply.index() + 1));
    boolean changed = next != progress.next;
    progress.next = next;
    return changed;
  }

  /** Returns the highest index of this term that a majority has. */
  int committable(RaftMembership membership) {
    for (int index = data.lastIndex(); index > data.commit; index--) {
      if (data.termAt(index) == data.term && holders(membership, index) >= membership.quorum()) {
        return index;
      }
    }
    return data.commit;
  }

  private int holders(RaftMembership membership, int index) {
    int holders = 0;
    for (ListedMember listed : membership.listedMembers()) {
      Progress progress = others.get(listed.id());
      boolean own = listed.id() == data.memberId;
      if (!listed.learner() && (own || (progress != null && progress.match >= index))) {
        holders++;
      }
    }
    return holders;
  }

  /** Whether a learner has nearly everything; etcd requires nine tenths. */
  boolean inSync(long id) {
    Progress progress = others.get(id);
    return progress != null && progress.match >= data.lastIndex() * 0.9;
  }
}
