package sh.crit.e2d.etcd.data.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.etcd.data.internal.MembershipChange.Add;
import sh.crit.e2d.etcd.data.internal.MembershipChange.Promote;
import sh.crit.e2d.etcd.data.internal.MembershipChange.Publish;
import sh.crit.e2d.etcd.data.internal.MembershipChange.Readdress;
import sh.crit.e2d.etcd.data.internal.MembershipChange.Remove;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Replays the membership changes of the Raft log. A change that etcd refuses is committed like any
 * other, and the log does not show the refusal. So this class repeats the checks of etcd's {@code
 * ValidateConfigurationChange}, against the members at that point in the log.
 */
final class MembershipReplay {
  /**
   * The maximum size of a request that publishes a member's name and addresses, with a wide margin;
   * larger requests are not parsed.
   */
  private static final int MAX_PUBLICATION = 1 << 16;

  private final Map<Long, Member> members = new LinkedHashMap<>();
  private final Set<Long> removed = new HashSet<>();
  private final Set<Long> accepted;
  private final Set<Long> gone;

  /**
   * Begins with the members as they were before the first entry that will be applied.
   *
   * @param accepted the IDs of members whose addition is known to have succeeded. They are added
   *     even if the checks fail, because newer versions of etcd can be configured to accept more
   *     than one learner
   * @param gone the IDs that the database lists as removed. If the log adds such a member, it is
   *     considered when later changes are checked, but is left out of the results
   */
  MembershipReplay(List<Member> before, Set<Long> accepted, Set<Long> gone) {
    before.forEach(member -> members.put(member.id(), member));
    this.accepted = accepted;
    this.gone = new HashSet<>(gone);
    this.gone.removeAll(members.keySet());
  }

  /** Whether an entry may change the member list. Used as a filter when the log is read. */
  static boolean concernedBy(LogEntry entry) {
    return entry.type() != LogEntry.NORMAL
        || (entry.data().length <= MAX_PUBLICATION
            && PublicationDecoder.decode(entry.data()).isPresent());
  }

  /** Applies one committed entry. */
  void apply(LogEntry entry) throws MalformedMessageException {
    switch (entry.type()) {
      case LogEntry.CONF_CHANGE -> ConfChangeDecoder.decode(entry.data()).forEach(this::apply);
      case LogEntry.CONF_CHANGE_V2 -> ConfChangeDecoder.decodeV2(entry.data()).forEach(this::apply);
      default -> PublicationDecoder.decode(entry.data()).ifPresent(this::apply);
    }
  }

  void apply(MembershipChange change) {
    if (change instanceof Add add) {
      add(add.member());
    } else if (change instanceof Remove remove) {
      if (members.remove(remove.id()) != null) {
        removed.add(remove.id());
      }
    } else if (change instanceof Promote promote) {
      members.computeIfPresent(
          promote.id(), (id, m) -> new Member(id, m.name(), m.peerUrls(), m.clientUrls(), false));
    } else if (change instanceof Readdress moved && !isTaken(moved.peerUrls(), moved.id())) {
      members.computeIfPresent(
          moved.id(),
          (id, m) -> new Member(id, m.name(), moved.peerUrls(), m.clientUrls(), m.learner()));
    } else if (change instanceof Publish published) {
      members.computeIfPresent(
          published.id(),
          (id, m) ->
              new Member(id, published.name(), m.peerUrls(), published.clientUrls(), m.learner()));
    }
  }

  private void add(Member member) {
    boolean known = members.containsKey(member.id()) || removed.contains(member.id());
    boolean refused =
        isTaken(member.peerUrls(), member.id())
            || (member.learner() && members.values().stream().anyMatch(Member::learner));
    if (!known && (!refused || accepted.contains(member.id()))) {
      members.put(member.id(), member);
    }
  }

  private boolean isTaken(List<String> peerUrls, long askingId) {
    return members.values().stream()
        .filter(other -> other.id() != askingId)
        .anyMatch(other -> other.peerUrls().stream().anyMatch(peerUrls::contains));
  }

  /**
   * Marks a member as a learner. This is needed because a Raft snapshot wrongly lists a learner as
   * a voter once its address has changed.
   */
  void markAsLearner(long id) {
    members.computeIfPresent(
        id, (same, m) -> new Member(id, m.name(), m.peerUrls(), m.clientUrls(), true));
  }

  Optional<Member> find(long id) {
    return Optional.ofNullable(members.get(id)).filter(member -> !gone.contains(id));
  }

  /** Returns all members by ascending ID, so that the same data gives the same list. */
  List<Member> sorted() {
    List<Member> sorted = new ArrayList<>(members.values());
    sorted.removeIf(member -> gone.contains(member.id()));
    sorted.sort(Comparator.comparing(Member::id, Long::compareUnsigned));
    return sorted;
  }
}
