package sh.crit.e2d.etcd.internal.data;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.etcd.internal.data.MembershipChange.Add;
import sh.crit.e2d.etcd.internal.data.MembershipChange.Promote;
import sh.crit.e2d.etcd.internal.data.MembershipChange.Publish;
import sh.crit.e2d.etcd.internal.data.MembershipChange.Readdress;
import sh.crit.e2d.etcd.internal.data.MembershipChange.Remove;
import sh.crit.e2d.etcd.internal.data.wal.LogEntry;
import sh.crit.e2d.etcd.internal.data.wal.MalformedMessageException;

/**
 * Replays membership changes of the log on the database's list of members. Changes that etcd
 * refuses to apply (a second addition, a removed ID) are ignored here too, so replaying changes
 * that the database already has does no harm.
 *
 * <p>etcd also refuses a learner too many, and a peer URL that is taken. Such an addition is
 * committed like any other, and the log does not show the refusal. The two methods that drop
 * members make up for that. They never drop one that has started, or a founder.
 */
final class MembershipReplay {
  /** Far more than a name and some addresses need; larger requests are not parsed. */
  private static final int LONGEST_PUBLICATION = 1 << 16;

  private final Map<Long, Member> members = new LinkedHashMap<>();
  private final Set<Long> removed;

  MembershipReplay(DatabaseMetadata database) {
    database.members().forEach(member -> members.put(member.id(), member));
    removed = new HashSet<>(database.removed());
  }

  /** Whether an entry may change the list; the reader of the log keeps only these. */
  static boolean concernedBy(LogEntry entry) {
    return entry.type() != LogEntry.NORMAL
        || (entry.data().length <= LONGEST_PUBLICATION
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
      members.remove(remove.id());
      removed.add(remove.id());
    } else if (change instanceof Promote promote) {
      members.computeIfPresent(
          promote.id(), (id, m) -> new Member(id, m.name(), m.peerUrls(), m.clientUrls(), false));
    } else if (change instanceof Readdress moved) {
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
    if (!known) {
      members.put(member.id(), member);
    }
  }

  /**
   * Drops the additions that have left no trace in the database. Call this after the last entry
   * that the database has applied.
   *
   * @param real the IDs of members that are known to exist
   */
  void dropUnknown(Set<Long> real) {
    members.values().removeIf(member -> isDoubtful(member, real));
  }

  /** Drops the additions at the peer URL of a real member, because etcd never lists two there. */
  void dropDoubles(Set<Long> real) {
    List<String> taken =
        members.values().stream()
            .filter(member -> !isDoubtful(member, real))
            .flatMap(member -> member.peerUrls().stream())
            .toList();
    members
        .values()
        .removeIf(m -> isDoubtful(m, real) && m.peerUrls().stream().anyMatch(taken::contains));
  }

  private static boolean isDoubtful(Member member, Set<Long> real) {
    return member.name().isEmpty() && !real.contains(member.id());
  }

  Optional<Member> find(long id) {
    return Optional.ofNullable(members.get(id));
  }

  /** Returns all members by ascending ID, so that the same data gives the same list. */
  List<Member> sorted() {
    List<Member> sorted = new ArrayList<>(members.values());
    sorted.sort(Comparator.comparing(Member::id, Long::compareUnsigned));
    return sorted;
  }
}
