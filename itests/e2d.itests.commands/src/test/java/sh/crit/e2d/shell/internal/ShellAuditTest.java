package sh.crit.e2d.shell.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.AuditRules;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.launcher.internal.audit.AuditFile;
import sh.crit.e2d.launcher.internal.audit.NodeAuditLog;
import sh.crit.e2d.shell.internal.control.Client;
import sh.crit.e2d.shell.internal.control.ControlServer;
import sh.crit.e2d.shell.internal.control.Limits;
import sh.crit.e2d.shell.internal.terminal.RealGogo;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandResult;

/** Commands through the real socket and the real Gogo into the real audit log. */
@Timeout(120)
class ShellAuditTest {
  @TempDir private Path dataDir;
  private final FakeNodeService nodeService = new FakeNodeService();
  private final FakeCommands commands = new FakeCommands();
  private NodeFiles files;
  private RealGogo gogo;
  private ControlServer server;

  @BeforeEach
  void open() throws E2dException {
    commands.add(NodeService.class, nodeService);
    commands.add(Settings.class, new DefaultSettings());
    files = new NodeFiles(dataDir);
    gogo = new RealGogo(commands);
    NodeAuditLog log = new NodeAuditLog(new AuditFile(files), "n1");
    server =
        ControlServer.open(
            files, new RequestHandlers(files, commands, gogo.gogo(), log), Limits.DEFAULT);
  }

  @AfterEach
  void close() {
    server.close();
    gogo.close();
  }

  private String shell(String line) throws IOException {
    try (Client client = new Client(files.controlSocket())) {
      client.line(false, line);
      return client.reply().out();
    }
  }

  private List<AuditEntry> lines() throws IOException {
    return Files.notExists(files.auditLog(0))
        ? List.of()
        : Files.readAllLines(files.auditLog(0)).stream()
            .map(line -> AuditFile.parse(line).orElseThrow())
            .toList();
  }

  private List<String> started() throws IOException {
    return lines().stream()
        .filter(entry -> entry.result() == AuditEntry.Progress.STARTED)
        .map(entry -> (entry.command() + " " + String.join(" ", entry.arguments())).strip())
        .toList();
  }

  @Test
  void recordsCallerPlanAndResult() throws IOException {
    nodeService.operationAnswer = new OperationView("remove n3", false, "12bce5dd", List.of());
    Client.run(files.controlSocket(), false, "remove", "n3");
    nodeService.operationAnswer = SampleViews.done("remove n3");
    shell("remove n3 --confirm 12bce5dd");
    nodeService.operationRefusal = new E2dException(ErrorCode.NO_QUORUM, "a", "b", "hunter2");
    shell("e2d pause");
    assertEquals(
        List.of(
            "STARTED  ",
            "PLANNED 12bce5dd ",
            "STARTED 12bce5dd ",
            "DONE 12bce5dd ",
            "STARTED  ",
            "FAILED  no_quorum"),
        lines().stream().map(e -> e.result() + " " + e.plan() + " " + e.error()).toList());
    for (AuditEntry entry : lines()) {
      assertEquals(
          List.of("n1", System.getProperty("user.name"), "alice"),
          List.of(entry.node(), entry.user(), entry.login()));
    }
    assertFalse(Files.readString(files.auditLog(0)).contains("hunter2"));
  }

  @Test
  void servesAClientThatSendsNoLoginUser() throws IOException {
    try (Client client = new Client(files.controlSocket())) {
      client.request("dumb", 0, false, "pause");
      assertEquals(0, client.reply().exitCode());
    }
    assertEquals("", lines().getFirst().login());
    assertEquals(System.getProperty("user.name"), lines().getFirst().user());
  }

  @Test
  void readingLeavesNoLines() throws IOException {
    shell("status\nhealth\nmembers | grep alpha\nconfig show\nhistory /a\nbackup list\nhelp");
    assertEquals("alpha\n", shell("each (members) { echo ($it name) } | cat"));
    assertEquals(List.of(), lines());
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '"',
      textBlock =
          """
          config set zone a etcd.password hunter2 => config set zone a etcd.password «hidden»
          config set alerts.webhook https://host/hunter2 => config set alerts.webhook «hidden»
          config set alerts.command 'notify hunter2' => config set alerts.command «hidden»
          config set etcd.password my hunter2 phrase => config set etcd.password «hidden» «hidden» «hidden»
          config set etcd.password=hunter2 x => config set «hidden» «hidden»
          config set discovery.matches apiKey=hunter2 => config set discovery.matches «hidden»
          config set plugins.settings.a.b hunter2 => config set «hidden» «hidden»
          config set snapshot.file s3://a:hunter2@b/c => config set snapshot.file s3://«hidden»@b/c
          config set zone a --unset name,hunter2 => config set zone a --unset name,«hidden»
          config unset etcd.password hunter2 => config unset etcd.password «hidden»
          snapshot copy --url a:hunter2@b/c => snapshot copy --url «hidden»
          certs remember 'data:;base64,aHVudGVyMg==' => certs remember «hidden»
          history /a --values => history /a --values
          acme:failover hunter2 => acme:failover «hidden»
          failover hunter2 => acme:failover «hidden»
          .e2d.audit = x; pause => pause
          """)
  void recordsOnceWithoutSecrets(String typed, String recorded) throws IOException {
    shell(typed);
    assertEquals(List.of(recorded), started());
  }

  @Test
  void recordsFilesAndMethods() throws IOException {
    Path file = dataDir.resolve("file");
    shell("echo hunter2 > " + file + "\ncat " + file + "\n(new java.io.File " + file + ") delete");
    assertEquals(
        List.of(
            "gogo:echo «hidden» >",
            "gogo:cat " + file,
            "gogo:new «hidden» " + file,
            "java.io.File.delete"),
        started());
    assertFalse(Files.exists(file));
  }

  @Test
  void gogoStillDescribesItsCommands() throws IOException {
    assertTrue(shell("gogo:help").contains("gogo:echo"));
  }

  @Test
  void aWordCannotForgeALine() throws IOException {
    Client.run(files.controlSocket(), false, "remove", "n3\"]}\n{\"id\":\"1\"}\u001b[2J");
    assertEquals(List.of("remove n3\"]}\\x0a{\"id\":\"1\"}\\x1b[2J"), started());
    assertEquals(2, lines().size());
  }

  @Test
  void hidesWhatAPluginGets() throws E2dException {
    CommandCatalog catalog =
        CommandCatalog.ofShell(
            Declaration.in(
                "e2d.command;class=acme.Put;name=put;arguments=\"on|off VALUE\";"
                    + "flags:List<String>=\"--limit N: a,--auth WORD: b,--force: c\""));
    Call call =
        CommandParser.parse(
            catalog, List.of("put on hunter2 --limit 3 --auth hunter2 --force".split(" ", -1)));
    assertTrue(AuditRules.isAudited(call));
    assertEquals(
        "on «hidden» --limit 3 --auth «hidden» --force",
        String.join(" ", AuditRules.arguments(catalog, call, any -> CommandResult.of(""))));
  }
}
