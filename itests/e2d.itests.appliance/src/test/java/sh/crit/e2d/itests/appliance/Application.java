package sh.crit.e2d.itests.appliance;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A program that knows all members, and uses them as etcd's own client does: eight writers, a watch
 * of their keys, and a lock on a lease. No write is repeated.
 */
final class Application implements AutoCloseable {
  private static final long RENEWAL_MILLIS = 1000;
  private static final int WRITERS = 8;
  private static final int VALUE = 20_000;
  private static final long RECONNECT_MILLIS = 500;

  private final ManagedChannel channel;
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(WRITERS + 2);
  private final AtomicReference<Disturbance> period = new AtomicReference<>(new Disturbance(0));
  private volatile StreamObserver<LeaseKeepAliveRequest> renewals;
  private volatile long renewedNanos;
  private volatile long watchedRevision;

  Application(List<String> clientUrls) {
    channel = AllMembers.channel(clientUrls);
  }

  private KVGrpc.KVBlockingStub kv(long seconds) {
    return KVGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest.Builder put(String key, ByteString value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(value);
  }

  /** Leaves so much in the database, and so much free space in its file. */
  void fill(int megabytes, int free) {
    Random random = new Random(1);
    byte[] value = new byte[VALUE];
    for (int megabyte = 0; megabyte < megabytes + free; megabyte++) {
      TxnRequest.Builder all = TxnRequest.newBuilder();
      for (int i = 0; i < 1_000_000 / VALUE; i++) {
        random.nextBytes(value);
        String key = (megabyte < free ? "gone/" : "kept/") + megabyte + "/" + i;
        all.addSuccess(RequestOp.newBuilder().setRequestPut(put(key, ByteString.copyFrom(value))));
      }
      var _ = kv(60).txn(all.build());
    }
    DeleteRangeRequest gone =
        DeleteRangeRequest.newBuilder().setKey(bytes("gone/")).setRangeEnd(bytes("gone0")).build();
    long revision = kv(60).deleteRange(gone).getHeader().getRevision();
    var _ =
        kv(60)
            .compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** Takes the lock, and begins to watch and to write. */
  void start(Duration lockLife) {
    long lease =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(lockLife.toSeconds()).build())
            .getID();
    var locked = kv(20).put(put("lock", bytes("held")).setLease(lease).build()).getHeader();
    period.set(new Disturbance(locked.getRaftTerm()));
    watchedRevision = locked.getRevision();
    renewedNanos = System.nanoTime();
    keepAlive();
    watch();
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    every(RENEWAL_MILLIS, () -> renewals.onNext(renewal));
    for (int writer = 0; writer < WRITERS; writer++) {
      String key = "written/" + writer;
      every(20, () -> write(key));
    }
  }

  private void every(long millis, Runnable task) {
    var _ = threads.scheduleWithFixedDelay(task, 0, millis, TimeUnit.MILLISECONDS);
  }

  private void write(String key) {
    long begin = System.nanoTime();
    try {
      var answer = kv(20).put(put(key, bytes(Long.toString(begin))).build());
      period.get().written(begin, answer.getHeader().getRaftTerm());
    } catch (StatusRuntimeException e) {
      period.get().failed(begin, e.getMessage());
    }
  }

  private void keepAlive() {
    renewals =
        LeaseGrpc.newStub(channel)
            .withWaitForReady()
            .leaseKeepAlive(reopened(this::renewed, this::keepAlive));
  }

  private void renewed(LeaseKeepAliveResponse answer) {
    if (answer.getTTL() > 0) {
      period.get().renewed(renewedNanos, answer.getHeader().getRaftTerm());
      renewedNanos = System.nanoTime();
    }
  }

  private void watch() {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(bytes("written/"))
            .setRangeEnd(bytes("written0"))
            .setStartRevision(watchedRevision + 1);
    WatchGrpc.newStub(channel)
        .withWaitForReady()
        .watch(reopened(this::watched, this::watch))
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  private void watched(WatchResponse answer) {
    for (Event event : answer.getEventsList()) {
      watchedRevision = event.getKv().getModRevision();
      period.get().watched(Long.parseLong(event.getKv().getValue().toStringUtf8()));
    }
  }

  private <T> StreamObserver<T> reopened(Consumer<T> each, Runnable open) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T answer) {
        each.accept(answer);
      }

      @Override
      public void onError(Throwable failure) {
        onCompleted();
      }

      @Override
      public void onCompleted() {
        if (!threads.isShutdown()) {
          var _ = threads.schedule(open, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
        }
      }
    };
  }

  /** Whether etcd has renewed the lease since that reading of {@link System#nanoTime}. */
  boolean isRenewedSince(long nanos) {
    return renewedNanos - nanos > 0;
  }

  boolean holdsLock() {
    return kv(20).range(RangeRequest.newBuilder().setKey(bytes("lock")).build()).getCount() == 1;
  }

  /** What happened since the start, or since this was last called. */
  Disturbance endPeriod() {
    return period.getAndUpdate(Disturbance::next);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    channel.shutdownNow();
  }
}
