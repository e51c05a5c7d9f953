package sh.crit.e2d.testkit.sim.etcd;

/** Observes all events that matter for the invariants, when they happen. */
public interface EtcdListener {
  /** A member starts with an empty log. */
  void created(int node, MemberData data);

  /** A member has won an election. */
  void elected(int node, MemberData data);

  /** The leadership has moved between two nodes at the request of a node. */
  void handedOver(int by, int from, int to);

  /** A member applies a committed entry. */
  void applied(int node, MemberData data, int index, RaftEntry entry);

  /** A client's write was acknowledged. */
  void acknowledged(MemberData leader, int index);

  /** A member is about to continue alone, without the others of its cluster. */
  void recovering(int node, MemberData data);

  /** It has become the only member. */
  void recovered(MemberData data);

  /** Member data is about to be moved aside. */
  void movedAside(int node, MemberData data);
}
