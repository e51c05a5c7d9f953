package sh.crit.e2d.testkit.sim.etcd;

/** The effect of a log entry. */
public sealed interface RaftCommand {
  /** Whether it changes the membership. */
  default boolean membership() {
    return false;
  }

  /** The first entry of a new leader. */
  record Nothing() implements RaftCommand {}

  /** A client's write. */
  record Put(long write) implements RaftCommand {}

  /** A member publishes its name and address; the nonce distinguishes its starts. */
  record Publish(long id, String name, String clientUrl, long nonce) implements RaftCommand {}

  /** A learner is added. */
  record Add(ListedMember learner) implements RaftCommand {
    @Override
    public boolean membership() {
      return true;
    }
  }

  /** A member gets another peer URL. */
  record Readdress(long id, String peerUrl) implements RaftCommand {
    @Override
    public boolean membership() {
      return true;
    }
  }

  /** A learner is promoted. */
  record Promote(long id) implements RaftCommand {
    @Override
    public boolean membership() {
      return true;
    }
  }

  /** A member is removed for good. */
  record Remove(long id) implements RaftCommand {
    @Override
    public boolean membership() {
      return true;
    }
  }
}
