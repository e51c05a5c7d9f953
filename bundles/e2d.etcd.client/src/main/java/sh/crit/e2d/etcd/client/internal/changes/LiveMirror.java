package sh.crit.e2d.etcd.client.internal.changes;

import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.LocalChange;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Applies the revisions of a primary cluster to a standby cluster. Each revision gets its own
 * transaction, as long as that is fast enough.
 *
 * <p>The primary commits many writes at once, and sequential transactions may not keep up.
 * Consecutive revisions then share a transaction, and so become one revision on the standby.
 * Watchers still see the changes in order. Revisions never share a transaction if they change the
 * same key. Nor do they if both create a key with a lease, because locks and elections order their
 * waiters by the revisions of such keys.
 */
public final class LiveMirror implements EtcdStandby.Mirror {

  private static final String OPERATION = "etcd.mirror";
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /**
   * The time budget for applying a list of revisions is a quarter of the time in which the primary
   * made them, clamped to these bounds.
   */
  private static final long MIN_MILLIS = 100;

  private static final long MAX_MILLIS = 500;
  private static final int MAX_SHARED = 256;
  private static final int MAX_SHARED_BYTES = 1 << 20;

  private final String url;
  private final ChannelPool channels;
  private final StandbyLeases leases;
  private long latencyNanos = 1;

  /**
   * The standby's revision up to which no local change (one that did not come from the primary) was
   * found; 0 before the first check.
   */
  private long checked;

  public LiveMirror(String url, ChannelPool channels) {
    this.url = url;
    this.channels = channels;
    this.leases = new StandbyLeases(url, channels);
  }

  private UnaryCalls calls() {
    return new UnaryCalls(OPERATION, url, channels, DEADLINE);
  }

  @Override
  public void apply(State read, List<Revision> revisions, Map<Long, Long> ttls)
      throws E2dException {
    Revision first = revisions.get(0);
    long span = Duration.between(first.observed(), last(revisions).observed()).toMillis();
    long millis = Math.min(Math.max(span / 4, MIN_MILLIS), MAX_MILLIS);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    Position at = read.position();
    while (at.revision() >= first.number() - 1 && at.revision() < last(revisions).number()) {
      List<Revision> rest =
          revisions.subList((int) (at.revision() - first.number() + 1), revisions.size());
      long transactions = Math.max(1, (end - System.nanoTime()) / latencyNanos);
      List<Revision> batch = shared(rest, (int) ((rest.size() + transactions - 1) / transactions));
      Optional<GetResponse> refusal = transact(read.roleRevision(), at, batch, ttls);
      if (refusal.isEmpty()) {
        at = MirrorStep.position(last(batch));
        continue;
      }
      GetResponse keys = refusal.get();
      if (StandbyKeys.roleRevision(keys) != read.roleRevision()) {
        return;
      }
      if (StandbyKeys.position(keys).equals(at)) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            OPERATION,
            url,
            "the primary's changes after revision " + at.revision() + " do not fit the keys here");
      }
      at = StandbyKeys.position(keys);
    }
  }

  private static Revision last(List<Revision> revisions) {
    return revisions.get(revisions.size() - 1);
  }

  /**
   * Returns the leading revisions that may share a transaction: at least one, and at most {@code
   * wanted}.
   */
  static List<Revision> shared(List<Revision> revisions, int wanted) {
    Set<Bytes> keys = new HashSet<>();
    long bytes = 0;
    boolean queued = false;
    int count = 0;
    for (; count < Math.min(Math.min(wanted, MAX_SHARED), revisions.size()); count++) {
      if (RevisionEncoder.isLarge(revisions.get(count).changes())) {
        return revisions.subList(0, Math.max(count, 1));
      }
      boolean fits = true;
      boolean queues = false;
      for (Change change : revisions.get(count).changes()) {
        fits &= keys.add(change.key());
        queues |= change instanceof Put put && put.lease() != 0 && put.version() == 1;
        bytes += (long) change.key().size() + (change instanceof Put put ? put.value().size() : 0);
      }
      if (!fits || (queued && queues) || bytes > MAX_SHARED_BYTES) {
        return revisions.subList(0, Math.max(count, 1));
      }
      queued |= queues;
    }
    return revisions.subList(0, count);
  }

  /**
   * Applies a batch of revisions. Returns empty on success. If etcd refuses the batch, returns the
   * keys with the standby's current role and position (the last revision applied from the primary).
   */
  private Optional<GetResponse> transact(
      long role, Position before, List<Revision> batch, Map<Long, Long> ttls) throws E2dException {
    try {
      UnaryCalls calls = calls();
      for (Revision revision : batch) {
        leases.grant(calls, revision, ttls);
      }
      long begun = System.nanoTime();
      Optional<GetResponse> refusal =
          new MirrorStep(calls, role, before, this::applied).apply(batch);
      if (!RevisionEncoder.isLarge(batch.get(0).changes())) {
        latencyNanos += (System.nanoTime() - begun - latencyNanos) / 4;
      }
      return refusal;
    } catch (E2dException e) {
      leases.forgetGranted();
      throw e;
    }
  }

  private void applied(ChangeRequest.Answer answer) {
    checked += answer.revision() == checked + 1 ? 1 : 0;
    answer.reads().stream()
        .flatMap(read -> read.getResponseRange().getKvsList().stream())
        .forEach(key -> leases.mayBeUnused(key.getLease()));
  }

  @Override
  public Optional<LocalChange> localChange(State read) throws E2dException {
    if (checked == 0) {
      GetResponse keys = calls().standbyKeys();

      // If the position key was written only once, nothing has been mirrored yet. Then check every
      // revision since the standby was restored from a backup.
      checked =
          StandbyKeys.find(keys, StandbyKeys.POSITION)
              .map(key -> key.getVersion() == 1 ? read.position().revision() : key.getModRevision())
              .orElse(0L);
    }
    while (checked < read.revision()) {
      Optional<LocalChange> found = scan(read.revision());
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /**
   * Scans the revisions up to {@code last} for a local change. If some are compacted, it counts
   * them as checked and returns empty, so that the caller scans again from there.
   */
  private Optional<LocalChange> scan(long last) throws E2dException {
    try (WatchCall watch = WatchCall.open(url, channels, checked + 1, DEADLINE)) {
      try {
        while (checked < last) {
          long revision = watch.nextRevision();
          Optional<LocalChange> found = localChange(watch, revision);
          if (found.isPresent()) {
            return found;
          }
          checked = revision;
        }
      } catch (E2dException e) {
        if (e.code() != ErrorCode.COMPACTED) {
          throw e;
        }
        checked = watch.compacted();
      }
      return Optional.empty();
    }
  }

  /**
   * Reads one revision, and returns it as a local change unless it was mirrored or changes only
   * e2d's own keys. A mirrored revision ends with a write of the position key.
   */
  private Optional<LocalChange> localChange(WatchCall watch, long revision) throws E2dException {
    Bytes position = WatchCall.bytes(StandbyKeys.POSITION);
    Optional<Bytes> local = Optional.empty();
    boolean mirrored = false;
    boolean puts = false;
    for (Optional<Change> next = watch.nextChange(); next.isPresent(); next = watch.nextChange()) {
      Bytes key = next.get().key();
      if (local.isEmpty() && !StandbyKeys.isOwn(key)) {
        local = Optional.of(key);
      }
      mirrored = key.equals(position);
      puts |= next.get() instanceof Put;
    }
    return local.isEmpty() || mirrored
        ? Optional.empty()
        : Optional.of(
            new LocalChange(local.get(), revision, !puts && hadLease(local.get(), revision)));
  }

  private boolean hadLease(Bytes key, long revision) throws E2dException {
    GetOption.Builder before = GetOption.builder().withRevision(revision - 1);
    return calls().get(RevisionEncoder.string(key), before).getKvs().stream()
        .anyMatch(found -> found.getLease() != 0);
  }

  @Override
  public boolean hasBegunNext() throws E2dException {
    return StandbyKeys.hasBegunNext(calls().standbyKeys());
  }

  @Override
  public void dropUnusedLeases(State read) throws E2dException {
    leases.dropUnused(read);
  }
}
