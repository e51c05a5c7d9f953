package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.audit.AuditFile;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/** The commands that need no running node, and the audit log. */
class OfflineAuditTest {
  @TempDir private Path home;
  @TempDir private Path data;
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private InstallLayout layout;
  private NodeFiles files;

  @BeforeEach
  void create() throws IOException {
    layout = InstallLayout.at(CommandHeaders.install(home));
    files = new NodeFiles(data);
    Files.createDirectory(files.home());
    Files.writeString(home.resolve("e2d.yaml"), "dataDir: " + data + "\n");
  }

  private int run(String line) {
    said.reset();
    PrintStream screen = new PrintStream(said, true, UTF_8);
    ByteArrayInputStream in = new ByteArrayInputStream(("dataDir: " + data).getBytes(UTF_8));
    return new Program(
            new ProcessEnvironment(layout, home, Map.of(), in, screen, screen, false, false))
        .run(List.of((line.contains(" -c ") ? line : line + " -c e2d.yaml").split(" ", -1)));
  }

  private List<String> recorded() throws IOException {
    return new AuditFile(files)
        .newest(10).reversed().stream()
            .map(entry -> entry.command() + entry.arguments() + entry.result())
            .toList();
  }

  @Test
  void recordsOnlyWhatTheLauncherChanges() throws IOException {
    for (String reading :
        List.of("status", "config show", "version", "audit", "history /a --values")) {
      run(reading);
    }
    assertEquals(0, run("stop -c -"));
    assertEquals(2, run("config set cluster.size many etcd.password hunter2"));
    assertEquals(
        List.of("stop[]DONE", "config set[cluster.size, many, etcd.password, «hidden»]FAILED"),
        recorded());
  }

  @Test
  void printsTheLogWithoutANode() {
    assertEquals(0, run("audit"));
    assertEquals("The audit log is empty.\n", said.toString(UTF_8));
    run("detach");
    assertEquals(0, run("audit"));
    assertTrue(
        said.toString(UTF_8).matches("TIME .* COMMAND\n20.* done +- +detach\n"),
        said.toString(UTF_8));
    assertEquals(1, run("audit --all"));
    assertTrue(said.toString(UTF_8).matches("(?s).*detach.*other nodes: .*"), said.toString(UTF_8));
    assertEquals(2, run("audit -n 5001"));
  }

  @Test
  void anUnwritableLogBlocksNoCommand() throws IOException {
    Files.createDirectory(files.auditLog(0));
    assertEquals(0, run("stop"));
    assertTrue(said.toString(UTF_8).contains("warning: the audit log lacks this command: "));
  }

  @Test
  void createsNoDirectory() throws IOException {
    Files.delete(files.home());
    assertEquals(0, run("stop"));
    assertFalse(Files.exists(files.home()));
    assertFalse(said.toString(UTF_8).contains("warning"));
  }
}
