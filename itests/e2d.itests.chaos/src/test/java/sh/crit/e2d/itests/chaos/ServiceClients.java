package sh.crit.e2d.itests.chaos;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The Service for clients, which gives each new connection to one of its endpoints, and clients
 * that write through it. Like etcd's own client they wait for a connection, and check the name of
 * the Service in the certificate.
 */
final class ServiceClients implements AutoCloseable {
  private static final int PORT = 2379;
  private static final int WRITERS = 3;

  /** Longer than etcd's own limit: 5 seconds and twice the election timeout. */
  private static final long DEADLINE_SECONDS = 26;

  /** The addresses of the pods that are ready. */
  final List<String> endpoints = new CopyOnWriteArrayList<>();

  /** The attempts that were not acknowledged, each of which was repeated. */
  final List<Failure> failures = new CopyOnWriteArrayList<>();

  final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  final AtomicLong longestNanos = new AtomicLong();

  private final ServerSocket service = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger turn = new AtomicInteger();
  private final List<Future<?>> writers = new ArrayList<>();
  private final SslContext tls;
  private volatile boolean writing = true;

  /** A failed attempt, with the time of its beginning. */
  record Failure(long beginNanos, String writer, String error) {}

  ServiceClients(Path pki) throws IOException {
    tls =
        GrpcSslContexts.forClient()
            .trustManager(pki.resolve("ca.crt").toFile())
            .keyManager(pki.resolve("client.crt").toFile(), pki.resolve("client.key").toFile())
            .build();
    var unused = threads.submit(this::accept);
  }

  private Void accept() throws IOException {
    while (true) {
      Socket client = service.accept();
      var unused = threads.submit(() -> forward(client));
    }
  }

  private Void forward(Socket client) throws IOException {
    List<String> ready = List.copyOf(endpoints);
    try (client;
        Socket pod = new Socket()) {
      pod.connect(
          new InetSocketAddress(ready.get(turn.getAndIncrement() % ready.size()), PORT), 5000);
      pod.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      var unused = threads.submit(() -> client.getInputStream().transferTo(pod.getOutputStream()));
      pod.getInputStream().transferTo(client.getOutputStream());
    }
    return null;
  }

  private ManagedChannel open(String address, int port) {
    return NettyChannelBuilder.forAddress(address, port)
        .overrideAuthority("etcd." + PodManifests.NAMESPACE + ".svc")
        .proxyDetector(target -> null)
        .sslContext(tls)
        .build();
  }

  /** Asks one pod, past the Service. */
  private <T> T ask(String address, Function<ManagedChannel, T> call) {
    ManagedChannel channel = open(address, PORT);
    try {
      return call.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  StatusResponse status(String address) {
    return ask(
        address,
        c -> MaintenanceGrpc.newBlockingStub(c).status(StatusRequest.getDefaultInstance()));
  }

  List<Member> members(String address) {
    return ask(
            address,
            c -> ClusterGrpc.newBlockingStub(c).memberList(MemberListRequest.getDefaultInstance()))
        .getMembersList();
  }

  Set<String> keys(String address) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("w"))
            .setRangeEnd(ByteString.copyFromUtf8("x"))
            .setKeysOnly(true)
            .build();
    return ask(address, c -> KVGrpc.newBlockingStub(c).range(all)).getKvsList().stream()
        .map(each -> each.getKey().toStringUtf8())
        .collect(Collectors.toSet());
  }

  void startWriting() {
    for (int i = 0; i < WRITERS; i++) {
      String prefix = "w" + i + "/";
      writers.add(threads.submit(() -> write(prefix)));
    }
  }

  private void write(String prefix) {
    ManagedChannel channel = open("127.0.0.1", service.getLocalPort());
    int i = 0;
    while (writing) {
      long begin = System.nanoTime();
      try {
        var unused =
            KVGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix + i)).build());
        acknowledged.add(prefix + i++);
        longestNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
      } catch (StatusRuntimeException e) {
        failures.add(new Failure(begin, prefix, e.getMessage()));
      }
      Waits.pass(Duration.ofMillis(10));
    }
    channel.shutdownNow();
  }

  void stopWriting() throws InterruptedException, ExecutionException {
    writing = false;
    for (Future<?> writer : writers) {
      writer.get();
    }
  }

  @Override
  public void close() throws IOException {
    writing = false;
    service.close();
    threads.shutdownNow();
  }
}
