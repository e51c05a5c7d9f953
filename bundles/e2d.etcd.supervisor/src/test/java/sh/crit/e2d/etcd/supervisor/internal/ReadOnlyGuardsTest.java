package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmRequest.AlarmAction;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;

/** What the port of a standby keeps from its real etcd, besides plain writes. */
@Tag("long")
class ReadOnlyGuardsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final String CHOSEN = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
  private static final String OTHER = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
  private static final int CORRUPT = 2;
  private static final long FENCE = 0xe2d0_0000_0000_0007L;

  /** Sends bytes as they are. */
  private static final MethodDescriptor<ByteString, TxnResponse> TRANSACTION =
      KVGrpc.getTxnMethod().toBuilder(
              new MethodDescriptor.Marshaller<ByteString>() {
                @Override
                public InputStream stream(ByteString bytes) {
                  return bytes.newInput();
                }

                @Override
                public ByteString parse(InputStream in) {
                  throw new AssertionError("only requests are bytes");
                }
              },
              KVGrpc.getTxnMethod().getResponseMarshaller())
          .build();

  @TempDir Path dir;
  private TestNode node;
  private ManagedChannel channel;

  @BeforeEach
  void create() {
    node = new TestNode("n1", dir.resolve("data"));
  }

  @AfterEach
  void end() {
    if (channel != null) {
      channel.shutdownNow();
    }
    node.close();
  }

  private void start() throws Exception {
    List<Ballot.InitialMember> alone =
        List.of(new Ballot.InitialMember("n1", node.settings().advertisePeer().text()));
    node.supervisor()
        .start(new EtcdLaunch("n1", EtcdLaunch.Mode.BOOTSTRAP, alone, "token", true, ""));
    node.awaitServing();
  }

  private void connect() throws Exception {
    start();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", URI.create(node.clientUrl).getPort())
            .usePlaintext()
            .build();
  }

  private TxnResponse transact(ByteString request) {
    return ClientCalls.blockingUnaryCall(
        channel, TRANSACTION, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), request);
  }

  /**
   * The tag of the second field has a bit beyond the 32nd. Java drops the bit and sees a read that
   * replaces the write; etcd sees the write and an unknown field. The dropped writes add up to more
   * than the window of the connection, so the client must get their bytes back.
   */
  @Test
  void etcdGetsTheTransactionThatTheFilterHasSeen() throws Exception {
    connect();
    ByteString range = RangeRequest.newBuilder().setKey(KEY).build().toByteString();
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[30_000]));
    ByteString operation =
        RequestOp.newBuilder()
            .setRequestPut(put)
            .build()
            .toByteString()
            .concat(ByteString.fromHex("8a80808010%02x".formatted(range.size())))
            .concat(range);
    ByteString request =
        UnknownFieldSet.newBuilder()
            .addField(
                TxnRequest.SUCCESS_FIELD_NUMBER,
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(operation).build())
            .build()
            .toByteString();

    for (int i = 0; i < 100; i++) {
      assertTrue(transact(request).getResponses(0).hasResponseRange());
    }
    assertEquals("", node.etcdctl("get", "key"));
  }

  @Test
  void withoutTlsOnlyTheClientOfANodeChangesMembers() throws Exception {
    connect();
    String peer = "http://127.0.0.1:" + FreePorts.next();

    assertRefused(() -> node.etcdctl("member", "add", "n2", "--learner", "--peer-urls=" + peer));
    assertRefused(() -> node.etcdctl("member", "remove", "1"));
    // At the advertised URL, this process would reach its own etcd without passing the filter.
    String asAnotherNode = node.clientUrl.replace("127.0.0.1", "localhost");
    try (EtcdClient client = new EtcdClient(PemFiles.NONE)) {
      client.cluster().addLearner(List.of(asAnotherNode), peer, Duration.ofMinutes(1));
    }

    assertEquals(2, node.etcdctl("member", "list").lines().count());
  }

  @Test
  void noAlarmIsRaisedAndNoFenceIsLifted() throws Exception {
    connect();

    assertRefused(() -> alarm(AlarmAction.ACTIVATE, 1));
    assertRefused(() -> alarm(AlarmAction.DEACTIVATE, FENCE));
    assertEquals(0, alarm(AlarmAction.DEACTIVATE, 1).getAlarmsCount());
    assertEquals(0, alarm(AlarmAction.GET, 0).getAlarmsCount());
  }

  private AlarmResponse alarm(AlarmAction action, long member) {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(action)
                .setAlarmValue(CORRUPT)
                .setMemberID(member)
                .build());
  }

  private static void assertRefused(Executable call) {
    String said = assertThrows(Throwable.class, call).getMessage();
    assertTrue(said.contains("read-only"), said);
  }

  private void secure(String... flags) throws Exception {
    node.pki = new TestPki(dir.resolve("pki"));
    node.pki.issue("server", TestPki.Form.PKCS8_RSA);
    node.pki.issue("peer", TestPki.Form.PKCS8_RSA);
    node.pki.issueForClient("client");
    node.flags = Stream.concat(node.flags.stream(), Stream.of(flags)).toList();
    start();
  }

  private PemFiles files(String name) {
    return new PemFiles("" + node.pki.caCert, "" + node.pki.cert(name), "" + node.pki.key(name));
  }

  private String etcdctl(String as, String call) throws Exception {
    PemFiles pem = files(as);
    return TestNode.etcdctlAt(
        node.clientUrl.replace("http:", "https:"),
        Stream.concat(
                Stream.of("--cacert=" + pem.caCert(), "--cert=" + pem.cert(), "--key=" + pem.key()),
                Stream.of(call.split(" ", -1)))
            .toArray(String[]::new));
  }

  @Test
  void onlyTheCertificateOfANodeChangesMembers() throws Exception {
    secure();
    String add = "member add n2 --learner --peer-urls=https://127.0.0.1:" + FreePorts.next();

    for (String call : List.of(add, "member remove 1", "member promote 1")) {
      assertRefused(() -> etcdctl("client", call));
    }
    node.pki.issueLikeHelm("earlier");
    node.pki.issueLikeHelm("chart", "0.0.0.0");
    assertRefused(() -> etcdctl("earlier", add));
    assertRefused(() -> etcdctl("chart", add));
    etcdctl("server", add);
    assertEquals(2, etcdctl("client", "member list").lines().count());
  }

  /** None of the suites fits the key of the private port, which must serve all the same. */
  @Test
  void suitesAndVersionsOfTlsHoldForClientsAndPeers() throws Exception {
    boolean knowsVersions = !TestNode.etcdctlAt(node.clientUrl, "version").contains(": 3.4.");
    secure(
        "--cipher-suites=" + CHOSEN,
        knowsVersions ? "--tls-max-version=TLS1.2" : "--log-level=info");

    assertEquals("", etcdctl("client", "get key"));
    for (String url : List.of(node.clientUrl, node.peerUrl)) {
      handshake(url, CHOSEN);
      assertThrows(IOException.class, () -> handshake(url, OTHER), url);
      if (knowsVersions) {
        assertThrows(IOException.class, () -> handshake(url, "TLS_AES_128_GCM_SHA256"), url);
      }
    }
  }

  private void handshake(String url, String suite) throws Exception {
    SSLSocketFactory sockets = files("peer").context().getSocketFactory();
    try (SSLSocket socket =
        (SSLSocket)
            sockets.createSocket(InetAddress.getLoopbackAddress(), URI.create(url).getPort())) {
      socket.setEnabledCipherSuites(new String[] {suite});
      socket.startHandshake();
    }
  }
}
