package sh.crit.e2d.launcher.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.shell.internal.control.ControlServer;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

class SettingsCommandsTest {
  @TempDir private Path home;
  @TempDir private Path data;

  @Test
  void showWarnsIfARunningNodeCannotTellItsSettings() throws Exception {
    Path file = Files.writeString(home.resolve("e2d.yaml"), "dataDir: " + data + "\n");
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream screen = new PrintStream(said, true, StandardCharsets.UTF_8);
    InstallLayout layout = InstallLayout.at(CommandHeaders.install(home));
    ProcessEnvironment around =
        new ProcessEnvironment(
            layout, home, Map.of(), InputStream.nullInputStream(), screen, screen, false, false);
    OfflineContext context =
        new OfflineContext(around, new LibraryChecker(layout, Map.of()), around::err);
    ControlServer node = new FakeCommands().serve(new NodeFiles(data));
    try {
      Call show = new Call("config show", List.of(), Map.of("--config", file.toString()));
      assertEquals(0, new SettingsCommands(context).run(show));
    } finally {
      node.close();
    }

    String text = said.toString(StandardCharsets.UTF_8);
    assertTrue(text.contains("the node cannot report its active settings"), text);
    assertTrue(text.contains(file + ":1"), text);
  }
}
