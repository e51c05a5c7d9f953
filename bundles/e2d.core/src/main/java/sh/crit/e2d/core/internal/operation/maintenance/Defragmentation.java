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
 * Defragments the database of this node's member offline, during a restart of etcd. Online
 * defragmentation blocks the member's clients, and on the leader it lets their leases expire.
 * Stopping etcd instead makes its clients move to the other members.
 *
 * <p>This is not done at every start, because it would delay etcd when it is needed most. Online
 * defragmentation is the fallback if the quorum needs the member, etcd's offline tool is missing,
 * the member's node is paused or does not answer, or a restart is pending. The {@code defrag}
 * command also uses it if the member was down for so long that it received the leader's fragmented
 * database file.
 */
public final class Defragmentation {
  private static final Logger LOG = LoggerFactory.getLogger(Defragmentation.class);
  private static final String STOPPING = "this node is stopping";
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** How long a gracefully stopping etcd waits for open watches. */
  private static final Duration ORDERLY_END = Duration.ofSeconds(7);

  /** How long close() waits for etcd to stop and be started again. */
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
   * Checks whether the member can be stopped and defragmented now. Changes nothing.
   *
   * @return the reason why it cannot; empty if it can
   * @throws E2dException if the member cannot be defragmented online either; REFUSED_FOR_NOW while
   *     a backup is being read from it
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
        // Keep only the message's cause, and drop the advice after the semicolon.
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

  /** Describes in one line how stopping the cluster's only voter affects the clients. */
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
   * Describes a lease that its client may give up while etcd is stopped. etcd's Go client gives up
   * a lease when it gets no response for the lease's TTL. TTLs of up to three times the outage are
   * at risk: a third of the TTL may have passed when the outage begins, and afterwards the client
   * may wait nearly as long as the outage before it reconnects.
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
   * Takes the cluster's lock and defragments this node's member.
   *
   * @param full whether etcd rejects writes; if so, a member that cannot be stopped is defragmented
   *     online
   * @param progress is notified just before the defragmentation begins
   * @return a line with the sizes before and after, once the member serves again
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
   * Stops etcd and defragments its database. The cluster's lock must already be held.
   *
   * @param lease the lock's lease if this node holds it, otherwise {@link
   *     ClusterChangeLock#NO_LEASE}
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
   * quorum. In the latter case, no client is served until this member is back.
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
   * again, because the e2d process may be about to exit and leave etcd running.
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
