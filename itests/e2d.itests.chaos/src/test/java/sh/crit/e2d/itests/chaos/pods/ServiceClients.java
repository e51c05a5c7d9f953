package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import sh.crit.e2d.itests.chaos.Waits;

/**
 * An application that knows only the Service. It holds a lock, writes steadily, watches its writes,
 * and reads through the quorum. Like etcd's own client, it waits for a connection.
 */
final class ServiceClients {
  private static final int WRITERS = 3;
  private static final int LEASE_SECONDS = 30;

  /** Longer than etcd's own limit: 5 seconds and twice the election timeout. */
  private static final long DEADLINE_SECONDS = 26;

  /** An election fits into this time, but DNS does not forget an address in it. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(12);

  private final PlayedCluster cluster;
  private final Function<String, ManagedChannel> connect;
  private final String service;
  private final String prefix = "/" + UUID.randomUUID();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> watched = ConcurrentHashMap.newKeySet();
  private final List<Failure> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong slowestWrite = new AtomicLong();
  private final AtomicLong longestSilence = new AtomicLong();
  private final AtomicLong lastRead = new AtomicLong();
  private final AtomicLong watchedRevision = new AtomicLong();
  private final Semaphore writing = new Semaphore(WRITERS, true);
  private volatile long lease;
  private volatile ByteString lock;
  private volatile List<Member> members = List.of();
  private volatile boolean running = true;
  private volatile boolean outage;
  private volatile boolean locked;

  /** A write that was not acknowledged, and was repeated. */
  record Failure(String writer, String error) {}

  /** One round of a client. */
  private interface Round {
    void on(ManagedChannel channel) throws InterruptedException;
  }

  /**
   * Takes the lock and starts all clients.
   *
   * @param connect opens a channel to an address
   */
  ServiceClients(
      PlayedCluster cluster, String serviceName, Function<String, ManagedChannel> connect) {
    this.cluster = cluster;
    this.connect = connect;
    service = cluster.api.get(CORE + "/services/" + serviceName).text("spec.clusterIP");
    watchedRevision.set(takeLock());
    lastRead.set(System.nanoTime());
    repeat(1000, this::keepAlive);
    repeat(200, this::watch);
    repeat(200, this::checkQuorum);
    for (int i = 0; i < WRITERS; i++) {
      String writer = "w" + i;
      AtomicLong count = new AtomicLong();
      repeat(100, channel -> write(channel, writer, count));
    }
  }

  /** Returns the revision at which it has the lock. */
  private long takeLock() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
    lease = ask(service, c -> patient(LeaseGrpc.newBlockingStub(c)).leaseGrant(grant)).getID();
    LockRequest request = LockRequest.newBuilder().setName(key("-lock")).setLease(lease).build();
    LockResponse answer = ask(service, c -> patient(LockGrpc.newBlockingStub(c)).lock(request));
    lock = answer.getKey();
    return answer.getHeader().getRevision();
  }

  private void repeat(int pauseMillis, Round round) {
    cluster.journal.aside(
        () -> {
          ManagedChannel channel = connect.apply(service);
          while (running) {
            try {
              round.on(channel);
            } catch (StatusRuntimeException e) {
              // After an outage, gRPC would wait longer than the lease lasts.
              channel.resetConnectBackoff();
            }
            Waits.pass(Duration.ofMillis(pauseMillis));
          }
          channel.shutdownNow();
        });
  }

  private void write(ManagedChannel channel, String writer, AtomicLong count)
      throws InterruptedException {
    ByteString key = key("/" + writer + "/" + count.get());
    writing.acquire();
    long begin = System.nanoTime();
    try {
      var unused =
          patient(KVGrpc.newBlockingStub(channel)).put(PutRequest.newBuilder().setKey(key).build());
      acknowledged.add(key.toStringUtf8());
      count.incrementAndGet();
      slowestWrite.accumulateAndGet(System.nanoTime() - begin, Math::max);
    } catch (StatusRuntimeException e) {
      failures.add(new Failure(writer, e.getMessage()));
      cluster.journal.say(writer + " repeats a write after " + e.getMessage());
    } finally {
      writing.release();
    }
  }

  private void keepAlive(ManagedChannel channel) {
    var unused =
        ClientCalls.blockingUnaryCall(
            channel,
            LeaseGrpc.getLeaseKeepAliveMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(3, TimeUnit.SECONDS),
            LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  /** Continues behind the last event, until the connection ends. */
  private void watch(ManagedChannel channel) {
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder()
            .setKey(key("/"))
            .setRangeEnd(key("0"))
            .setStartRevision(watchedRevision.get() + 1)
            .build();
    Iterator<WatchResponse> answers =
        ClientCalls.blockingServerStreamingCall(
            channel,
            WatchGrpc.getWatchMethod(),
            CallOptions.DEFAULT,
            WatchRequest.newBuilder().setCreateRequest(create).build());
    while (running && answers.hasNext()) {
      WatchResponse answer = answers.next();
      if (answer.getCanceled()) {
        assertTrue(outage, "the watch was cancelled: " + answer);
        cluster.journal.say("the watch is told of a compaction at " + answer.getCompactRevision());
        watchedRevision.accumulateAndGet(answer.getCompactRevision(), Math::max);
        return;
      }
      for (Event event : answer.getEventsList()) {
        long revision = event.getKv().getModRevision();
        assertTrue(watchedRevision.getAndSet(revision) < revision, "the watch went back");
        watched.add(event.getKv().getKey().toStringUtf8());
      }
    }
  }

  /** A majority of the voters must run, and a linearizable read must find the lock. */
  private void checkQuorum(ManagedChannel channel) {
    boolean excused = outage;
    if (!excused) {
      long silence = longestSilence.accumulateAndGet(System.nanoTime() - lastRead.get(), Math::max);
      assertTrue(silence < MAX_SILENCE.toNanos(), "no quorum answers");
      List<String> voters =
          members.stream().filter(each -> !each.getIsLearner()).map(Member::getName).toList();
      long up =
          cluster.kubelet.pods().stream()
              .filter(pod -> pod.running() && voters.contains(pod.name))
              .count();
      assertTrue(
          voters.isEmpty() || up > voters.size() / 2, "only " + up + " of " + voters + " run");
    }
    RangeRequest read = RangeRequest.newBuilder().setKey(lock).build();
    locked =
        KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(2, TimeUnit.SECONDS)
                .range(read)
                .getCount()
            == 1;
    assertTrue(locked || excused, "the lock is lost");
    long now = System.nanoTime();
    long silence = now - lastRead.getAndSet(now);
    longestSilence.accumulateAndGet(excused ? 0 : silence, Math::max);
    members =
        ClusterGrpc.newBlockingStub(channel)
            .withDeadlineAfter(2, TimeUnit.SECONDS)
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList();
  }

  /** Holds the writers back during work that ends the quorum on purpose. The others go on. */
  void duringOutage(Journal.Work work) throws Exception {
    writing.acquire(WRITERS);
    awaitWatch();
    outage = true;
    work.run();
    long end = System.nanoTime();
    cluster.journal.await("a read", () -> lastRead.get() - end > 0);
    if (!locked) {
      cluster.journal.say(
          "the lease has run out, and the lock is taken anew at revision " + takeLock());
    }
    writing.release(WRITERS);
    awaitWrites();
    outage = false;
  }

  /** Returns when some more writes have been acknowledged and watched. */
  void awaitWrites() {
    int before = acknowledged.size();
    cluster.journal.await("writes", () -> acknowledged.size() > before + 20);
    awaitWatch();
  }

  private void awaitWatch() {
    Set<String> due = Set.copyOf(acknowledged);
    cluster.journal.await("the watch to see each write", () -> watched.containsAll(due));
  }

  /** Checks that the watch and each of these pods have all writes that were acknowledged. */
  void assertNothingLost(List<PlayedPod> pods) {
    awaitWrites();
    RangeRequest all = RangeRequest.newBuilder().setKey(key("/")).setRangeEnd(key("0")).build();
    for (PlayedPod pod : pods) {
      Set<String> lost = new HashSet<>(acknowledged);
      ask(
              pod.address(),
              c ->
                  patient(KVGrpc.newBlockingStub(c))
                      .withMaxInboundMessageSize(Integer.MAX_VALUE)
                      .range(all))
          .getKvsList()
          .forEach(each -> lost.remove(each.getKey().toStringUtf8()));
      assertEquals(0, lost.size(), "acknowledged writes that " + pod.name + " has lost");
    }
    cluster.journal.requireNoFailure();
  }

  List<Failure> failures() {
    return List.copyOf(failures);
  }

  int writes() {
    return acknowledged.size();
  }

  /** Tells what the clients have suffered since the last call. */
  String takeFigures() {
    String text =
        "%d repeated, slowest write %d ms, longest time between reads %d ms"
            .formatted(
                failures.size(),
                slowestWrite.getAndSet(0) / 1_000_000,
                longestSilence.getAndSet(0) / 1_000_000);
    failures.clear();
    return text;
  }

  /** Returns the members as they were at the last read. */
  List<Member> members() {
    return members;
  }

  StatusResponse status(PlayedPod pod) {
    return ask(
        pod.address(),
        c ->
            patient(MaintenanceGrpc.newBlockingStub(c)).status(StatusRequest.getDefaultInstance()));
  }

  void stop() {
    running = false;
  }

  private <T> T ask(String address, Function<ManagedChannel, T> call) {
    ManagedChannel channel = connect.apply(address);
    try {
      return call.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private ByteString key(String rest) {
    return ByteString.copyFromUtf8(prefix + rest);
  }

  private static <S extends AbstractStub<S>> S patient(S stub) {
    return stub.withWaitForReady().withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }
}
