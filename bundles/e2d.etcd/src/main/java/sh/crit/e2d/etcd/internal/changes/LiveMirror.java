package sh.crit.e2d.etcd.internal.changes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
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
 * Applies the revisions of a primary to a standby.
 *
 * <p>The primary commits many writes at once; one transaction after the other would not keep up. So
 * several are under way, a little apart. etcd may still take them in another order: then the one
 * that came early fails on the position, and is sent again with fewer beside it.
 */
public final class LiveMirror implements EtcdStandby.Mirror {

  private static final String OPERATION = "etcd.mirror";
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final int WIDEST_WINDOW = 16;

  /** So many transactions in order allow one more under way. */
  private static final int STREAK = 24;

  private final String url;
  private final ChannelPool channels;
  private final StandbyLeases leases;
  private int window = 1;
  private int inOrder;
  private long latencyNanos;
  private long sentNanos;

  /** Up to this revision of the standby there is no local change; 0 before the first check. */
  private long checked;

  private record Sent(CompletableFuture<TxnResponse> answer, long nanos) {}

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
    UnaryCalls calls = calls();
    Position at = read.position();
    long first = revisions.get(0).number();
    while (at.revision() >= first - 1 && at.revision() - first + 1 < revisions.size()) {
      List<Revision> rest = revisions.subList((int) (at.revision() - first + 1), revisions.size());
      try {
        if (run(calls, read.roleRevision(), at, rest, ttls)) {
          return;
        }
      } catch (E2dException e) {
        leases.forgetGranted();
        throw e;
      }
      RangeResponse keys = calls.range(StandbyKeys.all());
      if (StandbyKeys.roleRevision(keys) != read.roleRevision()) {
        return;
      }
      at = StandbyKeys.position(keys);
    }
  }

  /** Returns false after a transaction that did not find the position before it. */
  private boolean run(
      UnaryCalls calls, long role, Position from, List<Revision> revisions, Map<Long, Long> ttls)
      throws E2dException {
    Deque<Sent> sent = new ArrayDeque<>();
    int done = 0;
    while (done < revisions.size()) {
      int next = done + sent.size();
      if (next < revisions.size()
          && sent.size() < window
          && (sent.isEmpty() || !sent.peek().answer().isDone())) {
        leases.grant(calls, revisions.get(next), ttls);
        Position before = next == 0 ? from : position(revisions.get(next - 1));
        sent.add(send(calls, request(role, before, revisions.get(next)), sent.size()));
        continue;
      }
      TxnResponse answer = receive(calls, sent.remove());
      if (!answer.getSucceeded()) {
        for (Sent later : sent) {
          TxnResponse unused = receive(calls, later);
        }
        requireFit(answer, role, revisions.get(done));
        window = Math.max(1, window / 2);
        inOrder = 0;
        return false;
      }
      done++;
      window = Math.min(WIDEST_WINDOW, ++inOrder % STREAK == 0 ? window + 1 : window);
    }
    return true;
  }

  private Sent send(UnaryCalls calls, TxnRequest request, int underWay) throws E2dException {
    if (underWay > 0) {
      LockSupport.parkNanos(sentNanos + latencyNanos / (window + 1) - System.nanoTime());
    }
    sentNanos = System.nanoTime();
    return new Sent(calls.begin(request), sentNanos);
  }

  private TxnResponse receive(UnaryCalls calls, Sent sent) throws E2dException {
    TxnResponse answer = calls.await(sent.answer());
    // A pause of etcd must not slow down what follows it.
    long took = Math.min(System.nanoTime() - sent.nanos(), 2 * latencyNanos + 1_000_000);
    latencyNanos += (took - latencyNanos) / 8;
    if (answer.getSucceeded()) {
      checked += answer.getHeader().getRevision() == checked + 1 ? 1 : 0;
      answer.getResponsesList().stream()
          .flatMap(each -> each.getResponseDeleteRange().getPrevKvsList().stream())
          .forEach(key -> leases.mayBeUnused(key.getLease()));
    }
    return answer;
  }

  private static TxnRequest request(long role, Position before, Revision revision) {
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addCompare(StandbyKeys.roleIs(role))
            .addCompare(StandbyKeys.positionIs(before))
            .addFailure(RequestOp.newBuilder().setRequestRange(StandbyKeys.all()));
    for (Change change : revision.changes()) {
      if (!StandbyKeys.isOwn(change.key())) {
        LiveReplay.add(request, change);
      }
    }
    if (request.getSuccessCount() == 1 && request.getSuccess(0).hasRequestDeleteRange()) {
      // Tells the lease of the key. Many values at once might not fit the heap.
      request.getSuccessBuilder(0).getRequestDeleteRangeBuilder().setPrevKv(true);
    }
    return request.addSuccess(StandbyKeys.put(position(revision))).build();
  }

  private static Position position(Revision revision) {
    return new Position(revision.number(), revision.observed().toEpochMilli());
  }

  private void requireFit(TxnResponse failed, long role, Revision revision) throws E2dException {
    RangeResponse keys = failed.getResponses(0).getResponseRange();
    if (StandbyKeys.roleRevision(keys) == role
        && StandbyKeys.position(keys).revision() == revision.number() - 1) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          OPERATION,
          url,
          "revision " + revision.number() + " of the primary does not fit the keys here");
    }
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
