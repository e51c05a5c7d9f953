package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.testkit.sim.etcd.MemberData;
import sh.crit.e2d.testkit.sim.etcd.RaftEntry;
import sh.crit.e2d.testkit.sim.etcd.RaftMembership;

/** The full history of one cluster, as an omniscient observer sees it. */
final class ClusterHistory {
  private final long id;
  private final List<RaftEntry> committed = new ArrayList<>();
  private final List<Integer> acknowledged = new ArrayList<>();
  private final Set<Long> begun = new HashSet<>();
  private RaftMembership membership = RaftMembership.of(List.of());
  private boolean led;
  private boolean lost;
  private boolean recovering;
  private boolean dropped;

  ClusterHistory(long id) {
    this.id = id;
  }

  long id() {
    return id;
  }

  void begin(RaftMembership initialMembers) {
    if (committed.isEmpty()) {
      membership = initialMembers;
    }
  }

  /** Records that a member starts without data; returns whether it is the first time. */
  boolean beginMember(long memberId) {
    return begun.add(memberId);
  }

  /** Records that nothing is left of the cluster, so that a new start contradicts nobody. */
  void forgetMembers() {
    begun.clear();
  }

  /** Records a leader; returns whether it is the first. */
  boolean lead() {
    boolean first = !led;
    led = true;
    recovering = false;
    return first;
  }

  boolean led() {
    return led;
  }

  /** Records the loss of a majority of the data. */
  void lose() {
    lost = true;
  }

  boolean lost() {
    return lost;
  }

  /** Starts again from a survivor's data; everything else is lost. */
  void recover(MemberData survivor) {
    dropped |= acknowledged.removeIf(i -> !survivor.holds(i, committed.get(i - 1)));
    committed.clear();
    membership = survivor.initialMembers().orElse(membership);
    for (RaftEntry entry : survivor.entries()) {
      committed.add(entry);
      membership = membership.apply(entry.change());
    }
    lost = false;
    recovering = true;
  }

  /** Records that another cluster goes on with a backup of this one. */
  void restoreUpTo(long index) {
    dropped |= acknowledged.stream().anyMatch(i -> i > index);
  }

  /** Whether a recovery or a restore went on without an acknowledged write. */
  boolean hasDroppedWrites() {
    return dropped;
  }

  boolean awaitsLeaderAfterRecovery() {
    return recovering;
  }

  /** Adds committed entries; returns whether nobody had applied them before. */
  boolean commit(int index, RaftEntry entry) {
    if (index != committed.size() + 1) {
      return false;
    }
    committed.add(entry);
    membership = membership.apply(entry.change());
    return true;
  }

  boolean agrees(int index, RaftEntry entry) {
    return index <= committed.size() && committed.get(index - 1).isSame(entry);
  }

  void acknowledge(int index) {
    acknowledged.add(index);
  }

  /** Whether a log has every acknowledged write. */
  boolean acknowledgedIn(MemberData data) {
    return acknowledged.stream().allMatch(i -> data.holds(i, committed.get(i - 1)));
  }

  /** Returns how many of these writes a log has up to an index. */
  int acknowledgedIn(MemberData data, int last) {
    return (int)
        acknowledged.stream().filter(i -> i <= last && data.holds(i, committed.get(i - 1))).count();
  }

  int acknowledged() {
    return acknowledged.size();
  }

  RaftMembership membership() {
    return membership;
  }
}
