package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/**
 * Runs {@code e2d doctor} without a node. Disk and limits are those of the test's machine, so their
 * results are not judged.
 */
@Timeout(60)
class MachineDoctorTest {
  @TempDir Path dir;
  @TempDir Path home;
  private final List<Integer> gossip =
      List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());

  private record Printed(int exit, String out, String err) {}

  @BeforeEach
  void prepare() {
    // The program switches logging off unless it has been set up, also for the tests that follow.
    LoggerFactory.getILoggerFactory();
    CommandHeaders.install(home);
  }

  private Printed doctor(int node, String... flags) {
    String yaml =
        "{name: n%d, dataDir: '%s', host: 127.0.0.1, requiredClusterSize: 3, clientAddr: '127.0.0.1:%d', peerAddr: '127.0.0.1:%d', gossipAddr: '127.0.0.1:%d', discovery: {initialPeers: %s}}"
            .formatted(
                node,
                dir.resolve("data" + node),
                FreePorts.next(),
                FreePorts.next(),
                gossip.get(node),
                gossip.stream().map(port -> "'127.0.0.1:" + port + "'").toList());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ProcessEnvironment around =
        new ProcessEnvironment(
            InstallLayout.at(home),
            dir,
            Map.of(),
            new ByteArrayInputStream(yaml.getBytes(UTF_8)),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            false,
            false);
    int exit =
        new Program(around)
            .run(Stream.concat(Stream.of("doctor", "-c", "-"), Stream.of(flags)).toList());
    return new Printed(exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  @Test
  void threeMachinesTryAllPortsAndLeaveNothing() {
    List<CompletableFuture<Printed>> runs =
        Stream.of(0, 1, 2)
            .map(node ->
                CompletableFuture.supplyAsync(() -> doctor(node), task -> new Thread(task).start()))
            .toList();
    Printed first = runs.stream().map(CompletableFuture::join).toList().get(0);
    assertTrue(
        first
            .out()
            .contains("reaches n1 (peer, client, gossip); reaches n2 (peer, client, gossip)"),
        first::toString);
    assertTrue(
        first.out().contains("n1 reaches this machine; n2 reaches this machine"), first::toString);
    assertEquals(List.of(), List.of(dir.toFile().list()));
  }

  @Test
  void theMachineOfAMemberOpensNoPortAndSaysWhatIsMissing() throws IOException {
    Files.createDirectories(dir.resolve("data0/member"));
    Printed alone = doctor(0, "-o", "json", "--peers", "127.0.0.1:" + gossip.get(1));
    assertFalse(alone.err().contains("listening"), alone::toString);
    JsonArray findings =
        JsonParser.parseString(alone.out()).getAsJsonObject().getAsJsonArray("findings");
    JsonObject last = findings.get(findings.size() - 1).getAsJsonObject();
    assertEquals(Set.of("node", "check", "result", "detail", "remedy"), last.keySet());
    assertEquals("unchecked", last.get("result").getAsString());
    assertTrue(last.get("detail").getAsString().startsWith("knows only 2 of 3 nodes"));
  }

  @Test
  void aPortInUseFails() throws IOException {
    try (ServerSocket taken =
        new ServerSocket(gossip.get(0), 1, InetAddress.getLoopbackAddress())) {
      Printed run = doctor(0, "--wait", "1");
      assertTrue(
          run.out().contains("cannot listen on 127.0.0.1:" + taken.getLocalPort()), run::toString);
      assertEquals(1, run.exit());
    }
  }

  @Test
  void wrongFlagsAreRefused() {
    assertEquals(2, doctor(0, "--peers", "127.0.0.1:x").exit());
    assertEquals(2, doctor(0, "--peers", ",").exit());
    assertEquals(2, doctor(0, "--wait", "soon").exit());
  }
}
