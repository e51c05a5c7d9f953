package sh.crit.e2d.brain;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Everything that a decision is based on.
 *
 * @param self the name and addresses of this node
 * @param etcd the local etcd and its data
 * @param state this node's saved state, including the operator's commands
 * @param peers what is known about the other nodes
 * @param cluster the cluster's state, from a quorum read on any member
 * @param backup what the backup store holds
 * @param lastStep the outcome of the last step, if there was one
 * @param wallMillis the wall-clock time, in milliseconds since 1970. It may be wrong, so no
 *     decision depends on it. In a restore, the initial members agree on one such time to determine
 *     which of the backup's leases have expired
 */
public record Observation(
    LocalNode self,
    LocalEtcd etcd,
    NodeState state,
    Peers peers,
    Fact<ClusterReading> cluster,
    Fact<BackupState> backup,
    Optional<StepReport> lastStep,
    long wallMillis) {

  /** Whether this node or any peer has health measurements. */
  public boolean hasMeasurements() {
    for (PeerSighting peer : peers.sightings()) {
      if (!peer.info().vitals().orElse(Measurements.NONE).equals(Measurements.NONE)) {
        return true;
      }
    }
    return !etcd.measurements().equals(Measurements.NONE);
  }

  /**
   * The configuration key of e2d's etcd user. A failure message mentions this key only if
   * configuring that user would fix the failure.
   */
  private static final String USER_KEY = "etcd.user";

  /**
   * Returns why etcd's authentication keeps this node from reading the cluster, which may still be
   * serving; empty if authentication is not the problem.
   */
  public Optional<String> lockout() {
    return Optional.of(cluster.problem()).filter(problem -> problem.contains(USER_KEY));
  }

  /** Whether the local etcd has rejected e2d's password. Only a voter with a quorum does so. */
  public boolean isPasswordRefusedHere() {
    return lockout()
        .filter(why -> why.contains(self.clientUrl() + ": ") && why.contains("invalid user ID"))
        .isPresent();
  }

  /**
   * The local etcd.
   *
   * @param process whether etcd is running, and how its last process exited
   * @param data the state of the data directory; while etcd runs, as reported by etcd itself
   * @param measurements this node's health measurements
   * @param leaderId the leader that etcd reported when it last answered; 0 for none
   */
  public record LocalEtcd(
      EtcdProcessState process,
      Fact<DataDescriptor> data,
      Measurements measurements,
      long leaderId) {

    public boolean running() {
      return process.running();
    }

    /**
     * Whether this node's requests reach the running etcd, whether or not it answers them. If they
     * fail because of the network, TLS or etcd's limit of open files, etcd may still be serving
     * other clients.
     */
    public boolean isReached() {
      return measurements.progress().pid() == process.pid()
          && measurements.progress().silentMillis() != Measurements.UNKNOWN;
    }

    /**
     * Returns etcd's last exit, if etcd exited because it found the current data corrupt. This
     * overrides e2d's own inspection of the data, because etcd reads more of it.
     */
    public Optional<EtcdExit> refusal() {
      return running()
          ? Optional.empty()
          : process.lastExit().filter(e -> e.reason() == EtcdExit.Reason.CORRUPT);
    }
  }

  /**
   * The other nodes.
   *
   * @param discovered the resolved gossip addresses that discovery lists
   * @param sightings every peer that has ever been reachable, with one entry per name and run of
   *     e2d
   * @param heartbeats when the etcd of each member last answered this node; only for members that
   *     were asked
   * @param signs any evidence that another cluster has replaced the local one
   * @param platform what the platform reports about the machines
   */
  public record Peers(
      Fact<List<HostPort>> discovered,
      List<PeerSighting> sightings,
      List<Heartbeat> heartbeats,
      SuccessorSigns signs,
      PlatformReport platform) {
    public Peers {
      sightings = List.copyOf(sightings);
      heartbeats = List.copyOf(heartbeats);
    }
  }

  /**
   * When a member's etcd last answered this node.
   *
   * @param memberId etcd's member ID
   * @param answeredNanos the time of the answer, on e2d's monotonic clock
   */
  public record Heartbeat(long memberId, long answeredNanos) {}

  /**
   * The outcome of a step.
   *
   * @param step the step
   * @param failure the error code; empty on success
   * @param message the failure in one line; empty on success
   * @param added the member that an {@link Step.AddLearner} added
   * @param atNanos when the step finished
   */
  public record StepReport(
      Step step,
      Optional<ErrorCode> failure,
      String message,
      Optional<Member> added,
      long atNanos) {
    public boolean done() {
      return failure.isEmpty();
    }
  }
}
