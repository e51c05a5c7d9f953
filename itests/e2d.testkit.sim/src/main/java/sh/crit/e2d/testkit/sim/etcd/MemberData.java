package sh.crit.e2d.testkit.sim.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/**
 * etcd's data on disk. Every change of log, term and vote is durable at once, because etcd syncs
 * them before it sends anything. The commit index is only written with the next of these, and is
 * lost when the process is killed before; the database follows a little later.
 */
public final class MemberData {
  final long clusterId;
  final long memberId;
  final String name;
  final List<RaftEntry> log = new ArrayList<>();

  /** The initial members; null for a joining member that has not heard from its leader yet. */
  RaftMembership base;

  long term;
  long vote;
  int commit;

  private int commitOnDisk;
  private RaftMembership written = RaftMembership.of(List.of());
  private RaftMembership beforeKept = RaftMembership.of(List.of());
  private int revision;
  int revisionJump;
  private boolean restored;
  private long version;

  MemberData(long clusterId, long memberId, String name, RaftMembership base) {
    this.clusterId = clusterId;
    this.memberId = memberId;
    this.name = name;
    this.base = base;
  }

  /** Creates a copy. */
  MemberData(MemberData other) {
    this(other.clusterId, other.memberId, other.name, other.base);
    log.addAll(other.log);
    term = other.term;
    vote = other.vote;
    commit = other.commitOnDisk;
    commitOnDisk = other.commitOnDisk;
    written = other.written;
    revision = other.revision;
    restored = other.restored;
    version = other.version;
  }

  public long clusterId() {
    return clusterId;
  }

  public long memberId() {
    return memberId;
  }

  public String name() {
    return name;
  }

  /**
   * Returns the initial members, unless this is a joining member that has not heard from its leader
   * yet.
   */
  public Optional<RaftMembership> initialMembers() {
    return Optional.ofNullable(base);
  }

  /** Returns the version of the values: 0 for what clients wrote, and another after damage. */
  public long version() {
    return version;
  }

  /** Changes values in the database, which neither Raft nor an inspection notices. */
  public void version(long other) {
    version = other;
  }

  /** Returns the revision of the database. */
  public int revision() {
    return revision + revisionJump;
  }

  /** Raises the revision as a real restore does. */
  public void jumpRevision() {
    revisionJump = 1_000_000_000;
  }

  /** Whether it was created from a backup. */
  public boolean restored() {
    return restored;
  }

  /** Creates data from a backup; etcd's tool also writes the members into the database. */
  void fillFromBackup() {
    restored = true;
    written = base;
    term = 1;
  }

  /** Whether this data has never been used to vote, receive or acknowledge anything. */
  public boolean tookNoPart() {
    return log.isEmpty() && term == 0;
  }

  /** Whether the log has this entry at this index. */
  public boolean holds(int index, RaftEntry entry) {
    return index <= log.size() && log.get(index - 1).isSame(entry);
  }

  int lastIndex() {
    return log.size();
  }

  long termAt(int index) {
    return index == 0 ? 0 : log.get(index - 1).term();
  }

  /** Returns the membership after all entries that it knows to be committed. */
  public RaftMembership membership() {
    if (base == null) {
      return RaftMembership.of(List.of());
    }
    RaftMembership all = base;
    for (RaftEntry entry : log.subList(0, commit)) {
      all = all.apply(entry.change());
    }
    return all;
  }

  /** Writes the commit index, together with an entry, a term or a vote. */
  void sync() {
    commitOnDisk = commit;
  }

  /** Resets the commit index to the one on disk after the process was killed. */
  void forgetUnwritten() {
    commit = commitOnDisk;
  }

  /**
   * Does what an appliance does before it lets etcd continue alone: marks the whole log as
   * committed, because nobody can tell which entries were acknowledged.
   */
  public void keepEnd() {
    beforeKept = membership();
    commit = Math.max(commit, keepable());
    sync();
  }

  /** Returns the commit index before the whole log was last marked as committed. */
  public RaftMembership beforeKept() {
    return beforeKept;
  }

  /**
   * Returns the last entry with which a member can continue alone: its own removal, and everything
   * after it, is excluded.
   */
  public int keepable() {
    int end = commit;
    while (end < lastIndex() && !log.get(end).change().equals(new RaftCommand.Remove(memberId))) {
      end++;
    }
    return end;
  }

  /**
   * Does what {@code --force-new-cluster} does: drops entries that are not known to be committed,
   * and removes all other members. It is not yet recorded that these removals are committed.
   */
  void forceNew() {
    List<RaftEntry> decided = new ArrayList<>(log.subList(0, commit));
    log.clear();
    log.addAll(decided);
    for (ListedMember listed : membership().listedMembers()) {
      if (listed.id() != memberId) {
        log.add(new RaftEntry(term, new RaftCommand.Remove(listed.id())));
      }
    }
    commit = lastIndex();
  }

  /** Raises the term, as a recovery does that may lose writes. */
  public void raiseTerm(long by) {
    term += by;
  }

  /** Returns a copy of the log. */
  public List<RaftEntry> entries() {
    return List.copyOf(log);
  }

  /** Returns the term of the last entry. */
  public long lastTerm() {
    return termAt(lastIndex());
  }

  /** Returns the index of the last entry. */
  public int length() {
    return lastIndex();
  }

  /** Writes the database. */
  void flush(RaftMembership applied) {
    written = applied;
    revision = commit;
  }

  /** Returns what an inspection of the files finds. */
  public DataDescriptor describe() {
    return new DataDescriptor(
        DataDescriptor.State.INTACT,
        clusterId,
        memberId,
        name,
        term,
        termAt(lastIndex()),
        lastIndex(),
        revision(),
        written.members(),
        "");
  }
}
