package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.core.internal.operation.restart.RollingChange;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.process.BinaryManager;

/**
 * Defragments the database of this node's member, as part of a restart. An etcd that defragments
 * online blocks the requests of its clients, and as the leader it lets their leases expire. An etcd
 * that stops makes its clients move to the other members.
 *
 * <p>This is not done at every start, because it would delay etcd when it is needed most. A member
 * is defragmented online if the quorum needs it, etcd's offline tool is missing, its node is paused
 * or does not answer, or a restart is pending. At the operator's request, a member is also
 * defragmented online if it was down for so long that it received the leader's fragmented file.
 */
public final class Defragmentation {
  private static final Logger LOG = LoggerFactory.getLogger(Defragmentation.class);
  private static final String STOPPING = "this node is stopping";
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** How long a gracefully stopping etcd waits for open watches. */
  private static final Duration ORDERLY_END = Duration.ofSeconds(7);

  /** Long enough for etcd to stop and be started again. */
  private static final long CLOSE_SECONDS = 12;

  private final NodeControl control;
  private final RollingChange rolling;
  private final BinaryManager binaryManager;
  private final OnlineDefragmentation online;
  private final Lock running = new ReentrantLock();
  private volatile boolean closed;

  public Defragmentation(
      NodeControl control,
      RollingChange rolling,
      BinaryManager binaryManager,
      OnlineDefragmentation online) {
    this.control = control;
    this.rolling = rolling;
    this.binaryManager = binaryManager;
    this.online = online;
  }

  /**
   * Returns what prevents the member from being stopped and defragmented now, and changes nothing.
   *
   * @return empty if nothing does
   * @throws E2dException if it cannot be defragmented online either; REFUSED_FOR_NOW while a backup
   *     is read from it
   */
  Optional<String> obstacle() throws E2dException {
    if (control.seen().state().inPlaceRestore().isPresent()) {
      throw NodeControl.refused("a restore of the cluster is in progress");
    }
    try {
      check();
      return Optional.empty();
    } catch (E2dException e) {
      return switch (e.code()) {
        case REFUSED_FOR_NOW, STORAGE_UNUSABLE, UNREACHABLE, NO_QUORUM -> throw e;
        // Keep only the cause. The remedy after the semicolon is not needed here.
        default -> Optional.of(e.getMessage().replaceFirst(";.*", ""));
      };
    }
  }

  /**
   * Checks the preconditions, starting with those that rule out both offline and online
   * defragmentation.
   */
  private RollingChange.Others check() throws E2dException {
    requireNoBackup();
    binaryManager.defragmenter().check(file().inUse());
    RollingChange.Others others = rolling.check();
    if (!binaryManager.difference().wanted().isEmpty()) {
      throw NodeControl.refused(
          "etcd must first restart for its new configuration; e2d status shows what that waits"
              + " for");
    }
    binaryManager.check();
    return others;
  }

  private void requireNoBackup() throws E2dException {
    if (control.client().isSendingSnapshot(control.config().clientUrl())) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "order",
          "defrag",
          "a backup is being read from this etcd, and would fail; try again when it is done");
    }
  }

  DatabaseFile file() throws E2dException {
    return NodeControl.file(control.client().status(control.config().clientUrl(), DEADLINE));
  }

  /** What the clients of the only voter will notice, in one line. */
  String cost() throws E2dException {
    return "no client is served for about "
        + outage().toSeconds()
        + " s, because this node has the only voter; leases are kept alive meanwhile"
        + endangeredLease().map(lease -> ", but a client may lose " + lease).orElse("");
  }

  private Duration outage() throws E2dException {
    return file().outage().plus(rolling.mayBeKilled() ? Duration.ZERO : ORDERLY_END);
  }

  /**
   * Describes a lease that its client may give up during the outage. etcd's Go client gives up a
   * lease when it gets no response for the lease's TTL. A third of the TTL may have passed when the
   * outage begins, and afterwards the client waits nearly as long as the outage before it
   * reconnects.
   */
  Optional<String> endangeredLease() throws E2dException {
    Duration longest = outage().multipliedBy(3);
    Optional<LeaseGrace> leases = LeaseGrace.read(control);
    if (leases.isEmpty()) {
      return Optional.of("a lease that etcd did not list");
    }
    return leases
        .flatMap(LeaseGrace::shortest)
        .filter(life -> life.compareTo(longest) <= 0)
        .map(life -> "its lease of " + life.toSeconds() + " s");
  }

  /**
   * Takes the cluster's lock and defragments.
   *
   * @param full whether etcd rejects writes, which is worse than an online defragmentation
   * @param progress is notified just before the defragmentation begins
   * @return the space gained, once the member serves again
   */
  String run(boolean full, Consumer<String> progress) throws E2dException {
    CurrentCluster cluster = control.cluster();
    Optional<String> why = full ? obstacle() : Optional.empty();
    Optional<Member> own = cluster.own(control.seen());
    if (why.isPresent() && own.isPresent()) {
      return change(cluster, lease -> online.run(own.get(), why.get(), lease, progress));
    }
    // Also check before taking the lock, because taking it is a write.
    check();
    return change(cluster, lease -> locked(lease, progress));
  }

  private String change(CurrentCluster cluster, ClusterChangeLock.Work<String> work)
      throws E2dException {
    return control.change(cluster, "defrag", ClusterChangeLock.A_RESTART, work);
  }

  /**
   * Stops etcd and defragments. The cluster's lock must already be taken.
   *
   * @param lease {@link ClusterChangeLock#NO_LEASE} unless this node holds the lock
   */
  String locked(Lease lease, Consumer<String> progress) throws E2dException {
    RollingChange.Others others = check();
    DatabaseFile before = file();
    String plan = others.voters().isEmpty() ? cost() : "the other members serve meanwhile";
    LOG.info("etcd stops to be defragmented: {}", plan);
    progress.accept("etcd stops to be defragmented: " + plan);
    if (!running.tryLock()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, "order", "defrag", "this etcd is being defragmented already");
    }
    try {
      rolling.defragment(lease, () -> abandonIfNeeded(others.voters()));
    } finally {
      running.unlock();
    }
    DatabaseFile after = file();
    String sizes = before.size() + " bytes before, " + after.size() + " after";
    return after.isFragmented() && !others.voters().isEmpty()
        ? sizes
            + "; it probably missed so many writes that the leader sent it its own file."
            + " e2d defrag shrinks it nevertheless"
        : sizes;
  }

  /**
   * Aborts the defragmentation if this node is stopping, or if the other members have lost their
   * quorum, because no client is served until this member returns.
   */
  private void abandonIfNeeded(List<Member> others) {
    List<String> urls = others.stream().flatMap(member -> member.clientUrls().stream()).toList();
    if (closed) {
      abandon(STOPPING);
    } else if (!urls.isEmpty() && !control.serves(urls, DEADLINE)) {
      abandon("the other members lost their quorum, so this one was needed");
    }
  }

  /**
   * Aborts a defragmentation in progress, and any that begins later. Waits until etcd is started
   * again, because etcd must keep running if the e2d process detaches.
   */
  public void close() {
    closed = true;
    abandon(STOPPING);
    try {
      if (running.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        running.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void abandon(String why) {
    try {
      binaryManager.defragmenter().abandon(why);
    } catch (E2dException e) {
      LOG.debug("no defragmentation is in progress", e);
    }
  }
}
