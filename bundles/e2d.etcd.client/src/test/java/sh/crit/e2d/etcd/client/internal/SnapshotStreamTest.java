package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;

/** Snapshots of a real etcd are read at the reader's speed, and are complete or fail. */
@Tag("long")
class SnapshotStreamTest {
  private static final Duration TIME = Duration.ofSeconds(30);
  private static final int VALUE = 1_000_000;
  private static final int VALUES = 50;
  private static final int HASH = 32;
  private static final int MESSAGE = 32 * 1024;

  @TempDir Path dir;
  private final ChannelPool channels = new ChannelPool(new PemFiles("", "", ""));
  private final ContentClient client =
      new ContentClient(channels, new AnyMember(channels, List.of()));
  private RealEtcd etcd;

  @BeforeEach
  void fill() throws Exception {
    etcd = new RealEtcd("a", dir, "http");
    etcd.foundAlone().awaitServing();
    Channel channel = channels.open(etcd.clientUrl, Deadline.after(TIME)).channel();
    Random random = new Random(1);
    byte[] value = new byte[VALUE];
    for (int i = 0; i < VALUES; i++) {
      random.nextBytes(value);
      KVGrpc.newBlockingStub(channel)
          .put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("/key/" + i))
                  .setValue(ByteString.copyFrom(value))
                  .build());
    }
  }

  @AfterEach
  void endProcesses() {
    channels.close();
    etcd.kill();
  }

  @Test
  void aCompleteSnapshotEndsWithTheHashOfTheDatabase() throws Exception {
    byte[] all;
    long announced;
    try (Snapshot snapshot = client.snapshot(etcd.clientUrl, TIME)) {
      announced = snapshot.bytes().orElseThrow();
      all = snapshot.stream().readAllBytes();
      assertEquals(-1, snapshot.stream().read());
    }
    assertTrue(all.length > VALUES * VALUE);
    assertEquals(announced, all.length);
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    digest.update(all, 0, all.length - HASH);
    assertTrue(
        Arrays.equals(digest.digest(), Arrays.copyOfRange(all, all.length - HASH, all.length)));
    assertEquals(announced(), announced, "the same snapshot again");
  }

  private long announced() throws E2dException {
    try (Snapshot snapshot = client.snapshot(etcd.clientUrl, TIME)) {
      return snapshot.bytes().orElseThrow();
    }
  }

  @Test
  void aReaderThatPausesStopsTheMember() throws Exception {
    try (Snapshot snapshot = client.snapshot(etcd.clientUrl, TIME)) {
      assertEquals(100, snapshot.stream().readNBytes(100).length);
      long most = NettyTransport.WINDOW / MESSAGE;
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> metric("grpc_server_msg_sent_total") >= most);
      for (int i = 0; i < 20; i++) {
        // The member has buffered some data that it has not sent.
        assertTrue(metric("grpc_server_msg_sent_total") <= most + 4);
      }
      assertTrue(snapshot.memberAnswers(TIME));
      assertTrue(snapshot.stream().readAllBytes().length > VALUES * VALUE);
    }
  }

  @Test
  void aKilledMemberFailsTheStream() throws Exception {
    try (Snapshot snapshot = client.snapshot(etcd.clientUrl, TIME)) {
      InputStream stream = snapshot.stream();
      assertEquals(100, stream.readNBytes(100).length);
      etcd.kill();
      IOException broken = assertThrows(IOException.class, stream::readAllBytes);
      assertEquals(
          ErrorCode.UNREACHABLE, assertInstanceOf(E2dException.class, broken.getCause()).code());
      assertTrue(broken.getMessage().contains(etcd.clientUrl), broken.getMessage());
      assertThrows(IOException.class, stream::read, "every later read fails too");
    }
    assertUnreachable(() -> client.snapshot(etcd.clientUrl, TIME));
  }

  @Test
  void closingTheStreamEndsTheCall() throws Exception {
    Snapshot snapshot = client.snapshot(etcd.clientUrl, TIME);
    assertEquals(100, snapshot.stream().readNBytes(100).length);
    assertEquals(1, metric("grpc_server_started_total"));
    assertEquals(0, metric("grpc_server_handled_total"));

    snapshot.close();

    await().atMost(Duration.ofMinutes(2)).until(() -> metric("grpc_server_handled_total") == 1);
    assertThrows(IOException.class, () -> snapshot.stream().read());
    snapshot.close();
  }

  /** Returns how many snapshot calls the member counts. */
  private long metric(String name) throws IOException {
    try (InputStream in = URI.create(etcd.clientUrl + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + "{") && line.contains("\"Snapshot\""))
          .mapToLong(line -> Math.round(Double.parseDouble(line.split(" ", -1)[1])))
          .sum();
    }
  }

  @Test
  void closingTheConnectionsFailsTheStream() throws Exception {
    try (Snapshot snapshot = client.snapshot(etcd.clientUrl, TIME);
        ComplaintRecorder watch = new ComplaintRecorder()) {
      assertEquals(100, snapshot.stream().readNBytes(100).length);
      channels.close();
      assertThrows(IOException.class, () -> snapshot.stream().readAllBytes());
      assertEquals(List.of(), watch.seen());
    }
  }

  @Test
  void silenceFailsTheStream() throws Exception {
    try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + unresponsive.getLocalPort();
      assertUnreachable(() -> client.snapshot(url, Duration.ofMillis(300)));
    }
    String nobody = "http://127.0.0.1:" + FreePorts.next();
    assertUnreachable(() -> client.snapshot(nobody, TIME));
  }

  @Test
  void anInterruptEndsARead() throws Exception {
    try (Snapshot snapshot = client.snapshot(etcd.clientUrl, Duration.ofMinutes(5))) {
      etcd.freeze();
      AtomicReference<Throwable> seen = new AtomicReference<>();
      Thread reader =
          new Thread(() ->
              seen.set(assertThrows(IOException.class, () -> snapshot.stream().readAllBytes())));
      reader.start();
      await().atMost(Duration.ofMinutes(2)).until(() -> isReading(reader));
      reader.interrupt();
      reader.join(TIME.toMillis());
      assertFalse(reader.isAlive());
      assertInstanceOf(InterruptedIOException.class, seen.get());
    }
  }

  private static boolean isReading(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(StreamQueue.class.getName()));
  }

  private static void assertUnreachable(Executable call) {
    E2dException refusal = assertThrows(E2dException.class, call);
    assertEquals(ErrorCode.UNREACHABLE, refusal.code(), refusal.getMessage());
    assertEquals(1, refusal.getMessage().lines().count());
  }
}
