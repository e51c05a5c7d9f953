package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * What a node has measured about its machine and its etcd in the last seconds. The values are not
 * yet interpreted. They are rounded, so that those of a healthy node rarely change.
 *
 * @param links one for each other node that was probed
 */
public record Measurements(
    Timers timers,
    Disk disk,
    Cpu processor,
    Ram ram,
    Progress progress,
    Crashes crashes,
    List<Link> links,
    Comparison comparison) {
  /** Represents a value that could not be measured. Such a value never counts as unhealthy. */
  public static final int UNKNOWN = -1;

  /** The measurements of a node that has measured nothing. */
  public static final Measurements NONE =
      new Measurements(
          Timers.DEFAULT,
          Disk.NONE,
          Cpu.NONE,
          Ram.NONE,
          Progress.NONE,
          Crashes.NONE,
          List.of(),
          Comparison.NONE);

  public Measurements {
    links = List.copyOf(links);
  }

  /** The heartbeat interval and the election timeout of the node's etcd. */
  public record Timers(long heartbeatMillis, long electionMillis) {
    public static final Timers DEFAULT = new Timers(100, 1000);
  }

  /**
   * The disk of the data directory.
   *
   * @param syncMillis the median time to write and sync a small block, over about five seconds
   * @param stalledMillis for how long a write has been waiting; 0 if less than a second
   * @param failure why writes fail, such as "No space left on device"; empty if they succeed
   */
  public record Disk(long syncMillis, long stalledMillis, String failure) {
    public static final Disk NONE = new Disk(UNKNOWN, 0, "");
  }

  /**
   * The CPU time of etcd, over about five seconds.
   *
   * @param waitPercent the share of the time in which etcd was waiting for a CPU
   * @param slowdown the time that etcd ran or waited, divided by the time that it ran
   * @param throttled whether the limit of etcd's cgroup caused most of the waiting
   */
  public record Cpu(long waitPercent, long slowdown, boolean throttled) {
    public static final Cpu NONE = new Cpu(UNKNOWN, UNKNOWN, false);
  }

  /**
   * The memory of etcd's cgroup, or of the machine if the machine has less available.
   *
   * @param usedPercent the share of the limit that is in use and that the kernel cannot reclaim
   * @param databaseBytes the size of etcd's database file
   */
  public record Ram(long limitBytes, long usedPercent, long databaseBytes) {
    public static final Ram NONE = new Ram(UNKNOWN, UNKNOWN, UNKNOWN);
  }

  /**
   * Whether a running etcd answers and keeps up. Time in which the node did not measure, for
   * example because the whole machine was suspended, does not count.
   *
   * @param pid the process that was measured; 0 if none runs
   * @param silentMillis how long etcd has not answered a status request, or has applied none of the
   *     entries that wait in its log
   * @param idleMillis the most recent unbroken part of {@code silentMillis} in which etcd has
   *     neither used nor waited for a CPU or a disk, apart from what its log and its connections
   *     need
   * @param served whether this etcd process has begun to serve clients
   * @param answersPeers whether etcd's peer port answers requests, as it does while etcd waits for
   *     a quorum
   * @param behindMillis how long etcd has been behind a revision that another member had reached
   * @param behindRevisions how many revisions etcd is behind
   * @param reachedFileLimit etcd's limit of open files, if that keeps it from accepting more
   *     clients; otherwise 0
   */
  public record Progress(
      long pid,
      long silentMillis,
      long idleMillis,
      boolean served,
      boolean answersPeers,
      long behindMillis,
      long behindRevisions,
      long reachedFileLimit) {
    public static final Progress NONE =
        new Progress(0, UNKNOWN, UNKNOWN, false, false, UNKNOWN, UNKNOWN, 0);
  }

  /**
   * The unrequested exits of etcd since it last ran well for a while.
   *
   * @param forMemory whether the kernel killed the last process for lack of memory
   * @param cause any other cause of the last exit, as a clause such as "its disk is full"
   */
  public record Crashes(int count, boolean forMemory, String cause) {
    public static final Crashes NONE = new Crashes(0, false, "");
  }

  /**
   * The network path from this node to another.
   *
   * @param peerUrl identifies the other node
   * @param unreachable the other node's ports to which several consecutive connections have failed
   * @param roundTripMillis the shortest of the recent round trips
   * @param clockAheadMillis the minimum by which the other node's clock is ahead (positive) or
   *     behind (negative); 0 if that is not known
   */
  public record Link(
      String peerUrl, List<Port> unreachable, long roundTripMillis, long clockAheadMillis) {
    public Link {
      unreachable = List.copyOf(unreachable);
    }
  }

  /** The ports at which nodes reach each other. */
  public enum Port {
    PEER,
    CLIENT,
    GOSSIP
  }

  /**
   * This node's last complete comparison of the members' data. A difference is reported only after
   * the members' etcd processes have confirmed it.
   *
   * @param versions the IDs of the compared members, in groups whose data is equal
   */
  public record Comparison(long clusterId, long revision, List<List<Long>> versions) {
    public static final Comparison NONE = new Comparison(0, 0, List.of());

    public Comparison {
      versions = versions.stream().map(List::copyOf).toList();
    }
  }
}
