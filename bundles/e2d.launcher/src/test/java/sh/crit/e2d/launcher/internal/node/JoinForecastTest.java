package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.internal.files.NodeFiles;

/** The probes' timeout is longer than the tests', so a refused connection must end the wait. */
@Timeout(60)
class JoinForecastTest {
  private static final String THREE = "cluster: {size: 3}";

  @TempDir Path dir;

  private ServerSocket second;
  private ServerSocket third;

  @BeforeEach
  void listen() throws IOException {
    second = new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 7, 2}));
    third =
        new ServerSocket(
            second.getLocalPort(), 50, InetAddress.getByAddress(new byte[] {127, 0, 7, 3}));
  }

  @AfterEach
  void close() throws IOException {
    second.close();
    third.close();
  }

  private boolean isLikely(String settings) throws Exception {
    String text =
        """
        apiVersion: e2d.crit.sh/v1beta1
        host: 127.0.7.1
        listen: {peer: '127.0.7.1:%d'}
        discovery: {initialPeers: [127.0.7.1, 127.0.7.2, '127.0.7.2:7981', 127.0.7.3]}
        %s
        """
            .formatted(second.getLocalPort(), settings);
    LoadResult read =
        new ConfigurationLoader(Set.of())
            .load(new ConfigurationSource.StandardInput(text), Map.of());
    return JoinForecast.isLikely(read.configuration(), new NodeFiles(dir), Duration.ofMinutes(5));
  }

  @Test
  void needsAQuorumOfListeningPeers() throws Exception {
    assertTrue(isLikely(THREE));
    assertFalse(isLikely("cluster: {size: 5}"));

    third.close();
    assertFalse(isLikely(THREE), "the recovery of a lost majority needs the backups");

    second.close();
    assertFalse(isLikely(THREE), "a bootstrap or a restore needs the backups");
  }

  @Test
  void aNodeWithDataDoesNotJoin() throws Exception {
    Files.createDirectories(new NodeFiles(dir).member());

    assertFalse(isLikely(THREE));
  }

  @Test
  void aNodeWithSavedStateMayHaveToRestore() throws Exception {
    Path state = new NodeFiles(dir).state();
    Files.createDirectories(state.getParent());
    Files.createFile(state);

    assertFalse(isLikely(THREE));
  }
}
