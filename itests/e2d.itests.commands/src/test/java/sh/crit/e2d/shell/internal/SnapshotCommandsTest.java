package sh.crit.e2d.shell.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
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
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.shell.internal.control.Client;
import sh.crit.e2d.shell.internal.control.ControlServer;
import sh.crit.e2d.shell.internal.control.Limits;
import sh.crit.e2d.shell.internal.terminal.RealGogo;

/** The commands for backups through the real socket, as commands and as lines of the real Gogo. */
@Timeout(120)
class SnapshotCommandsTest {
  @TempDir private Path dataDir;
  private final FakeNodeService nodeService = new FakeNodeService();
  private final FakeSnapshots snapshots = new FakeSnapshots();
  private final FakeCommands services = new FakeCommands();
  private NodeFiles files;
  private RealGogo gogo;
  private ControlServer server;

  @BeforeEach
  void open() throws E2dException {
    services.add(NodeService.class, nodeService);
    services.add(Snapshots.class, snapshots);
    files = new NodeFiles(dataDir);
    gogo = new RealGogo(services);
    server =
        ControlServer.open(
            files,
            new RequestHandlers(files, services, gogo.gogo(), AuditLog.NONE),
            Limits.DEFAULT);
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
    "snapshot,make false",
    "snapshot --replace-newer,make true",
    "snapshot list,list",
    "backup list,list",
    "backup,make false",
    "restore --to /new --at 77,unpack 4@77 null /new",
    "restore 3 --to /new --at 77,unpack 3@77 null /new",
    "snapshot verify,'verify '",
    "snapshot verify 0012e5,verify 0012e5",
    "snapshot verify null,verify null",
    "snapshot drill,'drill '",
    "snapshot drill 1e9,drill 1e9",
    "snapshot copy --url s3://other/etcd,copy  s3://other/etcd",
    "snapshot copy 007 --url=file:///mnt/etcd,copy 007 file:///mnt/etcd",
    "snapshot prune,prune false",
    "snapshot prune --dry-run,prune true",
    "restore --to /var/tmp/new,unpack  null /var/tmp/new",
    "restore 0x1 --to=/var/tmp/x/../new,unpack 0x1 null /var/tmp/new",
    "restore --to /new --at 2026-01-02T03:04:05Z,unpack  2026-01-02T03:04:05Z /new",
    "restore 4 --to /new --at 2026-01-02T03:04:05Z,unpack 4 2026-01-02T03:04:05Z /new",
    "restore --at 2026-01-02T03:04:05.5+01:00 --to /new,unpack  2026-01-02T02:04:05.500Z /new",
  })
  void eachCommandReachesTheServiceAsItWasTyped(String typed, String call) throws IOException {
    Client.Reply reply = command(words(typed));
    assertEquals(0, reply.exitCode(), reply.err());
    assertEquals(List.of(call), snapshots.calls);
    snapshots.calls.clear();
    Client.Reply line = line("e2d:" + typed);
    assertEquals(reply, line);
    assertEquals(List.of(call), snapshots.calls);
  }

  @ParameterizedTest
  @ValueSource(strings = {"20s", "77", "14:05", "2026-01-02", "2026-01-02T03:04:05"})
  void theOrderHasTheRevisionAndNotTheTypedTime(String time) throws IOException {
    Client.Reply plan = command("restore", "--at", time);
    assertTrue(plan.out().startsWith("done: restore 4@77\n"), plan.toString());
  }

  @Test
  void anUnpackedBackupIsNotTakenForTheNewestOfAllNodes() throws IOException {
    nodeService.newerBackups = List.of("n3 has newer backups");

    Client.Reply reply = command("restore", "--to", "/new");

    assertEquals(0, reply.exitCode());
    assertEquals("n3 has newer backups\n", reply.err());
  }

  @Test
  void printsOnlyJsonToStandardOutput() throws IOException {
    snapshots.progress = List.of("reading 1 of 2", "reading\u001b[2J 2 of 2");
    String json = Json.of(FakeSnapshots.SEALED) + "\n";
    String told = "reading 1 of 2\nreading?[2J 2 of 2\n";
    assertEquals(new Client.Reply(0, json, told), command("snapshot", "verify", "-o", "json"));
    assertEquals(new Client.Reply(0, json, told), line("snapshot verify -o json"));
    assertEquals(new Client.Reply(0, "4716\n", told), line("(snapshot verify) revision"));
    Client.Reply piped = line("snapshot verify | grep sha256");
    assertEquals(new Client.Reply(0, "sha256         9f86d081884c7d65\n", told), piped);
  }

  @Test
  void sendsProgressDuringTheWork() throws Exception {
    snapshots.progress = List.of("hashing");
    snapshots.lasting = true;
    try (Client client = new Client(files.controlSocket())) {
      client.command("dumb", 0, true, "snapshot");
      assertEquals("hashing\n", firstError(client));
      assertEquals(1, snapshots.interrupted.getCount());
    }
    assertTrue(snapshots.interrupted.await(30, TimeUnit.SECONDS));
  }

  @Test
  void lineEndsWithItsClient() throws Exception {
    snapshots.progress = List.of("hashing");
    snapshots.lasting = true;
    try (Client client = new Client(files.controlSocket())) {
      client.line(false, "snapshot drill");
      assertEquals("hashing\n", firstError(client));
      assertEquals(1, snapshots.interrupted.getCount());
    }
    assertTrue(snapshots.interrupted.await(30, TimeUnit.SECONDS));
  }

  @Test
  void clientThatReadsNothingDoesNotDelayTheWork() throws Exception {
    snapshots.progress = IntStream.range(0, 100_000).mapToObj(i -> "read " + i).toList();
    try (Client client = new Client(files.controlSocket());
        Client line = new Client(files.controlSocket())) {
      client.command("dumb", 0, false, "snapshot", "verify");
      line.line(false, "snapshot drill");
      assertTrue(snapshots.done.await(60, TimeUnit.SECONDS));
      for (Client.Reply reply : List.of(client.reply(), line.reply())) {
        assertEquals(0, reply.exitCode());
        assertTrue(reply.err().endsWith("\nread 99999\n"), reply.err());
        assertTrue(reply.out().contains("000000000000126c-5f3a"), reply.out());
      }
    }
  }

  private static String firstError(Client client) throws IOException {
    ByteArrayOutputStream error = new ByteArrayOutputStream();
    client.readUntil(error);
    return error.toString(StandardCharsets.UTF_8);
  }

  @Test
  void closingServerInterruptsTheWork() throws Exception {
    snapshots.lasting = true;
    try (Client client = new Client(files.controlSocket())) {
      client.command("dumb", 0, false, "restore", "--to", "/new");
      assertTrue(snapshots.working.await(30, TimeUnit.SECONDS));
      server.close();
      assertTrue(snapshots.interrupted.await(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void withoutAStoreEveryCommandNamesTheMissingSetting() throws IOException {
    services.remove(Snapshots.class);
    Client.Reply refused =
        new Client.Reply(1, "", "e2d: no backups are configured: set snapshot.file\n");
    for (String typed :
        List.of("snapshot", "snapshot list", "snapshot status", "restore --to /new")) {
      assertEquals(refused, command(words(typed)), typed);
      assertEquals(refused, line(typed), typed);
    }
    services.remove(NodeService.class);
    assertTrue(command("snapshot").err().startsWith("e2d: the node is not ready: "));
    services.add(Snapshots.class, snapshots);
    assertEquals(0, command("snapshot", "list").exitCode());
  }

  @ParameterizedTest
  @CsvSource({
    "SNAPSHOT_DAMAGED,1",
    "NOT_FOUND,1",
    "PRECONDITION_FAILED,1",
    "STORAGE_UNUSABLE,1",
    "WRONG_KEY,2"
  })
  void aFailureIsOneLine(ErrorCode code, int exitCode) throws IOException {
    snapshots.refusal = new E2dException(code, "snapshot", "x", "backup x is\nno\u001b[2J good");
    Client.Reply refused = new Client.Reply(exitCode, "", "e2d: backup x is no?[2J good\n");
    for (String typed : List.of("snapshot", "snapshot verify x", "restore x --to /new")) {
      assertEquals(refused, command(words(typed)));
      assertEquals(refused, line(typed));
    }
  }

  @Test
  void emptyListIsAGoodAnswer() throws IOException {
    snapshots.backups = List.of();
    Client.Reply none = new Client.Reply(0, "no backups yet\n", "");
    assertEquals(none, command("snapshot", "list"));
    assertEquals(none, line("snapshot list"));
    assertEquals(new Client.Reply(0, "[]\n", ""), command("snapshot", "list", "-o", "json"));
    assertEquals(new Client.Reply(0, "0\n", ""), line("(snapshot list) size"));
    Client.Reply nothing = command("snapshot", "prune");
    assertEquals("no backup to delete: retention keeps every one\n", nothing.out());
  }

  @Test
  void scriptsCanUseTheItemsOfAList() throws IOException {
    String one = line("(snapshot list) get 1").out();
    assertTrue(one.matches("ID  .*\nsnapshot.tar.gz  .*\n"), one);
    assertEquals("snapshot.tar.gz\n", line("((snapshot list) get 1) id").out());
    String grep = line("snapshot list | grep verified").out();
    assertTrue(grep.startsWith("000000000000126c-5f3a  "), grep);
  }

  private FakeSnapshots addSecond(String url, String problem) {
    FakeSnapshots second = new FakeSnapshots().at(url, problem);
    snapshots.secondary = Optional.of(second);
    return second;
  }

  @ParameterizedTest
  @CsvSource({"list,list", "verify 7,verify 7", "drill,'drill '", "prune --dry-run,prune true"})
  void theUrlSelectsAStore(String typed, String call) throws IOException {
    FakeSnapshots second = addSecond("s3://far/etcd?profile=far", "");

    for (String url : List.of("secondary", "s3://far/etcd", "s3://far/etcd?profile=far")) {
      Client.Reply reply = command(words("snapshot " + typed + " --url " + url));
      assertEquals(0, reply.exitCode(), reply.err());
      assertEquals(reply, line("snapshot " + typed + " --url '" + url + "'"));
      assertEquals(0, command("snapshot", "uses", "--", url).exitCode());
    }
    command(words("snapshot " + typed + " --url s3://bucket/etcd"));

    assertEquals(Collections.nCopies(6, call), second.calls);
    assertEquals(List.of(call), snapshots.calls);
  }

  @Test
  void anotherUrlIsRefusedWithTheConfiguredOnes() throws IOException {
    assertEquals(2, command(words("snapshot list --url secondary")).exitCode());
    FakeSnapshots second = addSecond("s3://far/etcd", "");

    Client.Reply reply = command(words("snapshot prune --url s3://far/etcd?profile=other"));

    assertEquals(2, reply.exitCode());
    assertTrue(reply.err().contains("which has s3://bucket/etcd and s3://far/etcd;"), reply.err());
    assertEquals(1, command("snapshot", "uses", "--", "s3://far/other").exitCode());
    assertEquals(List.of(List.of(), List.of()), List.of(snapshots.calls, second.calls));
  }

  @Test
  void storesThatDifferOnlyInTheQueryAreNotConfused() throws IOException {
    FakeSnapshots second = addSecond("s3://bucket/etcd?profile=far", "");
    command(words("snapshot prune --url s3://bucket/etcd"));
    snapshots.at("s3://bucket/etcd?profile=near", "");

    assertEquals(2, command(words("snapshot prune --url s3://bucket/etcd")).exitCode());
    assertEquals(
        List.of(List.of("prune false"), List.of()), List.of(snapshots.calls, second.calls));
    assertEquals(
        List.of("s3://bucket/etcd", "s3://bucket/etcd (secondary)"),
        List.copyOf(snapshots.byName().keySet()));
  }

  @Test
  void withoutAUrlTheSecondStoreIsNotOverlooked() throws IOException {
    addSecond("s3://far/etcd", "it is full");

    Client.Reply both = command("snapshot", "status");

    assertEquals(1, both.exitCode());
    assertTrue(
        both.out()
            .matches("(?s)stored at +s3://bucket/etcd\n.*it is full\nstored at +s3://far/etcd\n.*"),
        both.out());
    assertEquals(0, command(words("snapshot status --url s3://bucket/etcd")).exitCode());
    assertEquals(1, command(words("snapshot status --url secondary")).exitCode());
    assertEquals(
        "there is a second store, s3://far/etcd; list it with --url secondary\n",
        command("snapshot", "list").err());
  }

  @Test
  void problemIsAFailure() throws IOException {
    assertEquals(0, command("snapshot", "status").exitCode());
    snapshots.state =
        new Snapshots.State(
            "s3://bucket/etcd",
            null,
            "access is denied",
            "",
            "",
            "",
            "",
            0,
            "",
            Optional.empty(),
            Duration.ZERO,
            List.of());
    for (Client.Reply reply : List.of(command("snapshot", "status"), line("snapshot status"))) {
      assertEquals(1, reply.exitCode());
      assertTrue(reply.out().startsWith("problem        access is denied\n"), reply.out());
      assertEquals("", reply.err());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot verify a b",
        "snapshot list a",
        "snapshot list --dry-run",
        "snapshot prune --replace-newer",
        "snapshot --dry-run",
        "snapshot copy",
        "snapshot copy a --url",
        "snapshot copy a --url --to",
        "snapshot verify --at 2026-01-02T03:04:05Z",
        "restore",
        "restore --confirm 1",
        "restore a --to /new --confirm 1",
        "restore a --to /new --without-backup",
        "restore --to",
        "restore --to relative/dir",
        "restore --to /new --at yesterday",
        "restore a@7 --to /new --at 8",
        "restore a@7 --to /new --at 2026-01-02T03:04:05Z",
      })
  void wrongUsageNeverReachesTheService(String typed) throws IOException {
    for (Client.Reply reply : List.of(command(words(typed)), line(typed))) {
      assertEquals(2, reply.exitCode(), reply.out());
      assertEquals("", reply.out());
      assertTrue(
          reply.err().matches("(?s)e2d: .*(" + words(typed)[0] + "|--url|--to).*"), reply.err());
      assertEquals(1, reply.err().lines().count());
    }
    assertEquals(List.of(), snapshots.calls);
  }

  @Test
  void refusalsNameTheValidChoices() throws IOException {
    assertEquals(
        "e2d: restore: needs the ID of a backup (see e2d snapshot list) or --at TIME to restore"
            + " the running cluster; with --to DIR it unpacks one into a new data directory;"
            + " see e2d help restore\n",
        command("restore").err());
    assertTrue(
        command("restore", "--to", "/n", "--at", "noon")
            .err()
            .startsWith("e2d: restore: --at: \"noon\" is not a time; "));
    assertTrue(command("restore", "--to", "n").err().contains("\"n\" is not an absolute path"));
    assertEquals(
        new Client.Reply(
            2,
            "",
            "e2d: e2d:snapshot has no subcommand 'lst'; the subcommands are check, copy, drill, export, list, prune, rescue, status, verify\n"),
        command("snapshot", "lst"));
    assertTrue(command("restore", "", "--to", "/n").err().contains("BACKUP is empty"));
  }

  @Test
  void showsUsageAndHelp() throws IOException {
    String all = command("snapshot", "--help").out();
    assertTrue(all.startsWith("usage: e2d:snapshot [FLAGS]\n"), all);
    assertTrue(all.contains("\n  snapshot copy   copies a backup"), all);
    assertEquals(
        """
        usage: e2d:snapshot prune [FLAGS]

        deletes the backups that retention does not keep

          --url URL                  the URL of one of this node's stores, or secondary
          --dry-run                  only shows what would be done
          -o, --output text|json     output format; json has stable field names
          -h, --help                 shows the help of a command
        """,
        line("snapshot prune --help").out());
    assertTrue(line("e2d:help").out().contains("\n  snapshot verify reads a backup back"));
    assertEquals(List.of(), snapshots.calls);
  }
}
