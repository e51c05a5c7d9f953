package sh.crit.e2d.internal.etcd.restore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/**
 * Creates the data directory of a new cluster from a database, with etcd's own tool.
 *
 * <p><b>Lifecycle.</b> One per e2d process. <b>Threading.</b> Any thread, concurrently on different
 * directories. <b>Errors.</b> {@link E2dException}: ETCD_MISSING without the tool; SNAPSHOT_DAMAGED
 * if the tool rejects the database; STORAGE_UNUSABLE for the disk; PRECONDITION_FAILED if the
 * target exists; FAILED if the tool fails for another reason. No files are left then.
 * <b>Cancellation.</b> Interrupt the thread: the tool is stopped, its output is removed, and the
 * error is CANCELLED.
 */
public interface EtcdRestore {
  /** Creates the data; it is durable when this returns. */
  void restore(Request order) throws E2dException;

  /**
   * Moves prepared data to this node's data directory in one step.
   *
   * @param prepared the {@link Request#into} of a {@link #restore}
   * @throws E2dException PRECONDITION_FAILED if there is member data here or no prepared data;
   *     STORAGE_UNUSABLE, then nothing has changed
   */
  void adopt(Path prepared) throws E2dException;

  /**
   * Starts a temporary etcd with one member on a database, with its own ports on loopback.
   *
   * @param workDir a directory for its files, which is removed at the end; must not exist, be
   *     empty, or be left from a temporary etcd of an e2d process that was killed
   */
  TemporaryEtcd temporary(Path database, boolean hashed, Path workDir) throws E2dException;

  /** Starts a temporary etcd with the given pace (its timeouts), if the provider supports that. */
  TemporaryEtcd temporary(Path database, boolean hashed, Path workDir, Pace pace)
      throws E2dException;

  /**
   * Reads a database, to add changes to it without an etcd. The writer keeps unnamed temporary
   * files in the database's directory. They take the size of the changes, plus 200 bytes for each
   * key.
   *
   * @param database with or without etcd's hash, which is not checked. It is only read, and must
   *     not change until the writer is closed
   * @param gentle whether to write only as fast as the disk keeps up, because an etcd serves
   *     concurrently
   * @param progress receives the share of this call that is done, from 0 to 1
   * @return empty if the provider does not understand all of this database; a {@link #temporary}
   *     etcd still may
   */
  Optional<DatabaseWriter> writer(Path database, boolean gentle, DoubleConsumer progress)
      throws E2dException;

  /** Opens the data of this node's own member; empty if it has none. */
  Optional<MemberRemains> remains() throws E2dException;

  /** Returns the storage version of a database, such as 3.7.0; empty if none is known. */
  String storageVersion(Path database) throws E2dException;

  /**
   * Checks that this node's etcd starts on a database of a {@link #storageVersion}.
   *
   * @throws E2dException ETCD_MISSING, naming both versions
   */
  void requireSupported(String storageVersion) throws E2dException;

  /** Returns the version of the etcd that this node has started last; empty if it is unknown. */
  String lastVersion();

  /**
   * Makes prepared data start with at least the minor version that its cluster ran. A configured
   * binary takes precedence.
   *
   * @param prepared the {@link Request#into} of a {@link #restore}
   * @param version such as 3.6.18; empty if it is unknown
   */
  void keepVersion(Path prepared, String version) throws E2dException;

  /** Returns the user name for this node's password login to etcd; empty if there is none. */
  String loginName();

  /** Returns this node's etcd user with a new hash of its password, for {@link Request#login}. */
  Optional<Bytes> login() throws E2dException;

  /**
   * Makes the next start in the mode {@link EtcdLaunch.Mode#RECOVER} raise revision, Raft index and
   * term before it serves clients, who may have seen higher ones.
   *
   * @param login see {@link Request#login}
   */
  void prepareRecovery(LastSessions sessions, Optional<Bytes> login) throws E2dException;

  /** How soon a temporary etcd expires leases and times out requests. */
  enum Pace {
    USUAL,
    /**
     * For work that failed at the usual pace. Leases last at least a minute, and each request and
     * the start may take up to a minute.
     */
    PATIENT
  }

  /**
   * A data directory to create.
   *
   * @param database the file
   * @param hashed whether the database has etcd's hash at its end, which is checked then
   * @param into the etcd data directory to create; must not exist
   * @param name this node's member name
   * @param initialMembers all members of the new cluster, this node among them
   * @param token a new one for each restore, so that members of two restores never connect
   * @param bumpRevision added to the revision, so that clients that watched the lost cluster never
   *     see a revision twice; all older revisions are marked as compacted. 0 to keep the revision,
   *     and if the tool does not support a bump
   * @param age the age of the database. Leases with a shorter time to live count as expired: they
   *     are revoked, and their keys deleted, before the data is created. Zero keeps all leases,
   *     unless {@code leases} lists some. All initial members of a cluster need the same age
   * @param revision the revision that the data gets, with any tool, and up to which it counts as
   *     compacted. A database that has already reached it gets {@code bumpRevision} instead. 0 for
   *     none
   * @param leases what is known about individual leases, which overrides {@code age} for them
   * @param index the Raft index at which the member begins; 0 leaves it to the tool. etcd answers a
   *     request with an old auth token only once it has reached the index in that token
   * @param login replaces the user with the same name, if the database has authentication enabled
   */
  record Request(
      Path database,
      boolean hashed,
      Path into,
      String name,
      List<Ballot.InitialMember> initialMembers,
      String token,
      long bumpRevision,
      Duration age,
      long revision,
      KnownLeases leases,
      long index,
      Optional<Bytes> login) {
    /** Returns a request that leaves all leases and users as they are. */
    public static Request keepingLeases(
        Path database,
        boolean hashed,
        Path into,
        String name,
        List<Ballot.InitialMember> initialMembers,
        String token,
        long bumpRevision) {
      return new Request(
          database,
          hashed,
          into,
          name,
          initialMembers,
          token,
          bumpRevision,
          Duration.ZERO,
          0,
          KnownLeases.NONE,
          0,
          Optional.empty());
    }

    public Request {
      initialMembers = List.copyOf(initialMembers);
      Objects.requireNonNull(age, "age");
      Objects.requireNonNull(leases, "leases");
    }
  }

  /**
   * An etcd that runs until it is closed, which removes all its files. It is stopped when it has
   * done no work for minutes.
   */
  interface TemporaryEtcd extends AutoCloseable {
    /**
     * The deadline for calls to this etcd. They need no shorter one, because they fail when it is
     * stopped for lack of progress.
     */
    Duration NO_DEADLINE = Duration.ofDays(7);

    /** Its client URL. */
    String endpoint();

    @Override
    void close();
  }
}
