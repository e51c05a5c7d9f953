package sh.crit.e2d.testkit.sim.etcd;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import sh.crit.e2d.internal.cluster.Member;

/** The current and removed members. Immutable. */
public final class RaftMembership {
  private final SortedMap<Long, ListedMember> listedMembers;
  private final SortedSet<Long> removed;
  private final int voters;

  private RaftMembership(SortedMap<Long, ListedMember> listedMembers, SortedSet<Long> removed) {
    this.listedMembers = Collections.unmodifiableSortedMap(listedMembers);
    this.removed = Collections.unmodifiableSortedSet(removed);
    this.voters = (int) listedMembers.values().stream().filter(s -> !s.learner()).count();
  }

  /** Creates a membership of initial members only. */
  public static RaftMembership of(List<ListedMember> initialMembers) {
    SortedMap<Long, ListedMember> listedMembers = new TreeMap<>();
    initialMembers.forEach(s -> listedMembers.put(s.id(), s));
    return new RaftMembership(listedMembers, new TreeSet<>());
  }

  /** Returns the membership after a change. */
  public RaftMembership apply(RaftCommand change) {
    if (change instanceof RaftCommand.Nothing || change instanceof RaftCommand.Put) {
      return this;
    }
    SortedMap<Long, ListedMember> next = new TreeMap<>(listedMembers);
    SortedSet<Long> gone = new TreeSet<>(removed);
    if (change instanceof RaftCommand.Add add) {
      next.put(add.learner().id(), add.learner());
    } else if (change instanceof RaftCommand.Promote promote) {
      next.computeIfPresent(promote.id(), (id, listed) -> listed.promoted());
    } else if (change instanceof RaftCommand.Readdress moved) {
      next.computeIfPresent(moved.id(), (id, listed) -> listed.at(moved.peerUrl()));
    } else if (change instanceof RaftCommand.Publish p) {
      next.computeIfPresent(p.id(), (id, listed) -> listed.published(p.name(), p.clientUrl()));
    } else if (change instanceof RaftCommand.Remove remove) {
      next.remove(remove.id());
      gone.add(remove.id());
    }
    return new RaftMembership(next, gone);
  }

  public Collection<ListedMember> listedMembers() {
    return listedMembers.values();
  }

  Set<Long> ids() {
    return listedMembers.keySet();
  }

  public Optional<ListedMember> listed(long id) {
    return Optional.ofNullable(listedMembers.get(id));
  }

  public boolean isVoter(long id) {
    ListedMember listed = listedMembers.get(id);
    return listed != null && !listed.learner();
  }

  public boolean wasRemoved(long id) {
    return removed.contains(id);
  }

  public int voters() {
    return voters;
  }

  public int quorum() {
    return voters / 2 + 1;
  }

  /** Whether these IDs have a majority of the votes. */
  boolean isQuorum(Collection<Long> ids) {
    int votes = 0;
    for (long id : ids) {
      if (isVoter(id)) {
        votes++;
      }
    }
    return votes >= quorum();
  }

  List<Member> members() {
    return listedMembers.values().stream().map(ListedMember::member).toList();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (ListedMember s : listedMembers.values()) {
      text.append(text.length() == 0 ? "" : " ")
          .append(Ids.brief(s.id()))
          .append(s.learner() ? "~" : "")
          .append(s.clientUrl().isEmpty() ? "?" : "");
    }
    return "[" + text + "]";
  }
}
