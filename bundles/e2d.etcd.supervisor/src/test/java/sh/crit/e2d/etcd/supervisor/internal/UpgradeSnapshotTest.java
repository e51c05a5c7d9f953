package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.data.internal.V2Requests;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;

@Tag("long")
class UpgradeSnapshotTest {
  @Test
  void removesRequestsOfTheV2ApiFromWhatIsRead(@TempDir Path dir) throws Exception {
    TestNode node = new TestNode("a", dir);
    try {
      EtcdBinary binary = new Parts(node).next();
      assumeFalse(binary.version().atLeast(3, 6), "this etcd has no v2 API");
      assertFalse(V2Requests.remain(node.files));
      node.flags = new ArrayList<>(node.flags);
      node.flags.add("--enable-v2=true");
      EtcdSupervisor supervisor = node.serving();
      node.etcdctl("put", "key", "kept");
      supervisor.stop(TestNode.TIMEOUT);
      assertFalse(V2Requests.remain(node.files), "its own publications are no obstacle");

      supervisor.start(node.launch(Mode.RESTART));
      await().atMost(TestNode.TIMEOUT).ignoreExceptions().until(() -> health(node) == 200);
      supervisor.stop(TestNode.TIMEOUT);
      assertTrue(V2Requests.remain(node.files));

      // Like the first one of an upgrade, it may end before the last entries.
      for (int made = 0; made < 3 && V2Requests.remain(node.files); made++) {
        new Parts(node).snapshot(binary);
      }

      LaunchRecord left = LaunchRecord.last(node.files.etcdLaunch()).orElseThrow();
      assertTrue(left.flags().contains("--snapshot-count=1"), "a crash would be noticed");
      assertFalse(V2Requests.remain(node.files));
      supervisor.start(node.launch(Mode.RESTART));
      node.awaitServing();
      assertEquals("key\nkept\n", node.etcdctl("get", "key"));
    } finally {
      node.close();
    }
  }

  private static int health(TestNode node) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(node.clientUrl + "/health"))
            .timeout(Duration.ofSeconds(5))
            .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  /** The parts of a supervisor. */
  private record Parts(TestNode node) {
    private static final SearchPath PATH = SearchPath.parse(System.getenv("PATH"));

    LocalBinaryManager binaryManager() throws Exception {
      StartSpace space = new StartSpace(node.files, node.space);
      return new LocalBinaryManager(node.settings(), PATH, space, () -> 0);
    }

    EtcdBinary next() throws Exception {
      return binaryManager().selector().next();
    }

    void snapshot(EtcdBinary binary) throws Exception {
      LogFiles logs = new LogFiles(node.files.logs(), 1 << 20);
      new UpgradeSnapshot(node.settings(), binaryManager(), new Launcher(PATH), logs)
          .make(binary, node.launch(Mode.RESTART));
    }
  }
}
