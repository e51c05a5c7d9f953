package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.testkit.net.FreePorts;

/** Calls against gRPC's own server, which counts its connections. */
@Timeout(60)
class ChannelPoolTest {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final ByteSequence KEY = ByteSequence.from("key", UTF_8);

  private final EtcdClient client = new EtcdClient(PemFiles.NONE);
  private final AtomicInteger connections = new AtomicInteger();
  private final ChannelPool channels = new ChannelPool(PemFiles.NONE);
  private final AtomicInteger requests = new AtomicInteger();
  private volatile Consumer<StreamObserver<StatusResponse>> script = version("3.5");
  private Server server;
  private String url;

  private static Consumer<StreamObserver<StatusResponse>> version(String version) {
    return answer -> {
      answer.onNext(StatusResponse.newBuilder().setVersion(version).build());
      answer.onCompleted();
    };
  }

  private final class Member extends MaintenanceGrpc.MaintenanceImplBase
      implements ServerInterceptor {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
      script.accept(answer);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      requests.incrementAndGet();
      return next.startCall(call, headers);
    }
  }

  private static final class Leaderless extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onError(Status.UNAVAILABLE.withDescription("no leader").asException());
    }
  }

  @BeforeEach
  void serve() throws IOException {
    serveAt(FreePorts.next());
  }

  private void serveAt(int port) throws IOException {
    ServerTransportFilter counter =
        new ServerTransportFilter() {
          @Override
          public Attributes transportReady(Attributes attributes) {
            connections.incrementAndGet();
            return attributes;
          }
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .addService(new Member())
            .addService(new Leaderless())
            .intercept(new Member())
            .addTransportFilter(counter)
            .build()
            .start();
    url = "http://localhost:" + server.getPort();
  }

  @AfterEach
  void end() throws InterruptedException {
    client.close();
    channels.close();
    server.shutdownNow().awaitTermination();
  }

  private E2dException failure(Duration time) {
    return assertThrows(E2dException.class, () -> client.cluster().status(url, time));
  }

  private String askVersion() throws E2dException {
    return channels.call(
        "test",
        url,
        Deadline.after(TIME),
        ErrorCode.UNREACHABLE,
        member ->
            MaintenanceGrpc.newBlockingStub(member.channel())
                .status(StatusRequest.getDefaultInstance())
                .getVersion());
  }

  @Test
  void callsGoOnAfterTheirThreadHasEnded() throws E2dException {
    assertEquals("3.5", askVersion());

    assertTrue(channels.transport(url).end());

    assertEquals("3.5", askVersion());
  }

  @Test
  void callsDoNotWaitForTheThreadThatReceivesASnapshot() throws E2dException {
    Semaphore busy = new Semaphore(0);
    MemberClient receiver = channels.openForSnapshot(url, TIME);
    // Once it is connected, callbacks come from the connection's own thread.
    MaintenanceGrpc.newBlockingStub(receiver.channel()).status(StatusRequest.getDefaultInstance());
    var call = receiver.channel().newCall(MaintenanceGrpc.getStatusMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(StatusResponse answer) {
            busy.acquireUninterruptibly();
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(StatusRequest.getDefaultInstance());
    call.halfClose();
    try {
      await().atMost(TIME).until(busy::hasQueuedThreads);
      assertEquals("3.5", askVersion());
    } finally {
      busy.release();
    }
  }

  @Test
  void anInterruptedCallerSendsNothing() throws E2dException {
    assertEquals("3.5", askVersion());

    Thread.currentThread().interrupt();
    assertThrows(E2dException.class, this::askVersion);

    assertTrue(Thread.interrupted());
    assertEquals("3.5", askVersion());
    assertEquals(List.of(2, 1), List.of(requests.get(), connections.get()));
  }

  @Test
  void aCallWhoseTimeHasPassedIsNotSent() throws Exception {
    client.cluster().status(url, TIME);

    assertEquals(ErrorCode.UNREACHABLE, failure(Duration.ofNanos(1)).code());

    client.cluster().status(url, TIME);
    assertEquals(2, requests.get());
    assertEquals(1, connections.get());
  }

  @Test
  void oneConnectionServesRefusalsAndMoreThanItsWindow() throws Exception {
    script =
        answer -> answer.onError(Status.UNAVAILABLE.withDescription("no leader").asException());
    assertEquals(ErrorCode.NO_QUORUM, failure(TIME).code());

    String text = "3".repeat(NettyTransport.WINDOW / 7);
    script = version(text);
    for (int i = 0; i < 20; i++) {
      assertEquals(text, client.cluster().status(url, TIME).version());
    }
    assertEquals(1, connections.get());
  }

  @Test
  void aLateAnswerIsNotTakenForTheNextOne() throws Exception {
    client.cluster().status(url, TIME);
    script = answer -> {};
    E2dException late = failure(Duration.ofMillis(50));
    assertEquals(ErrorCode.UNREACHABLE, late.code());
    assertEquals(url + ": no answer in time", late.getMessage());

    script = version("next");
    assertEquals("next", client.cluster().status(url, TIME).version());
    assertEquals(2, connections.get());
  }

  /** A stopping etcd waits seconds for the answer to its ping, in which it serves nobody. */
  @Test
  void anIdleConnectionAnswersAPing() throws Exception {
    CompletableFuture<ScriptedMember.Answer> connection = new CompletableFuture<>();
    try (ScriptedMember member =
        new ScriptedMember(connection::complete, call -> call.head().message(0, 0).status(0))) {
      client.cluster().status(member.url(), TIME);

      connection.get().ping();

      await().until(member::wasPingAnswered);
    }
  }

  @Test
  void anIdleConnectionLetsAMemberStop() throws Exception {
    client.cluster().status(url, TIME);

    server.shutdown().awaitTermination();
    assertTrue(failure(TIME).getMessage().contains("refused"));
  }

  @Test
  void anAnswerWithoutAMessageOrWithTooMuchIsAFailure() {
    script = version("3".repeat(5 << 20));
    assertTrue(failure(TIME).getMessage().contains("exceeds maximum size"));

    script = StreamObserver::onCompleted;
    assertEquals(1, failure(TIME).getMessage().lines().count());
  }

  @Test
  void jetcdRepeatsNoCall() {
    MemberCalls calls = new MemberCalls("test", url, channels, Deadline.after(TIME));

    assertEquals(
        ErrorCode.NO_QUORUM, assertThrows(E2dException.class, () -> calls.read("key")).code());
    assertEquals(1, requests.get());
  }

  @Test
  void aMemberThatIsBackAnswersTheNextCallWithinASecond() throws Exception {
    client.cluster().status(url, TIME);
    int port = server.getPort();
    server.shutdownNow().awaitTermination();
    for (int i = 0; i < 5; i++) {
      assertEquals(ErrorCode.UNREACHABLE, failure(TIME).code());
    }

    serveAt(port);

    assertEquals("3.5", client.cluster().status(url, Duration.ofSeconds(1)).version());
  }

  /** The member reads nothing, so the request stays in this machine as during a partition. */
  @Test
  void aRequestThatWasGivenUpIsNeverDelivered() throws Exception {
    ByteSequence value = ByteSequence.from(new byte[20_000]);
    try (ServerSocket member = new ServerSocket()) {
      member.setReceiveBufferSize(2048);
      member.setSoTimeout((int) TIME.toMillis());
      member.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String cutOff = "http://127.0.0.1:" + member.getLocalPort();
      FutureTask<?> put =
          new FutureTask<>(() ->
              channels.call(
                  "test",
                  cutOff,
                  Deadline.after(TIME),
                  ErrorCode.UNREACHABLE,
                  to -> to.await(jetcd -> jetcd.getKVClient().put(KEY, value))));
      Thread caller = new Thread(put);
      caller.start();
      try (Socket connection = member.accept()) {
        byte[] settings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
        connection.getOutputStream().write(settings);
        await().atMost(TIME).until(() -> connection.getInputStream().available() > 500);

        caller.interrupt();
        assertThrows(ExecutionException.class, put::get);

        assertThrows(
            SocketException.class, () -> connection.getInputStream().readNBytes(value.size()));
      }
    }
  }

  /** Makes a call; returns the client that has made it. */
  private MemberClient used(String member) throws E2dException {
    return channels.call(
        "test",
        member,
        Deadline.after(TIME),
        ErrorCode.UNREACHABLE,
        to -> {
          var _ = to.await(jetcd -> jetcd.getMaintenanceClient().statusMember(MemberClient.TARGET));
          return to;
        });
  }

  @Test
  void aCallThatIsGivenUpEndsTheIdleClientsOfItsMemberButNoOtherCall() throws Exception {
    MemberClient elsewhere = used("http://127.0.0.1:" + server.getPort());
    BlockingQueue<StreamObserver<StatusResponse>> waiting = new LinkedBlockingQueue<>();
    script = waiting::add;
    FutureTask<MemberClient> slow = new FutureTask<>(() -> used(url));
    new Thread(slow).start();
    StreamObserver<StatusResponse> slowAnswer = waiting.take();
    Thread impatient = new Thread(new FutureTask<>(() -> used(url)));
    impatient.start();
    waiting.take();
    script = version("3.5");
    MemberClient idle = used(url);

    impatient.interrupt();
    impatient.join();

    script.accept(slowAnswer);
    assertTrue(slow.get().isConnected());
    assertTrue(idle.awaitEnd(Deadline.after(TIME)));
    assertTrue(elsewhere.isConnected());
  }

  @Test
  void theClientOfATemporaryEtcdIsRemovedWithIt() throws Exception {
    String temporary = "http://127.0.0.1:" + server.getPort();
    OwnEtcds.add(temporary, new PemFiles("unused without TLS", "", ""));
    MemberClient toTemporary = used(temporary);
    MemberClient toMember = used(url);
    assertTrue(toTemporary.isConnected());

    OwnEtcds.remove(temporary);

    assertEquals(toMember, used(url));
    assertTrue(toTemporary.awaitEnd(Deadline.after(TIME)));
  }

  @Test
  void closingEndsTheThreads() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    MemberClient toMember = used(url);
    MaintenanceGrpc.newBlockingStub(channels.openForSnapshot(url, TIME).channel())
        .status(StatusRequest.getDefaultInstance());
    List<Thread> loops =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread ->
                !before.contains(thread) && thread.getName().matches("e2d-etcd-(client|bulk).*"))
            .toList();
    assertEquals(2, loops.size());

    channels.close();

    assertTrue(toMember.hasEnded());
    await().atMost(TIME).until(() -> loops.stream().noneMatch(Thread::isAlive));
  }
}
