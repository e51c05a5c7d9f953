package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/**
 * A cluster-wide lock that allows one change of the cluster at a time. Each change is planned for
 * the current members, so two changes that are safe in sequence could break the quorum if they
 * overlap.
 *
 * <p>The lock is the key {@code /_e2d/lock/orders} with a lease. etcd's lock service is unsuitable,
 * because it queues its callers instead of reporting that the lock is taken. A full database
 * rejects writes, so the lock cannot be taken. Most changes then proceed without it, because {@code
 * defrag} must still work.
 */
public final class ClusterChangeLock {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterChangeLock.class);

  /**
   * The lock's TTL for a membership change, longer than such a change takes. The lock of a dead
   * node expires after this time.
   */
  public static final Duration A_CHANGE = Duration.ofSeconds(30);

  /**
   * The lock's TTL for a restart. The lock is renewed every few seconds, for as long as the restart
   * makes progress.
   */
  public static final Duration A_RESTART = Duration.ofSeconds(90);

  /** A lease that does nothing, for changes that proceed without the lock. */
  public static final Lease NO_LEASE =
      new Lease() {
        @Override
        public void renew() {}

        @Override
        public void keep() {}
      };

  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final EtcdLock lock;
  private final InstantSource clock;

  /**
   * @param scheduler provides the wall clock for the time in the lock's text
   */
  public ClusterChangeLock(EtcdLock lock, Scheduler scheduler) {
    this(lock, (InstantSource) scheduler::wallClock);
  }

  /** Creates the lock for a companion, which has no scheduler. */
  public ClusterChangeLock(EtcdLock lock, InstantSource clock) {
    this.lock = lock;
    this.clock = clock;
  }

  /** A change of the cluster. */
  public interface Work<T> {
    /**
     * Makes the change.
     *
     * @param lease the held lock, which must be renewed before each part that may take a minute
     */
    T run(Lease lease) throws E2dException;
  }

  /**
   * Makes a change while holding the lock.
   *
   * @param endpoints client URLs of the cluster's members
   * @param node the name of this node
   * @param what a description of the change, shown to other nodes that want the lock
   * @param life the lock's TTL, which must exceed the time between two renewals
   * @throws E2dException REFUSED_FOR_NOW if another change is in progress; errors from etcd and
   *     from the work are passed on
   */
  public <T> T whileHeld(
      List<String> endpoints, String node, String what, Duration life, Work<T> work)
      throws E2dException {
    String since = HumanText.time(clock.instant());
    String claim = beginOfClaim(what) + node + " since " + since;
    EtcdLock.Answer answer = lock.take(endpoints, claim, life, DEADLINE);
    if (answer instanceof EtcdLock.Answer.HeldBy other) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "order",
          what,
          "refused: another change of the cluster is in progress, "
              // Collapse whitespace: any client can write this key, so its value may have several
              // lines.
              + other.claim().replaceAll("\\s+", " ")
              + "; nothing was changed. Try again when it is done. If"
              + " that node died, the lock expires within "
              + A_RESTART.toSeconds()
              + " s; if it does not, another application wrote the key: etcdctl del "
              + EtcdLock.KEY);
    }
    if (answer instanceof EtcdLock.Answer.Taken taken) {
      try (Held held = new Held(taken.hold())) {
        return work.run(held);
      }
    }
    LOG.warn("'{}' continues without the lock against concurrent changes: {}", what, answer);
    return work.run(NO_LEASE);
  }

  /** Returns the prefix of the lock's value for a change. */
  public static String beginOfClaim(String what) {
    return "'" + what + "' on ";
  }

  private static final class Held implements Lease, AutoCloseable {
    private final EtcdLock.Hold hold;
    private boolean kept;

    Held(EtcdLock.Hold hold) {
      this.hold = hold;
    }

    @Override
    public void renew() throws E2dException {
      try {
        hold.renew(DEADLINE);
      } catch (E2dException e) {
        if (e.code() != ErrorCode.STORAGE_UNUSABLE) {
          throw e;
        }
        LOG.warn("cannot renew the lock on cluster changes: {}", e.getMessage());
      }
    }

    @Override
    public void keep() {
      kept = true;
    }

    @Override
    public void close() {
      if (!kept) {
        hold.close();
      }
    }
  }

  /** The lock while it is held. Used by one thread at a time. */
  public interface Lease {
    /**
     * Renews the lock's TTL.
     *
     * @throws E2dException PRECONDITION_FAILED if the lock is lost; errors from etcd are passed on
     */
    void renew() throws E2dException;

    /** Lets the lock expire after the work, instead of releasing it. */
    void keep();
  }
}
