package sh.crit.e2d.etcd.restore.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.changes.ChangesClient;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.TemporaryEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A temporary etcd may serve secret data: this process can read all of it, others nothing. */
@Tag("long")
class TemporaryEtcdAccessTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final String USER = "--user=root:password";

  @TempDir Path dir;
  private RealEtcd source;
  private EtcdRestorer restorer;

  @BeforeEach
  void start() throws Exception {
    source = new RealEtcd("source", dir, "http").foundAlone().awaitServing();
    EtcdTools.etcdctl(source.clientUrl, "put", "/key", "secret");
    restorer = RestoreBench.restorer(dir.resolve("node"));
  }

  @AfterEach
  void stop() {
    restorer.close();
    source.kill();
  }

  private Path work() {
    return dir.resolve("work");
  }

  /** Returns the ports on its command line, for clients and for peers. */
  private List<URI> listeners() {
    String data = "--data-dir=" + work().resolve("data");
    List<URI> all =
        ProcessTable.withArgument(data, work()).stream()
            .flatMap(process -> Stream.of(process.info().arguments().orElseThrow()))
            .filter(argument -> argument.startsWith("--listen-"))
            .map(argument -> URI.create(argument.substring(argument.indexOf('=') + 1)))
            .toList();
    assertEquals(2, all.size(), all.toString());
    return all;
  }

  private static String answer(Socket socket, String path) {
    try (socket) {
      socket.setSoTimeout((int) DEADLINE.toMillis());
      String request = "GET " + path + " HTTP/1.0\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  @Test
  void otherUsersAreRefused() throws Exception {
    Path snapshot = EtcdTools.snapshot(source.clientUrl, dir.resolve("snapshot.db"));
    try (TemporaryEtcd temporary = restorer.temporary(snapshot, true, work())) {
      PemFiles own = OwnEtcds.at(temporary.endpoint(), PemFiles.NONE);
      PemFiles withoutKey = new PemFiles(own.caCert(), "", "");
      for (URI url : listeners()) {
        for (String path : List.of("/health", "/version", "/metrics", "/members")) {
          String plain = answer(new Socket(url.getHost(), url.getPort()), path);
          assertTrue(plain.isEmpty() || plain.startsWith("HTTP/1.0 400"), plain);
          Socket stranger =
              withoutKey.context().getSocketFactory().createSocket(url.getHost(), url.getPort());
          assertEquals("", answer(stranger, path));
        }
        Socket known = own.context().getSocketFactory().createSocket(url.getHost(), url.getPort());
        assertTrue(
            answer(known, "/version").contains("etcdserver"), "the test found no port to check");
      }
    }
  }

  @Test
  void aDatabaseWithUsersIsReadAndWrittenTo() throws Exception {
    EtcdTools.etcdctl(source.clientUrl, "lease", "grant", "600");
    EtcdTools.etcdctl(source.clientUrl, "user", "add", "root:password");
    EtcdTools.etcdctl(source.clientUrl, "user", "grant-role", "root", "root");
    EtcdTools.etcdctl(source.clientUrl, "auth", "enable");
    Path snapshot = dir.resolve("snapshot.db");
    EtcdTools.etcdctl(source.clientUrl, USER, "snapshot", "save", snapshot.toString());

    try (TemporaryEtcd temporary = restorer.temporary(snapshot, true, work());
        ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      ChangesClient client = new ChangesClient(channels);
      try (Replay replay = client.replay(temporary.endpoint(), DEADLINE)) {
        replay.grant(77, 60);
        Put put = new Put(Bytes.of("/key/new"), Bytes.of("new"), 77, 0, 1);
        replay.apply(new Revision(0, Instant.EPOCH, List.of(put)));
      }
      assertEquals("/key/new\nnew\n", EtcdTools.etcdctl(temporary.endpoint(), "get", "/key/new"));
      client.revoke(temporary.endpoint(), List.of(77L), DEADLINE);
      assertEquals(OptionalLong.empty(), client.grantedTtl(temporary.endpoint(), 77, DEADLINE));
      assertEquals("", EtcdTools.etcdctl(temporary.endpoint(), "get", "/key/new"));
      assertTrue(EtcdTools.content(temporary.endpoint()).revision() > 1);
    }
  }
}
