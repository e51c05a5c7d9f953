package sh.crit.e2d.shell.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.internal.audit.AuditLog;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.runtime.NodeLog;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.shell.internal.control.Client;
import sh.crit.e2d.shell.internal.control.ControlServer;
import sh.crit.e2d.shell.internal.control.Limits;
import sh.crit.e2d.shell.internal.terminal.RealGogo;

/** Lines and interactive shells through the real socket into the real Gogo. */
@Timeout(120)
@Tag("long")
class GogoModesTest {
  /** The end of each prompt. What is before it depends on how quickly the appliance answers. */
  private static final String PROMPT = "> ";

  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir private Path dataDir;
  private final FakeNodeService nodeService = new FakeNodeService();
  private final FakeSnapshots snapshots = new FakeSnapshots();
  private final FakeCommands ref = new FakeCommands();
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final FakeLog log = new FakeLog();
  private int seen;
  private NodeFiles files;
  private RealGogo gogo;
  private ControlServer server;

  @BeforeEach
  void open() throws E2dException {
    ref.add(NodeService.class, nodeService);
    ref.add(NodeLog.class, log);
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

  private Client.Reply line(boolean json, String line) throws IOException {
    try (Client client = new Client(files.controlSocket())) {
      client.line(json, line);
      return client.reply();
    }
  }

  @Test
  void lineReturnsAView() throws IOException {
    Client.Reply reply = line(false, "e2d:status");
    assertEquals(0, reply.exitCode());
    assertTrue(reply.out().contains("\nnode           alpha\n"), reply.out());
    assertEquals(Json.of(List.of(SampleViews.LEADER)) + "\n", line(true, "members").out());
    assertEquals(Json.of(List.of(SampleViews.LEADER)) + "\n", line(false, "members -o json").out());
  }

  @Test
  void takesCommandsAsOnTheCommandLine() throws IOException {
    assertEquals(line(false, "members"), line(false, "e2d members"));
    assertEquals(line(false, "help snapshot"), line(false, "e2d help backup"));
    assertEquals("of the plugin\n", line(false, "failover").out());
  }

  @Test
  void lineCanCombineCommands() throws IOException {
    assertEquals("3\n", line(false, "(e2d:status) requiredClusterSize").out());
    assertEquals("hello\n", line(false, "echo hello").out());
    String piped = line(false, "e2d:members | grep alpha").out();
    assertTrue(piped.startsWith("alpha  8e9e05c52164694d  leader"), piped);
  }

  @Test
  void executesSeveralLinesInOrder() throws IOException {
    Client.Reply reply = line(false, "x = hello\necho $x\n\n# nothing\necho \"two\nlines\"\n");
    assertEquals("hello\ntwo\nlines\n", reply.out().replace("hello\nhello", "hello"));
    assertEquals(new Client.Reply(0, "a\n", ""), line(false, "echo a\nexit\necho b"));
    Client.Reply wrong = line(false, "no:such\necho a");
    assertEquals("a\n", wrong.out());
    assertEquals(2, wrong.exitCode());
    assertEquals(2, line(false, "echo a\nno:such").exitCode());
    assertEquals(2, line(false, "echo a\necho (").exitCode());
  }

  @Test
  void lineHasAnExitCode() throws IOException {
    nodeService.status = SampleViews.waiting();
    assertEquals(1, line(false, "status").exitCode());
    assertEquals(1, line(false, "status -o json").exitCode());
    nodeService.quorum = false;
    assertEquals(new Client.Reply(1, "", "e2d: no quorum answers\n"), line(false, "members"));
    Client.Reply unknown = line(false, "no:such");
    assertEquals(2, unknown.exitCode());
    assertEquals(1, unknown.err().lines().count());
    assertEquals(2, line(false, "status --frobnicate").exitCode());
    assertEquals(2, line(false, "echo (").exitCode());
  }

  @Test
  void shutdownInAShellNeedsConfirmation() throws IOException {
    Client.Reply refused = line(false, "e2d:shutdown");
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().contains("shutdown --yes"), refused.err());
    assertEquals(0, nodeService.shutdowns.get());
    assertEquals(0, line(false, "e2d:shutdown --yes").exitCode());
    assertEquals(1, nodeService.shutdowns.get());
  }

  @Test
  void aScriptRunsAllLinesAndFailsIfOneFailed() throws IOException {
    nodeService.quorum = false;
    for (String failing :
        List.of("members", "members | cat", "members > " + dataDir.resolve("f"))) {
      Client.Reply reply = line(false, failing + "\necho after\n\n");
      assertEquals(List.of(1, "after\n"), List.of(reply.exitCode(), reply.out()), failing);
    }
    nodeService.status = SampleViews.waiting();
    assertEquals(1, line(false, "status; echo after").exitCode());
    assertEquals(new Client.Reply(0, "waiting\n", ""), line(false, "(status) state"));
    assertEquals(0, line(false, "try { members } catch { echo caught }").exitCode());
  }

  @Test
  void anAnswerGoesToTheFile() throws IOException {
    Path file = dataDir.resolve("answer");
    String text = line(false, "members").out();
    String json = line(true, "members").out();
    Client.Reply unresponsive = new Client.Reply(0, "", "");

    assertEquals(unresponsive, line(false, "e2d:members > " + file));
    assertEquals(unresponsive, line(false, "members -o json >> " + file + "; members >> " + file));
    assertEquals(unresponsive, line(true, "members >> " + file));
    assertEquals(unresponsive, line(false, "(status) state >> " + file));
    assertEquals(unresponsive, line(false, "echo ((status) node) >> " + file));
    assertEquals(text + json + text + json + "running\nalpha\n", Files.readString(file));

    assertEquals(text, line(false, "members 2> " + file).out());
    assertEquals(1, line(false, "members > /dev/full").exitCode());
  }

  @Test
  void partsOfAnAnswerAreReadable() throws IOException {
    assertEquals("running\n", line(false, "(e2d:status) state").out());
    assertEquals("active\n", line(false, "((e2d:members) get 0) stance").out());
    assertEquals(line(false, "members").out(), line(false, "(e2d:members) get 0").out());
    assertEquals("alpha\n", line(false, "each (members) { echo ($it name) }").out());
    String record = line(false, "((status) members) get 0").out();
    assertTrue(record.matches("(?s)name +alpha\n.*\nrole +leader\n.*"), record);
    String list = line(false, "(status) members").out();
    assertTrue(list.startsWith("{name=alpha, id=8e9e05c52164694d, "), list);
  }

  @Test
  void helpExplainsEachKindOfCommand() throws IOException {
    String all = line(false, "help").out();
    assertTrue(all.contains("Back up and restore\n"), all);
    assertTrue(all.contains("\n  acme:greet      greets somebody\n"), all);
    assertTrue(line(false, "help e2d:members").out().startsWith("usage: e2d:members [FLAGS]\n"));
    assertEquals(line(false, "members --help"), line(false, "help members"));
    assertEquals(line(false, "snapshot prune --help"), line(false, "help snapshot prune"));
    Client.Reply grep = line(false, "help grep");
    assertTrue((grep.out() + grep.err()).contains("Usage: grep"), grep.toString());
    assertTrue(line(false, "help start").out().endsWith("Run it outside of this shell.\n"));
    assertEquals(
        new Client.Reply(2, "", "e2d: unknown command 'membrs'; did you mean members?\n"),
        line(false, "help membrs"));
  }

  @Test
  void theLogIsShownWithoutControlCharacters() throws IOException {
    assertEquals("first\nsecond?[2J\n at here\n", line(false, "log").out());
    assertEquals("second?[2J\n at here\n", line(false, "log -n 1").out());
    assertEquals("first\n", line(false, "log -n 1 --grep fir").out());
  }

  @Test
  void librariesNeverLogDetails() throws IOException {
    for (String logger : List.of("ROOT", "io.netty", "sh.crit")) {
      assertEquals(2, line(false, "log set debug " + logger).exitCode(), logger);
    }
    assertTrue(
        line(false, "log set info s.c.e.c.Loop")
            .err()
            .endsWith("did you mean sh.crit.e2d.core.Loop?\n"));
    assertEquals(Map.of(), log.changed);

    assertTrue(line(false, "log set debug").out().contains("until e2d restarts"));
    line(false, "log set warn io.netty");
    assertEquals(Map.of("sh.crit.e2d", "debug", "io.netty", "warn"), log.changed);
    assertTrue(line(false, "log get io.netty").out().contains("io.netty  warn"));
    line(false, "log set default");
    assertEquals(Map.of(), log.changed);
  }

  @Test
  void theCommandLineFollowsTheLogUntilItDisconnects() throws Exception {
    try (Client client = new Client(files.controlSocket())) {
      client.command("dumb", 0, false, "log", "--follow");
      CompletableFuture<Integer> exit = watch(client);
      log.coming.add(FakeLog.line(7, "seventh"));
      awaitShown("at here\n4 entries are left out");
      awaitShown("seventh\n");
      assertFalse(exit.isDone());
    }
    assertTrue(log.interrupted.await(30, TimeUnit.SECONDS));
  }

  @Test
  void mistakesInTheShellNameNoJavaClass() throws Exception {
    String missing = dataDir.resolve("no/x").toString();
    assertTrue(line(false, "members > " + missing).err().startsWith("e2d: " + missing));
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      Map<String, String> typos =
          Map.of(
              "staus",
              "did you mean status?",
              "staus | cat",
              "e2d: Command not found",
              "(status) stat",
              "no field",
              "cat " + missing,
              "cat: " + missing,
              "$x y",
              "e2d: Command name",
              "e2d membe\t",
              "CLIENT URL",
              "backup pru\t--help",
              "usage: e2d:snapshot prune");
      for (Map.Entry<String, String> typo : typos.entrySet()) {
        client.keys(typo.getKey() + "\r");
        awaitShown(typo.getValue());
        awaitShown(PROMPT);
      }
      client.keys("help mem\t\r");
      awaitShown("usage: e2d:members");
      awaitShown(PROMPT);
      client.keys("log -f\r");
      awaitShown("first");
      client.keys("\u0003");
      awaitShown(PROMPT);
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
      assertFalse(shown().contains("Exception"), shown());
    }
  }

  @Test
  void theShellFollowsTheLogUntilControlC() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("log -f --grep thi\r");
      log.coming.add(FakeLog.line(3, "third"));
      awaitShown("third");
      client.keys("\u0003");
      assertTrue(log.interrupted.await(30, TimeUnit.SECONDS));
      awaitShown(PROMPT);
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void tabDescribesSubcommandsAndAFileGetsNoColours() throws Exception {
    Path file = dataDir.resolve("answer");
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("e2d:snapshot \t");
      awaitShown("prune");
      awaitShown("(deletes ");
      client.keys("\u0015help snapshot dr\t");
      awaitShown("ill");
      client.keys("\u0015log set debug io.n\t");
      awaitShown("etty");
      client.keys("\u0015members > " + file + "\rexit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
    assertEquals(line(false, "members").out(), Files.readString(file));
  }

  private String shown() {
    return screen.toString(StandardCharsets.UTF_8);
  }

  /** Waits for a text after the last one that was waited for. */
  private void awaitShown(String text) {
    try {
      await().atMost(LONG).until(() -> shown().indexOf(text, seen) >= 0);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("no \"" + text + "\" in: " + shown().substring(seen), e);
    }
    seen = shown().indexOf(text, seen) + text.length();
  }

  /** A prompt whose state is not known within a moment is shown without it. */
  private void awaitPrompt(Client client, String text) {
    await()
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          if (shown().indexOf(text, seen) >= 0) {
            return true;
          }
          client.keys("\r");
          return false;
        });
    awaitShown(text);
  }

  private Client shell() throws IOException {
    Client client = new Client(files.controlSocket());
    client.header("shell", "xterm", 120, 40);
    return client;
  }

  private CompletableFuture<Integer> watch(Client client) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return client.read(screen, new ByteArrayOutputStream());
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  @Test
  void tabCompletesAndExitEnds() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("e2d:mem\t");
      awaitShown("bers");
      client.keys("-o j\t");
      awaitShown("son");
      client.keys("\r");
      awaitShown("\"role\": \"leader\"");
      awaitPrompt(client, "alpha:running");
      awaitShown(PROMPT);
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void tabCompletesSubcommands() throws Exception {
    ref.add(Snapshots.class, snapshots);
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("snapshot ve\t");
      awaitShown("rify");
      client.keys("00 -o j\t");
      awaitShown("son");
      client.keys("\u0015snapshot pr\t");
      awaitShown("une");
      client.keys("--d\t");
      awaitShown("ry-run");
      client.keys("\r");
      awaitShown("would be deleted: 2 backups");
      awaitShown(PROMPT);
      client.keys("snapshot list --d\t--r\t\r");
      awaitShown("e2d: unknown flag --d--r of e2d:snapshot list");
      awaitShown(PROMPT);
      client.keys("snapshot --r\t");
      awaitShown("eplace-newer");
      client.keys("\r");
      awaitShown("backup         ");
      awaitShown(PROMPT);
      assertEquals(List.of("prune true", "make true"), snapshots.calls);
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void controlCEndsARunningBackup() throws Exception {
    ref.add(Snapshots.class, snapshots);
    snapshots.progress = List.of("reading 1 of 2");
    snapshots.lasting = true;
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("snapshot verify -o json\r");
      awaitShown("reading 1 of 2\r\n");
      assertTrue(snapshots.working.await(30, TimeUnit.SECONDS));
      client.keys("\u0003");
      assertTrue(snapshots.interrupted.await(30, TimeUnit.SECONDS));
      awaitShown(PROMPT);
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void historySurvivesTheShell() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("echo first-shell\r");
      awaitShown(PROMPT);
      client.keys("\u0004");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
    Path history = files.home().resolve("shell_history");
    assertTrue(Files.readString(history).contains("echo first-shell"));
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(history)));
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("\u001bOA\r");
      awaitShown("first-shell\r\n");
      client.keys("history\r");
      awaitShown(" first-shell\r\n  ");
      client.keys("history -n\r");
      awaitShown("[0m -n\r\n");
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void historyKeepsOnlySettingsThatAreKnownAndNotSecret() throws Exception {
    ref.add(Settings.class, new DefaultSettings());
    List<String> kept =
        List.of("e2d:config set zone a name 'b c'", "config get etcd.password", "log set debug");
    List<String> dropped =
        List.of(
            "config set etcd.pwd hush",
            "config set zone a alerts.webhook hush",
            "config set zone alerts.webhook hush",
            "config set zone a; config set alerts.webhook hush",
            "config set plugins.settings.consul.key hush",
            "config set discovery.matches.token hush",
            "config ste alerts.webhook hush",
            "confg set alerts.webhook hush",
            "$p put .key hush");
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      for (String line : Stream.concat(dropped.stream(), kept.stream()).toList()) {
        awaitShown(PROMPT);
        client.keys(line + "\r");
        awaitShown("\n");
      }
      awaitShown(PROMPT);
      client.keys("\u0004");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
    assertEquals(
        kept,
        Files.readAllLines(files.home().resolve("shell_history")).stream()
            .map(line -> line.split(":", 2)[1])
            .toList());
  }

  @Test
  void controlCEndsTheCommandButNotTheShell() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      nodeService.hang = true;
      client.keys("health\r");
      assertTrue(nodeService.hanging.await(30, TimeUnit.SECONDS));
      client.keys("\u0003");
      assertTrue(nodeService.interrupted.await(30, TimeUnit.SECONDS));
      awaitShown(PROMPT);
      client.keys("echo al\"\"ive\r");
      awaitShown("alive\r\n");
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void controlCDuringOutputKeepsTheConnection() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      for (int i = 0; i < 5; i++) {
        client.keys("while { true } { echo spam }\r");
        awaitShown("spam\r\nspam\r\nspam");
        client.keys("\u0003");
        awaitShown(PROMPT);
      }
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void controlCWhileACommandReadsKeysKeepsTheKeysForTheShell() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("cat -n\r");
      awaitShown("\r\r\n");
      client.keys("typed\r");
      // The number tells the output of the command from the echo of the terminal.
      awaitShown("1  typed\r\n");
      client.keys("\u0003");
      awaitShown(PROMPT);
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void printsMistakesInOneLineAndUsesTheWindowSize() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("members --bogus\r");
      awaitShown("e2d: unknown flag --bogus of e2d:members; see e2d help");
      awaitShown(PROMPT);
      client.resize(60, 20);
      client.keys("members\r");
      awaitShown("CLIENT URL  https://10.0.0.1:2379");
      client.keys("exit\r");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void commandOfAShellEndsWithItsClient() throws Exception {
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      nodeService.hang = true;
      client.keys("health\r");
      assertTrue(nodeService.hanging.await(30, TimeUnit.SECONDS));
      assertFalse(exit.isDone());
    }
    assertTrue(nodeService.interrupted.await(30, TimeUnit.SECONDS));
  }

  @Test
  void promptShowsThatTheCoreIsMissing() throws Exception {
    ref.remove(NodeService.class);
    try (Client client = shell()) {
      CompletableFuture<Integer> exit = watch(client);
      awaitShown(PROMPT);
      client.keys("status\r");
      awaitShown("e2d: the node is not ready");
      awaitPrompt(client, "e2d:starting> ");
      client.keys("\u0004");
      assertEquals(0, exit.get(30, TimeUnit.SECONDS));
    }
  }
}
