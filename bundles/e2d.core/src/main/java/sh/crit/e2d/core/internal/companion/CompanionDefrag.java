package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.time.MaintenanceWindow;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.core.internal.restore.StoreBackup;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * Plans and runs a companion's defragmentation of etcd, both for {@code e2d defrag} and
 * automatically in the maintenance window.
 */
public final class CompanionDefrag {
  private static final Logger LOG = LoggerFactory.getLogger(CompanionDefrag.class);

  /**
   * The delay before a failed automatic attempt is retried. Each attempt queries every lease, and
   * there may be very many.
   */
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final Parts parts;
  private final Optional<MaintenanceWindow> window;
  private final Map<Long, Long> attemptNanos = new HashMap<>();
  private Optional<Long> refusedNanos = Optional.empty();
  private final DefragSpeed speed = new DefragSpeed();
  private volatile Optional<String> warning = Optional.empty();

  /**
   * The dependencies of defragmentation.
   *
   * @param lock the cluster-wide lock; must work when etcd's database is full, and allow renewals
   *     from several threads
   * @param disk the space on the disk of the etcd member on this machine, if known
   */
  public record Parts(
      String name,
      EtcdCluster client,
      EtcdLock lock,
      Supplier<Optional<DiskSpace>> disk,
      Supplier<Optional<Snapshots>> snapshots,
      InstantSource clock,
      LongSupplier nanos,
      OperationWait waiting) {

    Duration since(long begin) {
      return Duration.ofNanos(nanos.getAsLong() - begin);
    }

    /**
     * Checks that the cluster is healthy and that no snapshot is being sent. A member that
     * defragments while it sends a snapshot would stay blocked until the snapshot is complete.
     */
    HealthyCluster ready(ClusterReading known) throws E2dException {
      HealthyCluster cluster = HealthyCluster.require(client, known);
      if (cluster.urls().stream().anyMatch(client::isSendingSnapshot)) {
        throw new E2dException(
            ErrorCode.REFUSED_FOR_NOW,
            "order",
            "defrag",
            "a backup is being read; try again when it is done");
      }
      return cluster;
    }

    /**
     * Checks the free disk space. A companion cannot see the other members' disks, so this
     * machine's disk is taken as representative.
     */
    void requireDisk(DefragTarget member) throws E2dException {
      Optional<DiskSpace> space = disk.get();
      if (space.isEmpty()) {
        return;
      }
      // The defragmented copy is larger than the data, because etcd fills its pages only to 90%.
      // etcd must also still be able to write its WAL.
      long copy = member.file().inUse() / 8 * 9 + DiskReserve.TO_BEGIN;
      long needed = copy + (member.isUrgent() ? 0 : space.get().threshold());
      if (space.get().free() < needed) {
        throw HealthyCluster.refused(
            "etcd's disk has %s free, and needs %s for a copy of the database%s; free some space"
                .formatted(
                    HumanText.size(space.get().free()),
                    HumanText.size(needed),
                    needed > copy ? " without evicting pods" : ""));
      }
    }
  }

  public CompanionDefrag(Parts parts, Optional<MaintenanceWindow> window) {
    this.parts = parts;
    this.window = window;
  }

  /** Returns a plan to defragment every voter, without changing anything yet. Thread-safe. */
  public PreparedOperation prepare(
      ClusterReading known, boolean withoutBackup, Consumer<String> progress) throws E2dException {
    HealthyCluster cluster = HealthyCluster.require(parts.client(), known);
    parts.requireDisk(cluster.leader());
    boolean backup = !withoutBackup && !standsBy();
    List<String> effects = new ArrayList<>();
    endangeredLease(cluster).ifPresent(effects::add);
    effects.addAll(describe(cluster));
    effects.add(
        "each member needs free disk space for a copy of its data; e2d "
            + (parts.disk().get().isPresent() ? "checks only this machine" : "cannot check that"));
    effects.add(
        backup
            ? "a backup is taken first; if that fails, nothing is done"
            : "no backup is taken first"
                + (withoutBackup ? "" : ", because another companion takes the backups"));
    PreparedOperation.Action action =
        () -> {
          List<String> done = new ArrayList<>(backup ? List.of(backUp(progress)) : List.of());
          done.addAll(
              new RollingDefrag(parts, speed, cluster, progress).run(any -> true, () -> {}));
          warning = Optional.empty();
          return done;
        };
    return new PreparedOperation(HealthyCluster.basis(known) + backup, effects, action, true);
  }

  private List<String> describe(HealthyCluster cluster) {
    List<String> lines = new ArrayList<>();
    lines.add(
        cluster.voters().size() == 1
            ? "the cluster has only one voter, so no client is served meanwhile"
            : "members are defragmented one at a time, and the leader last, after moving the leadership");
    for (DefragTarget voter : cluster.voters()) {
      lines.add(
          "%s shrinks from %s to about %s, and its clients wait for about %s s"
              .formatted(
                  voter.name(),
                  HumanText.size(voter.file().size()),
                  HumanText.size(voter.file().inUse()),
                  speed.pause(voter.file()).toSeconds()));
    }
    cluster.reading().members().stream()
        .filter(Member::learner)
        .forEach(learner -> lines.add(learner.name() + " is skipped, because it is a learner"));
    if (cluster.leader().isFull()) {
      lines.add("the alarm NOSPACE is disarmed if there is space afterwards");
    }
    return lines;
  }

  private String backUp(Consumer<String> progress) throws E2dException {
    try {
      PreChangeBackup.Made made = new StoreBackup(() -> true, parts.snapshots()).make(progress);
      return "revision " + made.revision() + " was saved in backup " + made.id();
    } catch (E2dException e) {
      String message =
          "refused: the backup before this command failed: %s; nothing was changed. Use --without-backup to continue without one"
              .formatted(e.getMessage());
      throw new E2dException(e.code(), "order", e.subject(), message, e);
    }
  }

  private Optional<String> endangeredLease(HealthyCluster cluster) throws E2dException {
    DefragTarget leader = cluster.leader();
    return ClientSessions.shortest(parts.client(), leader.url(), speed.endangeredTtl(leader.file()))
        .map(ttl -> "a client may lose its lease of " + ttl.toSeconds() + " s if a member is slow");
  }

  private boolean standsBy() {
    return parts.snapshots().get().filter(all -> all.recorder().standsBy()).isPresent();
  }

  /**
   * Defragments the members that need it, if the maintenance window is open. If several companions
   * share a backup store, only the one that takes the backups defragments, because it knows when a
   * snapshot is being read from etcd. Not thread-safe, and may block for minutes.
   */
  public void maintain(ClusterReading known) {
    boolean resting = refusedNanos.filter(at -> parts.since(at).compareTo(RETRY) < 0).isPresent();
    boolean permitted = isOpen() && !standsBy();
    if (resting || (!permitted && warning.isEmpty())) {
      return;
    }
    try {
      HealthyCluster cluster = parts.ready(known);
      boolean full = cluster.leader().isFull();
      if (!full && cluster.voters().stream().noneMatch(voter -> voter.file().isFragmented())) {
        warning = Optional.empty();
      } else if (permitted && (full || cluster.voters().stream().anyMatch(this::isDue))) {
        // Continue if the database is full, even if it does not look fragmented. etcd updates its
        // count of free pages only after a write, and taking the lock causes such a write.
        defragment(cluster);
        warning = Optional.empty();
      }
    } catch (E2dException e) {
      if (e.code() == ErrorCode.REFUSED_FOR_NOW || e.code() == ErrorCode.CANCELLED) {
        LOG.debug("defragmentation is postponed: {}", e.getMessage());
        return;
      }
      String line = "cannot defragment in the maintenance window: " + e.getMessage();
      if (warning.isEmpty()) {
        LOG.warn("{}", line);
      }
      warning = Optional.of(line);
      refusedNanos = Optional.of(parts.nanos().getAsLong());
    }
  }

  private void requireHarmless(HealthyCluster cluster) throws E2dException {
    // Skip the checks if the database is full. The cluster then accepts no writes, which is worse
    // than a lost lease.
    if (!cluster.leader().isFull()) {
      parts.requireDisk(cluster.leader());
      Optional<String> risk = endangeredLease(cluster);
      if (risk.isPresent()) {
        throw HealthyCluster.refused(risk.get() + "; run e2d defrag to accept that");
      }
    }
  }

  private void defragment(HealthyCluster cluster) throws E2dException {
    requireHarmless(cluster);
    long now = parts.nanos().getAsLong();
    RollingDefrag pass = new RollingDefrag(parts, speed, cluster, line -> {});
    try {
      pass.run(voter -> isOpen() && isDue(voter), () -> requireHarmless(cluster));
      if (!pass.begun().isEmpty()) {
        Auditing.done("defragment the cluster", "the maintenance window is open");
      }
    } catch (E2dException e) {
      if (e.code() != ErrorCode.REFUSED_FOR_NOW && !pass.begun().isEmpty()) {
        // Count the attempt for all voters, because a failure such as a full disk would repeat on
        // the next member.
        cluster.voters().forEach(voter -> attemptNanos.put(voter.id(), now));
      }
      throw e;
    } finally {
      pass.begun().forEach(id -> attemptNanos.put(id, now));
    }
  }

  /**
   * Removes a defragmentation lock that a companion left behind while the database was full. This
   * is only cleanup, so it needs neither the maintenance window nor healthy members.
   */
  public void removeLeftoverLock(ClusterReading known) {
    try {
      parts.lock().removeLeftovers(known.endpoint(), HealthyCluster.DEADLINE);
    } catch (E2dException e) {
      LOG.debug("the alarms are checked again in the next round: {}", e.getMessage());
    }
  }

  private boolean isOpen() {
    return window.filter(times -> times.contains(parts.clock().instant())).isPresent();
  }

  private boolean isDue(DefragTarget voter) {
    Long last = attemptNanos.get(voter.id());
    return voter.file().isFragmented()
        && (last == null || parts.since(last).compareTo(voter.file().pause(voter.isFull())) >= 0);
  }

  /**
   * Why the last attempt in the maintenance window failed; empty once the database needs no
   * defragmentation.
   */
  public Optional<String> warning() {
    return warning;
  }
}
