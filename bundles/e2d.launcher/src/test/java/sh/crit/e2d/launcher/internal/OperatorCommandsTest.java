package sh.crit.e2d.launcher.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.FakeControlSocket;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/** An operator's orders, from the command line to the control socket and back. */
@Timeout(60)
class OperatorCommandsTest {
  private static final CommandCatalog CATALOG =
      CommandCatalog.ofCommandLine(Declaration.in(CommandHeaders.all()));
  @TempDir Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... words) {
    ProcessEnvironment around =
        new ProcessEnvironment(
            InstallLayout.at(CommandHeaders.install(directory.resolve("home"))),
            directory,
            Map.of(),
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            false);
    return new Program(around, new OneNode(files()), around::err).run(List.of(words));
  }

  private NodeFiles files() {
    return new NodeFiles(directory.resolve("node"));
  }

  @Test
  void returnsPlanAndExitCodeOfTheE2d() throws Exception {
    try (FakeControlSocket e2d =
        new FakeControlSocket(
            files().controlSocket(),
            (request, to) -> {
              boolean confirmed = request.command().contains("--confirm");
              FakeControlSocket.frame(
                  to, confirmed ? 2 : 1, confirmed ? "e2d: refused\n" : "plan\n");
              FakeControlSocket.exit(to, confirmed ? 1 : 0);
            })) {
      assertEquals(0, run("-c", "a.yaml", "remove", "n3", "-o", "json"));
      assertEquals("plan\n", out.toString(StandardCharsets.UTF_8));
      assertEquals(1, run("remove", "n3", "--confirm", "1f3a9c"));
      assertEquals("e2d: refused\n", err.toString(StandardCharsets.UTF_8));
      assertEquals(
          List.of(
              new FakeControlSocket.Request(
                  "command", true, List.of("remove", "n3", "--config", "a.yaml")),
              new FakeControlSocket.Request(
                  "command", false, List.of("remove", "n3", "--confirm", "1f3a9c"))),
          e2d.requests());
    }
  }

  @Test
  void detectsWrongUsageWithoutAnE2d() {
    assertEquals(2, run("remove"));
    assertEquals(2, run("bootstrap", "--confirm", "1"));
    assertEquals(2, run("recover"));
    String said = err.toString(StandardCharsets.UTF_8);
    assertEquals(3, said.lines().filter(line -> line.contains("usage: e2d ")).count(), said);
    assertTrue(said.startsWith("e2d: e2d remove needs NAME; usage: "), said);
    assertEquals(3, run("pause"));
  }

  @Test
  void flagsOfBothKindsOfRestoreDoNotMix() {
    assertEquals(2, run("restore", "--bundle", "b", "--to", "d"));
    assertEquals(2, run("restore", "--bundle", "b", "7"));
    assertEquals(2, run("restore", "7", "--keep-store"));

    assertEquals(
        """
        e2d: restore: --bundle does not take --to; see e2d help restore
        e2d: restore: --bundle takes no ID, but got 7; see e2d help restore
        e2d: restore: takes --keep-store only with --bundle FILE; see e2d help restore
        """,
        err.toString(StandardCharsets.UTF_8));
  }

  @Test
  void orderMayTakeMinutesByDefault() throws E2dException {
    for (String order : List.of("pause", "resume", "leave", "move-leader")) {
      assertEquals(Duration.ofMinutes(3), timeout(order).answered());
    }
    assertEquals(Duration.ofMinutes(3), timeout("remove", "n3").answered());
    assertEquals(Duration.ofMinutes(3), timeout("bootstrap", "--new").answered());
    assertEquals(Duration.ofMinutes(3), timeout("recover", "--from", "n1").answered());
    assertEquals(Duration.ofSeconds(10), timeout("defrag").taken());
    assertEquals(Duration.ofSeconds(5), timeout("defrag", "-t", "5").answered());
    assertEquals(Duration.ofSeconds(60), timeout("members").answered());
  }

  @Test
  void backupCommandsHaveNoTimeLimit() throws E2dException {
    for (String work : List.of("verify", "drill")) {
      assertEquals(Duration.ZERO, timeout("snapshot", work).answered());
    }
    assertEquals(Duration.ZERO, timeout("snapshot").answered());
    assertEquals(Duration.ZERO, timeout("snapshot", "copy", "--url", "s3://b").answered());
    assertEquals(Duration.ZERO, timeout("restore", "--to", "x").answered());
    assertEquals(Duration.ofSeconds(10), timeout("snapshot").taken());
    assertEquals(Duration.ofSeconds(5), timeout("snapshot", "-t", "5").answered());
    assertEquals(Duration.ofMinutes(3), timeout("snapshot", "list").answered());
    assertEquals(Duration.ofMinutes(3), timeout("snapshot", "prune").answered());
  }

  @Test
  void orderWaitsForItsBackup() throws E2dException {
    assertEquals(Duration.ZERO, timeout("remove", "n3", "--confirm", "1").answered());
    assertEquals(Duration.ZERO, timeout("leave", "--confirm", "1").answered());
    assertEquals(Duration.ZERO, timeout("defrag").answered());
    assertEquals(Duration.ofMinutes(3), timeout("remove", "n3").answered());
    assertEquals(
        Duration.ofMinutes(3), timeout("leave", "--confirm", "1", "--without-backup").answered());
    assertEquals(Duration.ZERO, timeout("defrag", "--without-backup").answered());
    assertEquals(Duration.ofMinutes(3), timeout("pause").answered());
    assertEquals(Duration.ofSeconds(5), timeout("defrag", "-t", "5").answered());
  }

  @Test
  void directoryIsRelativeToTheUsers() throws Exception {
    try (FakeControlSocket e2d =
        new FakeControlSocket(
            files().controlSocket(),
            (request, to) -> {
              FakeControlSocket.frame(to, 2, "unpacking\n");
              FakeControlSocket.frame(to, 1, "{}\n");
              FakeControlSocket.exit(to, 0);
            })) {
      assertEquals(0, run("restore", "7", "--to", "new", "-o", "json"));
      assertEquals("{}\n", out.toString(StandardCharsets.UTF_8));
      assertEquals("unpacking\n", err.toString(StandardCharsets.UTF_8));
      String place = directory.resolve("new").toString();
      assertEquals(List.of("restore", "7", "--to", place), e2d.requests().get(0).command());
    }
    assertEquals(2, run("restore"));
    assertEquals(3, run("restore", "7"));
    assertEquals(3, run("snapshot"));
  }

  private static ClientTimeouts timeout(String... words) throws E2dException {
    return RemoteCommands.timeout(CommandParser.parse(CATALOG, List.of(words)), CATALOG);
  }

  /** Treats every configuration as that of the same node. */
  private record OneNode(NodeFiles node) implements ConfigurationChecker {
    @Override
    public Checked check(ConfigurationChoice choice) {
      throw new IllegalStateException("an order starts nothing");
    }

    @Override
    public NodeFiles files(ConfigurationChoice choice) {
      return node;
    }
  }
}
