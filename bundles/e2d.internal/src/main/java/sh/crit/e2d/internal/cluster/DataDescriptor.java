package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * Describes a node's etcd data directory.
 *
 * @param state the condition of the directory, which determines the fields that are valid
 * @param clusterId valid if {@link State#INTACT}
 * @param memberId valid if {@link State#INTACT}
 * @param memberName the name of the member, empty if not known
 * @param term the last raft term found in the database or the log
 * @param lastTerm the term of the last log entry; 0 if etcd is running and does not report it. The
 *     newer of two logs has the higher last term, or the higher index in the same term
 * @param index the last raft index found in the log
 * @param revision the last revision applied to the database; the log may hold later writes
 * @param members the membership as last applied, empty if it could not be read
 * @param detail for CORRUPT and UNKNOWN: the problem in one line; otherwise empty
 */
public record DataDescriptor(
    State state,
    long clusterId,
    long memberId,
    String memberName,
    long term,
    long lastTerm,
    long index,
    long revision,
    List<Member> members,
    String detail) {

  /** What is known about the directory. */
  public enum State {
    /** There is no member data. */
    ABSENT,
    /** Log and database can be read. */
    INTACT,
    /** There is member data that cannot be used. */
    CORRUPT,
    /** The directory could not be read, so nothing is known. */
    UNKNOWN
  }

  public DataDescriptor {
    members = List.copyOf(members);
  }

  /** No member data. */
  public static DataDescriptor absent() {
    return new DataDescriptor(State.ABSENT, 0, 0, "", 0, 0, 0, 0, List.of(), "");
  }

  /** Member data that cannot be used, with the reason. */
  public static DataDescriptor corrupt(String detail) {
    return new DataDescriptor(State.CORRUPT, 0, 0, "", 0, 0, 0, 0, List.of(), detail);
  }

  /** An unreadable directory, with the reason. */
  public static DataDescriptor unknown(String detail) {
    return new DataDescriptor(State.UNKNOWN, 0, 0, "", 0, 0, 0, 0, List.of(), detail);
  }

  public boolean isAbsent() {
    return state == State.ABSENT;
  }

  public boolean isIntact() {
    return state == State.INTACT;
  }

  /** Whether the directory holds intact data of a member of the given cluster. */
  public boolean isOf(long cluster) {
    return isIntact() && clusterId == cluster;
  }

  /** Whether the directory holds intact data of the given member of the given cluster. */
  public boolean isOf(long cluster, long member) {
    return isOf(cluster) && memberId == member;
  }
}
