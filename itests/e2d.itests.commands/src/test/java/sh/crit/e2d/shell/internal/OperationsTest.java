package sh.crit.e2d.shell.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.audit.AuditLog;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.shell.internal.control.Client;
import sh.crit.e2d.shell.internal.control.ControlServer;
import sh.crit.e2d.shell.internal.control.Limits;
import sh.crit.e2d.shell.internal.terminal.RealGogo;

/** The operator's operations through the real socket, as commands and as lines of the real Gogo. */
@Timeout(120)
class OperationsTest {
  @TempDir private Path dataDir;
  private final FakeNodeService nodeService = new FakeNodeService();
  private final FakeCommands ref = new FakeCommands();
  private NodeFiles files;
  private RealGogo gogo;
  private ControlServer server;

  @BeforeEach
  void open() throws E2dException {
    ref.add(NodeService.class, nodeService);
    ref.add(Snapshots.class, new FakeSnapshots());
    files = new NodeFiles(dataDir);
    gogo = new RealGogo(ref);
    server =
        ControlServer.open(
            files, new RequestHandlers(files, ref, gogo.gogo(), AuditLog.NONE), Limits.DEFAULT);
  }

  @AfterEach
  void close() {
    try {
      server.close();
    } finally {
      gogo.close();
    }
  }

  private Client.Reply command(String... words) throws IOException {
    return Client.run(files.controlSocket(), false, words);
  }

  private Client.Reply line(String line) throws IOException {
    try (Client client = new Client(files.controlSocket())) {
      client.line(false, line);
      return client.reply();
    }
  }

  private static String[] words(String typed) {
    return typed.split(" ", -1);
  }

  @ParameterizedTest
  @CsvSource({
    "pause,PAUSE,'',''",
    "resume,RESUME,'',''",
    "resume --confirm 7e1,RESUME,'',7e1",
    "leave,LEAVE,'',''",
    "leave --confirm 001e05,LEAVE,'',001e05",
    "remove beta,REMOVE,beta,''",
    "remove --confirm=1e9 true,REMOVE,true,1e9",
    "move-leader,MOVE_LEADER,'',''",
    "move-leader 007,MOVE_LEADER,007,''",
    "restart,RESTART,'',''",
    "upgrade,UPGRADE,'',''",
    "upgrade /a/etcd --confirm 7e1,UPGRADE,/a/etcd,7e1",
    "defrag,DEFRAG,'',''",
    "defrag --all,DEFRAG,all,''",
    "bootstrap --new,BOOTSTRAP,'',''",
    "forget,FORGET,'',''",
    "forget i-1 i-2,FORGET,i-1 i-2,''",
    "forget --confirm 1,FORGET,'',1",
    "bootstrap --new --confirm null,BOOTSTRAP,'',null",
    "recover --from alpha --confirm 0x1,RECOVER,alpha,0x1",
    "restore 0x4 --confirm 1e9,RESTORE,0x4,1e9",
    "takeover,TAKEOVER,'',''",
    "takeover --force --confirm 7e1,TAKEOVER,force,7e1",
    "undelete --namespace shop --overwrite --confirm 7e1,UNDELETE,--namespace=shop --overwrite,7e1",
    "undelete /a --at 10m,UNDELETE,--key=/a --at=10m,''",
    "follow file:///b -o text,FOLLOW,file:///b,''",
    "restore 4@12,RESTORE,4@12,''",
    "restore --at 2026-01-02T03:04:05Z,RESTORE,4@77,''",
    "restore 3 --at 2026-01-02T03:04:05Z,RESTORE,4@77,''",
  })
  void eachOperationReachesTheE2dAsItWasTyped(
      String typed, Kind kind, String subject, String confirmation) throws IOException {
    List<Operation> one = List.of(Operation.of(kind, subject, confirmation));
    Client.Reply reply = command(words(typed));
    assertEquals(0, reply.exitCode(), reply.err());
    assertEquals(one, nodeService.operations);
    nodeService.operations.clear();
    reply = line("e2d:" + typed);
    assertEquals(0, reply.exitCode(), reply.err());
    assertEquals(one, nodeService.operations);
    assertTrue(reply.out().startsWith("done: " + words(typed)[0]), reply.out());
  }

  @ParameterizedTest
  @CsvSource({
    "remove beta --without-backup --confirm 1e9,REMOVE,beta,1e9",
    "leave --without-backup,LEAVE,'',''",
    "defrag --all --without-backup,DEFRAG,all,''",
    "recover --from alpha --without-backup,RECOVER,alpha,''",
    "restore 4 --without-backup,RESTORE,4,''",
  })
  void withoutBackupIsPassedOn(String typed, Kind kind, String subject, String confirmation)
      throws IOException {
    assertEquals(0, command(words(typed)).exitCode());
    assertEquals(0, line("e2d:" + typed).exitCode());
    Operation operation = new Operation(kind, subject, confirmation, true);
    assertEquals(List.of(operation, operation), nodeService.operations);
  }

  @Test
  void printsBackupProgressToStandardError() throws IOException {
    nodeService.operationProgress = List.of("backup b1 is stored; reading it back");
    Client.Reply reply = command("remove", "beta", "--confirm", "1");
    assertEquals("backup b1 is stored; reading it back\n", reply.err());
    assertTrue(reply.out().startsWith("done: "), reply.out());
  }

  @Test
  void showsAPlanWithItsConfirmation() throws IOException {
    nodeService.operationAnswer = SampleViews.planned("whatever the core calls it");
    String plan =
        """
        not done yet: remove 'my beta', plan 001e05
          - beta is no member any more
          - 2 voters are left, and 2 make a quorum
        to confirm: e2d remove 'my beta' --confirm 001e05
        """;
    assertEquals(new Client.Reply(0, plan, ""), command("remove", "my beta"));
    assertEquals(
        new Client.Reply(0, plan.replace("e2d remove", "e2d -c a.yaml remove"), ""),
        command("remove", "my beta", "--config", "a.yaml"));
    assertEquals(
        new Client.Reply(0, plan.replace("e2d remove", "e2d:remove"), ""),
        line("remove 'my beta'"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "leave",
        "remove beta",
        "remove beta --without-backup",
        "bootstrap --new",
        "recover --from alpha",
        "restore 4@12",
        "restore 0x4 --without-backup"
      })
  void theLineThatConfirmsDoesWhatItSays(String typed) throws IOException {
    nodeService.operationAnswer = SampleViews.planned("an order");
    String shown = line(typed).out();
    String confirming = shown.substring(shown.indexOf("to confirm: ") + "to confirm: ".length());
    assertEquals("e2d:" + typed + " --confirm 001e05\n", confirming);
    nodeService.operationAnswer = SampleViews.done("an order");
    assertEquals(0, line(confirming).exitCode());
    Operation planned = nodeService.operations.get(0);
    assertEquals(
        new Operation(planned.kind(), planned.subject(), "001e05", planned.withoutBackup()),
        nodeService.operations.get(1));
  }

  @Test
  void doesNotEvaluateNames() throws IOException {
    nodeService.operationAnswer = SampleViews.planned("an order");
    String name = "$(e2d:shutdown --yes) it's *";
    String shown = command("remove", name).out();
    String confirming = shown.substring(shown.indexOf("e2d remove")).replace("e2d r", "e2d:r");
    nodeService.operationAnswer = SampleViews.done("an order");
    assertEquals(new Client.Reply(0, line(confirming).out(), ""), line(confirming));
    assertEquals(Operation.of(Kind.REMOVE, name, "001e05"), nodeService.operations.get(1));
    assertEquals(0, nodeService.shutdowns.get());
  }

  @Test
  void printsJson() throws IOException {
    nodeService.operationAnswer = SampleViews.planned("an order");
    String planned = Json.of(SampleViews.planned("remove beta")) + "\n";
    assertEquals(new Client.Reply(0, planned, ""), command("remove", "beta", "-o", "json"));
    assertEquals(new Client.Reply(0, planned, ""), line("remove beta -o json"));
    nodeService.operationAnswer = SampleViews.done("an order");
    assertEquals(
        new Client.Reply(0, Json.of(SampleViews.done("defrag --all")) + "\n", ""),
        command("defrag", "--all", "--output=json"));
    assertEquals("true\n", line("(remove beta) done").out());
  }

  @Test
  void refusalIsOneLine() throws IOException {
    nodeService.operationRefusal =
        new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            "order.remove",
            "beta",
            "no quorum would be left\u001b[2J without beta");
    Client.Reply refused =
        new Client.Reply(1, "", "e2d: no quorum would be left?[2J without beta\n");
    assertEquals(refused, command("remove", "beta"));
    assertEquals(refused, line("remove beta"));
  }

  @Test
  void outdatedConfirmationIsAFailure() throws IOException {
    nodeService.operationAnswer = SampleViews.planned("an order");
    Client.Reply refused =
        new Client.Reply(
            1,
            "",
            "e2d: nothing was done: the plan has changed; run remove beta again to see it\n");
    assertEquals(refused, command("remove", "beta", "--confirm", "old"));
    assertEquals(refused, line("remove beta --confirm old"));
    assertEquals(1, command("pause").exitCode());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pause --without-backup",
        "remove",
        "remove a b",
        "remove a --force",
        "remove a --confirm",
        "pause now",
        "move-leader --confirm 1",
        "defrag n1",
        "bootstrap",
        "bootstrap --confirm 1",
        "recover",
        "recover --confirm 1",
        "recover --from"
      })
  void wrongUsageNeverReachesTheE2d(String typed) throws IOException {
    for (Client.Reply reply : List.of(command(words(typed)), line(typed))) {
      assertEquals(2, reply.exitCode(), reply.out());
      assertEquals("", reply.out());
      assertTrue(
          reply.err().matches("(?s)e2d: .*(e2d:" + words(typed)[0] + "|needs a value).*"),
          reply.err());
      assertEquals(1, reply.err().lines().count());
    }
    assertEquals(List.of(), nodeService.operations);
  }

  @Test
  void showsUsageAndHelp() throws IOException {
    assertTrue(
        command("recover", "--help").out().startsWith("usage: e2d:recover --from NODE [FLAGS]\n"));
    assertTrue(
        line("move-leader --help").out().startsWith("usage: e2d:move-leader [FLAGS] [NAME]"));
    assertTrue(line("e2d:help").out().contains("  move-leader     transfers leadership to NAME"));
    assertEquals(List.of(), nodeService.operations);
  }
}
