package sh.crit.e2d.internal.etcd.process;

import java.util.List;
import sh.crit.e2d.internal.cluster.Ballot;

/**
 * How to start the local etcd.
 *
 * @param name the member name
 * @param mode the kind of start
 * @param initialCluster the members of the initial cluster (name and peer URL), this one included;
 *     ignored by etcd if it has data
 * @param token the initial cluster token; ignored by etcd if it has data
 * @param readOnly whether only this e2d process may write. etcd then listens on a port that nobody
 *     else can use, and e2d forwards the clients' reads to it
 * @param clusterVersion for a join, the lowest etcd version among the members; empty if it is
 *     unknown
 */
public record EtcdLaunch(
    String name,
    Mode mode,
    List<Ballot.InitialMember> initialCluster,
    String token,
    boolean readOnly,
    String clusterVersion) {
  /** The kinds of start. */
  public enum Mode {
    /** Begin a new cluster; the data directory must be absent. */
    BOOTSTRAP,
    /** Join a running cluster that already lists this member; the data directory must be absent. */
    JOIN,
    /** Continue with the existing data. */
    RESTART,
    /** Continue with the existing data as the only member; all others are removed. */
    RECOVER;

    /** Whether this mode needs an existing data directory. */
    public boolean continues() {
      return this == RESTART || this == RECOVER;
    }
  }

  public EtcdLaunch {
    initialCluster = List.copyOf(initialCluster);
  }
}
