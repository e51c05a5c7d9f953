package sh.crit.e2d.etcd.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.transport.EtcdUser;

/** Members with passwords that behave as etcd 3.4 does, played by gRPC's own server. */
@Timeout(60)
class Etcd34Test {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final long LEADER = 1;
  private static final long LEARNER = 3;

  private final List<Server> servers = new ArrayList<>();
  private final EtcdClient client =
      new EtcdClient(
          PemFiles.NONE,
          new EtcdUser("root", "secret"),
          List.of(),
          Optional.empty(),
          () -> 0,
          Optional.empty(),
          PemFiles.NONE);
  private final List<Long> askedToPromote = new CopyOnWriteArrayList<>();
  private volatile String validToken = "first";

  @AfterEach
  void end() throws InterruptedException {
    client.close();
    for (Server server : servers) {
      server.shutdownNow().awaitTermination();
    }
  }

  @Test
  void aLoginCarriesNoOutdatedToken() throws Exception {
    String url = serve(LEADER);
    assertEquals(LEADER, client.cluster().status(url, TIME).memberId());

    validToken = "after a restart";

    assertEquals(LEADER, client.cluster().status(url, TIME).memberId());
  }

  @Test
  void aPromotionGoesToTheLeader() throws Exception {
    client.cluster().promote(List.of(serve(2), serve(LEADER)), LEARNER, TIME);

    assertEquals(List.of(LEADER), askedToPromote);
  }

  private String serve(long id) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Login())
            .addService(new OwnStatus(id))
            .addService(new Promotion(id))
            .intercept(new Login())
            .build()
            .start();
    servers.add(server);
    return "http://localhost:" + server.getPort();
  }

  private static <T> void reply(StreamObserver<T> answer, T value) {
    answer.onNext(value);
    answer.onCompleted();
  }

  private final class Login extends AuthGrpc.AuthImplBase implements ServerInterceptor {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      reply(answer, AuthenticateResponse.newBuilder().setToken(validToken).build());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String token = headers.get(TOKEN);
      boolean login = AuthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
      if (token == null ? login : token.equals(validToken)) {
        return next.startCall(call, headers);
      }
      String why = token == null ? "user name is empty" : "invalid auth token";
      call.close(Status.UNAUTHENTICATED.withDescription("etcdserver: " + why), new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  private static final class OwnStatus extends MaintenanceGrpc.MaintenanceImplBase {
    private final long id;

    OwnStatus(long id) {
      this.id = id;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
      reply(
          answer,
          StatusResponse.newBuilder()
              .setLeader(LEADER)
              .setHeader(ResponseHeader.newBuilder().setMemberId(id))
              .build());
    }
  }

  private final class Promotion extends ClusterGrpc.ClusterImplBase {
    private final long id;

    Promotion(long id) {
      this.id = id;
    }

    @Override
    public void memberPromote(
        MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> answer) {
      askedToPromote.add(id);
      reply(
          answer,
          MemberPromoteResponse.newBuilder()
              .addMembers(
                  Member.newBuilder().setID(request.getID()).addPeerURLs("http://localhost:1"))
              .build());
    }
  }
}
