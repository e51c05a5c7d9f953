package sh.crit.e2d.ownership.node;

/** Where a node's data was when its cluster last owned the store. A clone's data is elsewhere. */
public sealed interface HomeMachine {
  HomeMachine UNKNOWN = new Unknown();

  /** The data counts as belonging to the machine on which it is found next. */
  record Unknown() implements HomeMachine {}

  /** The node has joined a cluster that may be a clone, and the store has not confirmed it yet. */
  record Joined() implements HomeMachine {}

  /** A machine, identified by its address and its fingerprint. */
  record At(String machine) implements HomeMachine {}

  static At of(String address, String fingerprint) {
    return new At(address + " " + fingerprint);
  }
}
