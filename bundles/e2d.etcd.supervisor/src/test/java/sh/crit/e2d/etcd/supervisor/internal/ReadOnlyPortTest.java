package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.testkit.net.TestPki;

/** A real etcd that is read-only for clients. */
@Tag("long")
class ReadOnlyPortTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path dir;
  private TestNode node;
  private EtcdSupervisor supervisor;

  @BeforeEach
  void create() {
    node = new TestNode("n1", dir.resolve("data"));
  }

  @AfterEach
  void end() {
    node.close();
  }

  private String url() {
    return node.pki == null ? node.clientUrl : node.clientUrl.replace("http:", "https:");
  }

  private void start() throws Exception {
    supervisor = node.supervisor();
    List<Ballot.InitialMember> alone =
        List.of(new Ballot.InitialMember("n1", node.settings().advertisePeer().text()));
    supervisor.start(new EtcdLaunch("n1", EtcdLaunch.Mode.BOOTSTRAP, alone, "token", true, ""));
    node.awaitServing();
    asNode("put", "key", "value");
  }

  private void asNode(String... arguments) throws Exception {
    TestNode.etcdctlAt(OwnEtcds.target(url()), with(OwnEtcds.at(url(), PemFiles.NONE), arguments));
  }

  private static String[] with(PemFiles pem, String... arguments) {
    return Stream.concat(
            Stream.of("--cacert=" + pem.caCert(), "--cert=" + pem.cert(), "--key=" + pem.key()),
            Stream.of(arguments))
        .toArray(String[]::new);
  }

  private void assertRefused(String words, String... arguments) {
    String said =
        assertThrows(AssertionError.class, () -> TestNode.etcdctlAt(url(), arguments)).getMessage();
    assertTrue(said.contains(words), said);
  }

  @Test
  void servesReadsAndRefusesWritesAlsoAfterAnAdoption() throws Exception {
    start();
    supervisor.close();
    supervisor = node.supervisor();

    assertTrue(supervisor.isReadOnly());
    for (String call :
        List.of(
            "put key no", "del key", "lease grant 9", "compact 1", "user add u:p", "lock l true")) {
      assertRefused("read-only", call.split(" ", -1));
    }
    assertEquals("key\nvalue\n", node.etcdctl("get", "key"));
    assertTrue(http("/health", "GET").body().contains("true"));
    assertEquals(403, http("/v3/kv/put", "POST").statusCode());

    supervisor.stop(Duration.ZERO);
    supervisor.start(node.launch(EtcdLaunch.Mode.RESTART));
    assertFalse(supervisor.isReadOnly());
    await().atMost(TestNode.TIMEOUT).untilAsserted(() -> node.etcdctl("put", "key", "now"));
  }

  @Test
  void clientsThatAreNotAdmittedGetNoDataAndTheNodesGoOn() throws Exception {
    start();
    AtomicBoolean admitted = new AtomicBoolean(true);
    supervisor.admitClients(admitted::get);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", URI.create(url()).getPort())
            .usePlaintext()
            .build();
    try {
      BlockingQueue<String> events = watchKey(channel);
      assertEquals("0 events", events.poll(1, TimeUnit.MINUTES));

      admitted.set(false);
      asNode("put", "key", "secret");

      assertEquals("UNAVAILABLE", events.poll(1, TimeUnit.MINUTES));
    } finally {
      channel.shutdownNow();
    }
    for (String call :
        List.of("get key", "get /_e2d/ --from-key", "get /_e2d/ z", "user list", "lease list")) {
      assertRefused("refuses clients", ("--command-timeout=2s " + call).split(" ", -1));
    }
    assertEquals("", node.etcdctl("get", "/_e2d/quorum"));
    assertTrue(node.etcdctl("member", "list").contains("n1"));
  }

  private static BlockingQueue<String> watchKey(ManagedChannel channel) {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    StreamObserver<WatchResponse> answers =
        new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse answer) {
            events.add(answer.getEventsCount() + " events");
          }

          @Override
          public void onError(Throwable failure) {
            events.add(Status.fromThrowable(failure).getCode().name());
          }

          @Override
          public void onCompleted() {
            events.add("completed");
          }
        };
    WatchGrpc.newStub(channel)
        .watch(answers)
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                .build());
    return events;
  }

  private HttpResponse<String> http(String path, String method) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  /** More is refused than the window of a connection holds, so refused bytes must be given back. */
  @Test
  void passesOnlyTransactionsThatReadAndKeepsTheConnection() throws Exception {
    start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", URI.create(url()).getPort())
            .usePlaintext()
            .build();
    try {
      KVGrpc.KVBlockingStub kv =
          KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
      RequestOp.Builder read =
          RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY));
      for (int i = 0; i < 200; i++) {
        PutRequest put =
            PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFrom(new byte[i * 500]))
                .build();
        TxnRequest.Builder inner =
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
        TxnRequest nested =
            TxnRequest.newBuilder()
                .addSuccess(read)
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                .build();
        assertTrue(
            assertThrows(StatusRuntimeException.class, () -> kv.txn(nested))
                .getMessage()
                .contains("read-only"));
        assertTrue(
            assertThrows(StatusRuntimeException.class, () -> kv.put(put))
                .getMessage()
                .contains("read-only"));
      }
      var found =
          kv.txn(TxnRequest.newBuilder().addSuccess(read).build())
              .getResponses(0)
              .getResponseRange();
      assertEquals(1, found.getKvs(0).getVersion());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aClientIsTheUserOfItsCertificateAndNeverTheNode() throws Exception {
    node.pki = new TestPki(dir.resolve("pki"));
    for (String name : List.of("server", "peer")) {
      node.pki.issue(name, TestPki.Form.PKCS8_RSA);
    }
    start();
    PemFiles client =
        new PemFiles("" + node.pki.caCert, "" + node.pki.cert("peer"), "" + node.pki.key("peer"));
    for (String call :
        List.of(
            "user add root:secret",
            "user grant-role root root",
            "user add --no-password peer",
            "role add reader",
            "role grant-permission reader read key",
            "user grant-role peer reader",
            "auth enable")) {
      asNode(call.split(" ", -1));
    }

    assertEquals("key\nvalue\n", TestNode.etcdctlAt(url(), with(client, "get", "key")));
    assertRefused("permission denied", with(client, "get", "other"));
    assertEquals("", TestNode.etcdctlAt(url(), with(client, "--user=root:secret", "get", "other")));
    assertRefused("", "--cacert=" + client.caCert(), "--command-timeout=1s", "get", "key");
  }
}
