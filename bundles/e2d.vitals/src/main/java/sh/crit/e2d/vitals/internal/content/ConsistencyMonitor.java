package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Compares the etcd members' data in the background, and keeps the last result.
 *
 * <p>A scan of the whole database detects a difference. It runs on a schedule, on request, after
 * etcd starts, and when another node reports a difference. Once a difference is found, the keys
 * that differ are read again every few seconds, and only that recheck clears the difference.
 *
 * <p>A database record that one node cannot parse, while the others have it intact, also counts as
 * a difference. etcd's CORRUPT alarm starts a scan at once. The alarm is disarmed only if etcd's
 * hashes of the remaining voters are equal. A voter that is down is compared when it returns.
 */
public final class ConsistencyMonitor implements DataComparison, WarningSource, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration PRESENT = Duration.ofSeconds(5);

  /** A difference is reported only for this long after it was last confirmed. */
  private static final Duration VALID = Duration.ofSeconds(20);

  private final Parts parts;
  private final ScanSchedule schedule;
  private final SliceQuestions questions;
  private final DatabaseOrigin origin;
  private final Copies copies;
  private final Gossip.Subscription changes;
  private final Loop loop =
      new Loop("the comparison of the members' data", Loop.LASTING, LOG::error);
  private final AtomicReference<CompletableFuture<Set<Long>>> requested = new AtomicReference<>();
  private final ComparisonListeners listeners = new ComparisonListeners();
  private final AtomicReference<Set<Measurements.Comparison>> reports =
      new AtomicReference<>(Set.of());
  private final Dispute dispute = new Dispute();
  private volatile Confirmed confirmed = new Confirmed(Finding.NONE, 0, 0);
  private volatile Optional<Thread> thread = Optional.empty();

  /** The voters of the last scan, if that scan was inconclusive. */
  private volatile Optional<Witnesses> inconclusive = Optional.empty();

  /**
   * The process ID of etcd at the last iteration; 0 if etcd was not running, or no peer was
   * available for comparison.
   */
  private long lastPid;

  private boolean alarmed;

  private long recheckedNanos;

  /**
   * The dependencies of the comparison.
   *
   * @param pid the process ID of the local etcd; 0 while none runs
   * @param alarmed whether etcd's own corruption check has found a difference
   * @param clock the monotonic clock with which gossip records when a peer was last seen
   */
  public record Parts(
      EtcdCluster cluster,
      EtcdRecords records,
      Gossip gossip,
      Questions questions,
      String clientUrl,
      LongSupplier pid,
      BooleanSupplier alarmed,
      NodeFiles files,
      LongSupplier clock) {}

  /** A finding, the etcd process that it is about, and when it was last confirmed. */
  private record Confirmed(Finding finding, long pid, long nanos) {}

  /** Creates the monitor, which answers other nodes right away. */
  public ConsistencyMonitor(Parts parts) {
    this.parts = parts;
    this.recheckedNanos = now() - INTERVAL.toNanos();
    this.schedule = new ScanSchedule(parts.clock());
    this.questions = new SliceQuestions(parts.questions(), parts.records(), schedule::answered);
    this.origin = new DatabaseOrigin(parts.files());
    this.copies = new Copies(parts.questions(), origin);
    this.changes = parts.gossip().onChange(this::readReports);
  }

  public void start() {
    thread = Optional.of(loop.start("e2d-content", INTERVAL, INTERVAL, this::turn));
  }

  public Measurements.Comparison comparison() {
    return current().comparison();
  }

  private Finding current() {
    Confirmed last = confirmed;
    boolean stale = last.finding().differs() && now() - last.nanos() > VALID.toNanos();
    return stale || last.pid() != parts.pid().getAsLong() ? Finding.NONE : last.finding();
  }

  @Override
  public List<String> warnings() {
    Finding found = current();
    return found.differs() && !found.hasMajority()
        ? List.of(
            found.describe()
                + ". No version has a majority, so e2d changes nothing: read these keys"
                + " from each member with etcdctl get --consistency=s --rev, and replace the members that are wrong."
                + " Until then, new backups may hold wrong data")
        : List.of();
  }

  /**
   * Whether a majority contradicts the local member's data. This is also true if the local scan had
   * no result, and other nodes report a majority against this member. Such reports stop the
   * member's backups, but only this node's own finding makes the member leave the cluster.
   */
  @Override
  public boolean isContradicted() {
    return current().contradictsOwnMember()
        || inconclusive
            .filter(own -> reportedDifferences().stream().anyMatch(own::isOutvotedIn))
            .isPresent();
  }

  @Override
  public boolean differs() {
    return current().differs() || dispute.hasRivals();
  }

  @Override
  public CompletableFuture<Set<Long>> compare() {
    if (peers().isEmpty()) {
      return CompletableFuture.completedFuture(Set.of());
    }
    CompletableFuture<Set<Long>> result =
        requested.updateAndGet(open -> open == null ? new CompletableFuture<>() : open);
    loop.wake();
    return result.copy();
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  private long now() {
    return parts.clock().getAsLong();
  }

  private List<NodeInfo> peers() {
    return parts.gossip().sightings().stream()
        .filter(seen -> now() - seen.lastSeenNanos() < PRESENT.toNanos())
        .map(PeerSighting::info)
        .filter(NodeInfo::etcdRunning)
        .toList();
  }

  private Set<Measurements.Comparison> reportedDifferences() {
    return peers().stream()
        .flatMap(node -> node.vitals().stream())
        .map(Measurements::comparison)
        .filter(report -> report.versions().size() > 1)
        .collect(Collectors.toSet());
  }

  /**
   * Starts a scan when a peer newly reports a difference, unless the local member is in the
   * majority.
   */
  private void readReports() {
    Set<Measurements.Comparison> all = reportedDifferences();
    if (reports.getAndSet(all).containsAll(all)) {
      return;
    }
    listeners.reportsChanged();
    if (!current().differs() && !all.stream().allMatch(this::clearsOwnMember)) {
      schedule.soon();
      loop.wake();
    }
  }

  private boolean clearsOwnMember(Measurements.Comparison report) {
    Finding last = confirmed.finding();
    return report.versions().stream()
        .anyMatch(version -> version.contains(last.memberId()) && version.size() >= last.quorum());
  }

  void turn() {
    long pid = peers().isEmpty() ? 0 : parts.pid().getAsLong();
    boolean wasAlarmed = alarmed;
    alarmed = parts.alarmed().getAsBoolean();
    if (pid != lastPid || (alarmed && !wasAlarmed)) {
      lastPid = pid;
      schedule.soon();
    }
    CompletableFuture<Set<Long>> asked = requested.getAndSet(null);
    Set<Long> agreeing = Set.of();
    try {
      resolveDispute();
      updateOriginAndRecheck();
      if (pid != 0 && (asked != null || schedule.isDue())) {
        agreeing = scan(pid);
      }
    } finally {
      if (asked != null) {
        asked.complete(agreeing);
      }
    }
  }

  private Set<Long> scan(long pid) {
    DatabaseScan.Result result = DatabaseScan.Result.NONE;
    boolean unanimous = false;
    schedule.begin();
    try {
      Optional<DatabaseOrigin.State> database = origin.follow();
      long stored = parts.records().slice(Position.FIRST, Position.FIRST, 1, 1).revision();
      Witnesses witnesses = witnesses();
      result = scanWith(witnesses).run();
      unanimous = result.agreeing().size() == witnesses.voters().size();
      // Trust the database only if the scan covered the revision in the file. While etcd loads a
      // database from the leader, it still reports the revision of the previous database.
      if (unanimous && result.finding().revision() >= stored) {
        database.ifPresent(origin::trust);
      }
      inconclusive =
          result.equals(DatabaseScan.Result.NONE) ? Optional.of(witnesses) : Optional.empty();
    } catch (E2dException e) {
      LOG.debug("the members' data is not compared", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      schedule.end(!result.equals(DatabaseScan.Result.NONE));
    }
    Finding found = unanimous ? result.finding() : count(result.finding());
    // A scan may have missed the member that differs, so only a recheck clears a difference.
    if (found.differs() || (found.hasMajority() && !current().differs())) {
      publish(found, pid);
    }
    return found.hasMajority() ? result.agreeing() : Set.of();
  }

  /**
   * Counts the votes for each version of the data. A member whose database may be a copy of another
   * member's has no vote. It is still included in a dispute, because its backups are as doubtful as
   * that other member's.
   */
  private Finding count(Finding found) {
    Finding counted = copies.leftOutOf(found, peers());
    if (counted.differs() && !counted.hasMajority()) {
      dispute.open(found);
    }
    return counted;
  }

  private Witnesses witnesses() throws E2dException {
    return Witnesses.of(parts.cluster(), parts.records(), parts.clientUrl());
  }

  private DatabaseScan scanWith(Witnesses witnesses) {
    return new DatabaseScan(witnesses, peers(), questions, this::updateOriginAndRecheck);
  }

  /**
   * Resolves a difference in which no version of the data has a majority: the members that the
   * operator has removed are considered wrong.
   */
  private void resolveDispute() {
    if (dispute.isEmpty() || parts.pid().getAsLong() == 0) {
      return;
    }
    try {
      dispute.takeGivenUp(witnesses()).forEach(listeners::tellAll);
    } catch (E2dException e) {
      LOG.debug("the voters are not known now", e);
    }
  }

  /**
   * Updates the record of the database's origin, and rechecks the last difference. This cannot wait
   * for the end of a long scan, so it also runs between the slices of a scan.
   */
  private void updateOriginAndRecheck() {
    if (parts.pid().getAsLong() != 0) {
      origin.follow();
      schedule.awaitsVote(origin.mayBeCopy());
    }
    recheck();
  }

  /** Checks again whether the last difference still exists. */
  private void recheck() {
    Finding last = confirmed.finding();
    long pid = parts.pid().getAsLong();
    if (!last.differs() || pid == 0 || now() - recheckedNanos < INTERVAL.toNanos()) {
      return;
    }
    try {
      Witnesses witnesses = witnesses();
      Finding found =
          last.keys().isEmpty()
              ? scanWith(witnesses).damageAt(last.revision())
              : witnesses.ask(witnesses.voters(), last.keys());
      publish(found.differs() ? count(found) : Finding.NONE, pid);
      if (!found.differs()) {
        schedule.soon();
      }
    } catch (E2dException e) {
      LOG.debug("the difference cannot be confirmed now", e);
    } finally {
      recheckedNanos = now();
    }
  }

  /**
   * Makes a finding the current one. The listeners first mark the backups of each wrong member as
   * suspect, because the finding leads to that member's removal.
   */
  private void publish(Finding found, long pid) {
    Confirmed next = new Confirmed(found, pid, now());
    if (found.differs() && !found.versions().equals(confirmed.finding().versions())) {
      LOG.warn("{}", KeyNames.hide(found.describe()));
    } else if (!found.differs() && confirmed.finding().differs()) {
      LOG.info("the members that answer no longer differ");
      listeners.reportsChanged();
    }
    dispute.settle(found);
    listeners.tellNew(found.contradictions());
    confirmed = next;
  }

  @Override
  public void close() {
    changes.close();
    questions.close();
    copies.close();
    loop.close();
    thread.ifPresent(Thread::interrupt);
    CompletableFuture<Set<Long>> open =
        requested.getAndSet(CompletableFuture.completedFuture(Set.of()));
    if (open != null) {
      open.complete(Set.of());
    }
  }
}
