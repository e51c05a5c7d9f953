package sh.crit.e2d.etcd.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Attributes;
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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;

/** Calls against gRPC's own server, which counts its connections. */
@Timeout(60)
class KeptConnectionsTest {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final EtcdClient client = new EtcdClient(PemFiles.NONE);
  private final AtomicInteger connections = new AtomicInteger();
  private final List<String> tokens = new CopyOnWriteArrayList<>();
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
      tokens.add(String.valueOf(headers.get(TOKEN)));
      return next.startCall(call, headers);
    }
  }

  @BeforeEach
  void serve() throws IOException {
    ServerTransportFilter counter =
        new ServerTransportFilter() {
          @Override
          public Attributes transportReady(Attributes attributes) {
            connections.incrementAndGet();
            return attributes;
          }
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Member())
            .intercept(new Member())
            .addTransportFilter(counter)
            .build()
            .start();
    url = "http://localhost:" + server.getPort();
  }

  @AfterEach
  void end() throws InterruptedException {
    client.close();
    server.shutdownNow().awaitTermination();
  }

  private E2dException failure(Duration time) {
    return assertThrows(E2dException.class, () -> client.status(url, time));
  }

  @Test
  void aCallWhoseTimeHasPassedIsNotSent() throws Exception {
    client.status(url, TIME);

    assertEquals(ErrorCode.UNREACHABLE, failure(Duration.ofNanos(1)).code());

    client.status(url, TIME);
    assertEquals(2, tokens.size());
    assertEquals(1, connections.get());
  }

  @Test
  void oneConnectionServesRefusalsAndMoreThanItsWindow() throws Exception {
    script =
        answer -> answer.onError(Status.UNAVAILABLE.withDescription("no leader").asException());
    assertEquals(ErrorCode.NO_QUORUM, failure(TIME).code());

    String text = "3".repeat(CallStream.WINDOW / 7);
    script = version(text);
    for (int i = 0; i < 20; i++) {
      assertEquals(text, client.status(url, TIME).version());
    }
    assertEquals(1, connections.get());
  }

  @Test
  void aLateAnswerIsNotTakenForTheNextOne() throws Exception {
    client.status(url, TIME);
    script = answer -> {};
    E2dException late = failure(Duration.ofMillis(50));
    assertEquals(ErrorCode.UNREACHABLE, late.code());
    assertEquals(url + ": no answer in time", late.getMessage());

    script = version("next");
    assertEquals("next", client.status(url, TIME).version());
    assertEquals(2, connections.get());
  }

  /** Otherwise each stop of an etcd would take seconds, in which it serves nobody. */
  @Test
  void anIdleConnectionLetsAMemberStop() throws Exception {
    client.status(url, TIME);

    assertTrue(server.shutdown().awaitTermination(8, TimeUnit.SECONDS));
    assertTrue(failure(TIME).getMessage().contains("refused"));
  }

  @Test
  void anAnswerWithoutAMessageOrWithTooMuchIsAFailure() {
    script = version("3".repeat(5 << 20));
    assertTrue(failure(TIME).getMessage().contains("not one message"));

    script = StreamObserver::onCompleted;
    assertEquals(1, failure(TIME).getMessage().lines().count());
  }

  @Test
  void aConnectionThatHasFailedTakesTheOthersToItsMemberAlong() throws Exception {
    KeptConnections kept = new KeptConnections();
    MemberConnection idle = open(kept, "");
    MemberConnection elsewhere = open(kept, "");
    MemberConnection failed = open(kept, "");
    kept.keep(url, idle);
    kept.keep("another", elsewhere);

    failed.close();
    kept.keep(url, failed);

    assertFalse(kept.take(url).isPresent());
    assertTrue(kept.take("another").isPresent());
    kept.close();
  }

  /** HPACK needs one, two and three bytes for these lengths. */
  @Test
  void tokensOfAnyLengthArrive() throws Exception {
    KeptConnections kept = new KeptConnections();
    List<String> sent = List.of(126, 127, 254, 255, 900).stream().map("t"::repeat).toList();
    for (String token : sent) {
      StatusResponse unused =
          MaintenanceGrpc.newBlockingStub(open(kept, token))
              .withDeadlineAfter(TIME.toSeconds(), TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
    }
    assertEquals(sent, tokens);
    kept.close();
  }

  private MemberConnection open(KeptConnections kept, String token) throws Exception {
    return kept.open(Endpoint.parse(url), PemFiles.NONE, () -> token, Deadline.after(TIME));
  }
}
