package sh.crit.e2d.etcd.internal.changes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.client.ChannelPool;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges.Change;
import sh.crit.e2d.spi.etcd.EtcdChanges.Put;
import sh.crit.e2d.spi.etcd.EtcdChanges.Revision;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.etcd.EtcdStandby.LocalChange;
import sh.crit.e2d.spi.etcd.EtcdStandby.Position;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;

/**
 * Applies the revisions of a primary to a standby, each in a transaction of its own while that is
 * quick enough.
 *
 * <p>The primary commits many writes at once, and one transaction after the other would not keep up
 * with that. Then neighbours share a transaction, and so a revision. Watchers still see them in
 * order. Two changes of one key never share one, nor do two new keys with leases: locks and
 * elections queue by the revision of such keys.
 */
public final class LiveMirror implements EtcdStandby.Mirror {

  private static final String OPERATION = "etcd.mirror";
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /**
   * Revisions are applied within a quarter of the time that they were made in, and these bounds.
   */
  private static final long LEAST_MILLIS = 100;

  private static final long MOST_MILLIS = 500;
  private static final int MOST_SHARED = 256;
  private static final int MOST_SHARED_BYTES = 1 << 20;

  private final String url;
  private final ChannelPool channels;
  private final StandbyLeases leases;
  private long latencyNanos = 1;

  /** Up to this revision of the standby there is no local change; 0 before the first check. */
  private long checked;

  public LiveMirror(String url, ChannelPool channels) {
    this.url = url;
    this.channels = channels;
    this.leases = new StandbyLeases(url, channels);
  }

  private UnaryCalls calls() throws E2dException {
    return new UnaryCalls(OPERATION, url, channels, DEADLINE);
  }

  @Override
  public void apply(State read, List<Revision> revisions, Map<Long, Long> ttls)
      throws E2dException {
    Revision first = revisions.get(0);
    long span = Duration.between(first.observed(), last(revisions).observed()).toMillis();
    long millis = Math.min(Math.max(span / 4, LEAST_MILLIS), MOST_MILLIS);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    Position at = read.position();
    while (at.revision() >= first.number() - 1 && at.revision() < last(revisions).number()) {
      List<Revision> rest =
          revisions.subList((int) (at.revision() - first.number() + 1), revisions.size());
      long transactions = Math.max(1, (end - System.nanoTime()) / latencyNanos);
      List<Revision> batch = shared(rest, (int) ((rest.size() + transactions - 1) / transactions));
      TxnResponse answer = transact(read.roleRevision(), at, batch, ttls);
      if (answer.getSucceeded()) {
        at = position(last(batch));
        continue;
      }
      RangeResponse keys = answer.getResponses(0).getResponseRange();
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

  /** The first revisions that may share a transaction: at least one, and at most those wanted. */
  static List<Revision> shared(List<Revision> revisions, int wanted) {
    Set<Bytes> keys = new HashSet<>();
    long bytes = 0;
    boolean queued = false;
    int count = 0;
    for (; count < Math.min(Math.min(wanted, MOST_SHARED), revisions.size()); count++) {
      boolean fits = true;
      boolean queues = false;
      for (Change change : revisions.get(count).changes()) {
        fits &= keys.add(change.key());
        queues |= change instanceof Put put && put.lease() != 0 && put.version() == 1;
        bytes += (long) change.key().size() + (change instanceof Put put ? put.value().size() : 0);
      }
      if (count > 0 && (!fits || (queued && queues) || bytes > MOST_SHARED_BYTES)) {
        break;
      }
      queued |= queues;
    }
    return revisions.subList(0, count);
  }

  private TxnResponse transact(
      long role, Position before, List<Revision> batch, Map<Long, Long> ttls) throws E2dException {
    try {
      UnaryCalls calls = calls();
      for (Revision revision : batch) {
        leases.grant(calls, revision, ttls);
      }
      long begun = System.nanoTime();
      TxnResponse answer = calls.transact(request(role, before, batch));
      latencyNanos += (System.nanoTime() - begun - latencyNanos) / 4;
      if (answer.getSucceeded()) {
        checked += answer.getHeader().getRevision() == checked + 1 ? 1 : 0;
        answer.getResponsesList().stream()
            .flatMap(each -> each.getResponseDeleteRange().getPrevKvsList().stream())
            .forEach(key -> leases.mayBeUnused(key.getLease()));
      }
      return answer;
    } catch (E2dException e) {
      leases.forgetGranted();
      throw e;
    }
  }

  private static TxnRequest request(long role, Position before, List<Revision> batch) {
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addCompare(StandbyKeys.roleIs(role))
            .addCompare(StandbyKeys.positionIs(before))
            .addFailure(RequestOp.newBuilder().setRequestRange(StandbyKeys.all()));
    batch.stream()
        .flatMap(revision -> revision.changes().stream())
        .filter(change -> !StandbyKeys.isOwn(change.key()))
        .forEach(change -> LiveReplay.add(request, change));
    // They tell their leases. Many values at once might not fit the heap.
    request.getSuccessBuilderList().stream()
        .filter(RequestOp.Builder::hasRequestDeleteRange)
        .limit(8)
        .forEach(delete -> delete.getRequestDeleteRangeBuilder().setPrevKv(true));
    return request.addSuccess(StandbyKeys.put(position(last(batch)))).build();
  }

  private static Position position(Revision revision) {
    return new Position(revision.number(), revision.observed().toEpochMilli());
  }

  @Override
  public Optional<LocalChange> localChange(State read) throws E2dException {
    if (checked == 0) {
      RangeResponse keys = calls().range(StandbyKeys.all());
      KeyValue position =
          StandbyKeys.find(keys, StandbyKeys.POSITION).orElse(KeyValue.getDefaultInstance());
      // Before the first change, all that happened since the restore is unchecked.
      checked = position.getVersion() == 1 ? read.position().revision() : position.getModRevision();
    }
    while (checked < read.revision()) {
      Optional<LocalChange> found = scan(read.revision());
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Reads the revisions up to the last one, or finds out that the first ones are compacted. */
  private Optional<LocalChange> scan(long last) throws E2dException {
    Bytes position = Bytes.of(StandbyKeys.POSITION.toByteArray());
    try (WatchFeed feed = WatchFeed.open(url, channels, checked + 1, DEADLINE)) {
      try {
        while (checked < last) {
          Revision revision = feed.require(DEADLINE);
          List<Change> changes = revision.changes();
          Optional<Change> local =
              changes.stream().filter(change -> !StandbyKeys.isOwn(change.key())).findFirst();
          if (local.isPresent() && !changes.get(changes.size() - 1).key().equals(position)) {
            return Optional.of(
                new LocalChange(local.get().key(), revision.number(), isExpiry(revision)));
          }
          checked = revision.number();
        }
      } catch (E2dException e) {
        if (e.code() != ErrorCode.COMPACTED) {
          throw e;
        }
        checked = feed.compacted();
      }
      return Optional.empty();
    }
  }

  private boolean isExpiry(Revision revision) throws E2dException {
    if (revision.changes().stream().anyMatch(change -> change instanceof Put)) {
      return false;
    }
    RangeRequest before =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(revision.changes().get(0).key().toArray()))
            .setRevision(revision.number() - 1)
            .build();
    return calls().range(before).getKvsList().stream().anyMatch(key -> key.getLease() != 0);
  }

  @Override
  public void dropUnusedLeases(State read) throws E2dException {
    leases.dropUnused(read);
  }
}
