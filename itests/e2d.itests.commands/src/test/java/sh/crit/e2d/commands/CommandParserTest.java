package sh.crit.e2d.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

class CommandParserTest {
  private static final CommandCatalog CATALOG =
      CommandCatalog.ofCommandLine(Declaration.in(CommandHeaders.all()));

  @Test
  void readsCommandFlagsAndValues() throws E2dException {
    Call call = parse("explain", "-n", "5", "-c", "a.yaml", "--output=json");
    assertEquals("explain", call.name());
    assertEquals(Map.of("--limit", "5", "--config", "a.yaml", "--output", "json"), call.flags());
    assertTrue(call.json());
  }

  @Test
  void takesFlagsBeforeTheCommand() throws E2dException {
    Call call = parse("-c", "a.yaml", "status");
    assertEquals("status", call.name());
    assertEquals(Optional.of("a.yaml"), call.flag("--config"));
    assertFalse(call.json());
  }

  @Test
  void acceptsStandardInputAsAValue() throws E2dException {
    assertEquals(Optional.of("-"), parse("run", "-c", "-").flag("--config"));
  }

  @Test
  void keepsTheWordsOfTheShell() throws E2dException {
    Call call = parse("shell", "-c", "a.yaml", "e2d:explain", "-n", "3", "--whatever");
    assertEquals(List.of("e2d:explain", "-n", "3", "--whatever"), call.arguments());
    assertEquals(Map.of("--config", "a.yaml"), call.flags());
  }

  @Test
  void noWordsAreNoCommand() throws E2dException {
    assertEquals("", parse().name());
    assertTrue(parse("--help").has("--help"));
  }

  @Test
  void showsTheHelpOfACommand() throws E2dException {
    Call call = parse("stop", "--help");
    assertTrue(call.has("--help"));
    assertTrue(Help.about(CATALOG, call.name()).startsWith("usage: e2d stop"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '"',
      value = {
        "statsu~unknown command 'statsu'; did you mean status?",
        "frobnicate~unknown command 'frobnicate'; see e2d help",
        "mem~unknown command 'mem'; did you mean members?",
        "status --ouput json~unknown flag --ouput of e2d status; did you mean --output?",
        "status -n 5~unknown flag -n of e2d status; see e2d help",
        "-n 5 status~unknown flag -n of e2d status; see e2d help",
        "status --output xml~--output must be text|json, not 'xml'",
        "explain -n 0~--limit must be a number from 1 to 999999, not '0'",
        "status -c~-c needs a value: -c FILE",
        "status now~e2d status takes no argument, but got now",
        "stop --help=yes~--help takes no value",
        "remove~e2d remove needs NAME; usage: e2d remove [FLAGS] NAME",
        "remove n1 n2~e2d remove takes one NAME, but got n2 as well",
        "remove n1 --force~unknown flag --force of e2d remove; see e2d help",
        "remove n1 --confirm~--confirm needs a value: --confirm PLAN",
        "remove n1 --confirm=~--confirm must be PLAN, not ''",
        "remove n1 --confirm -o json~--confirm must be PLAN, not '-o'",
        "move-leader n1 n2~e2d move-leader takes one NAME, but got n2 as well",
        "move-leader --confirm 1~unknown flag --confirm of e2d move-leader; see e2d help",
        "pause now~e2d pause takes no argument, but got now",
        "pause --confirm 1~unknown flag --confirm of e2d pause; see e2d help",
        "defrag all~e2d defrag takes no argument, but got all",
        "bootstrap~e2d bootstrap needs --new; usage: e2d bootstrap --new [FLAGS]",
        "bootstrap --confirm 1~e2d bootstrap needs --new; usage: e2d bootstrap --new [FLAGS]",
        "recover n1~e2d recover takes no argument, but got n1",
        "recover --confirm 1~e2d recover needs --from; usage: e2d recover --from NODE [FLAGS]",
        "snapshot lst~e2d snapshot has no subcommand 'lst'; the subcommands are check, copy, drill, export, list, prune, rescue, status, verify",
        "snapshot 0012~e2d snapshot has no subcommand '0012'; the subcommands are check, copy, drill, export, list, prune, rescue, status, verify",
        "snapshot list all~e2d snapshot list takes no argument, but got all",
        "snapshot verify a b~e2d snapshot verify takes one BACKUP, but got b as well",
        "snapshot list --dry-run~unknown flag --dry-run of e2d snapshot list; see e2d help",
        "snapshot --replace-newer prune~unknown flag --replace-newer of e2d snapshot prune; see e2d help",
        "snapshot copy~e2d snapshot copy needs --url; usage: e2d snapshot copy --url URL [FLAGS]"
            + " [BACKUP]",
        "snapshot copy --url --to~--url must be URL, not '--to'",
        "config~e2d config needs a subcommand; see e2d help config",
        "certs~e2d certs needs a subcommand; see e2d help certs",
        "shutdown --yes~unknown command 'shutdown'; see e2d help",
        "health n1 --all~e2d health takes NODE or --all, not both",
        "completion bsh~e2d completion needs one of bash, zsh, fish; did you mean bash?",
        "--bogus status~unknown flag --bogus; see e2d help",
        "restore --to x a b~e2d restore takes one BACKUP, but got b as well",
        "restore --to --at~--to must be DIR, not '--at'",
        "restore -t x~--timeout must be SECONDS, not 'x'",
        "recover --from --confirm~--from must be NODE, not '--confirm'",
      })
  void wrongUsageIsOneLineWithARemedy(String line, String message) {
    E2dException wrong = assertThrows(E2dException.class, () -> parse(line.split(" ")));
    assertEquals(message, wrong.getMessage());
    assertEquals(ErrorCode.BAD_USAGE, wrong.code());
  }

  @Test
  void refusesAnEmptyName() {
    for (String command : List.of("remove", "move-leader")) {
      E2dException wrong = assertThrows(E2dException.class, () -> parse(command, ""));
      assertTrue(wrong.getMessage().startsWith("e2d " + command + ": NAME is empty"));
    }
  }

  @Test
  void readsASubcommand() throws E2dException {
    Call call = parse("snapshot", "verify", "status", "-c", "a.yaml");
    assertEquals("snapshot verify", call.name());
    assertEquals(List.of("status"), call.arguments());
    assertEquals("snapshot", parse("snapshot", "-o", "json").name());
    E2dException quoted = assertThrows(E2dException.class, () -> parse("snapshot list"));
    assertTrue(quoted.getMessage().startsWith("unknown command 'snapshot list'"));
  }

  @Test
  void showsTheHelpOfBackups() throws E2dException {
    String help = Help.about(CATALOG, parse("snapshot", "--help").name());
    assertTrue(help.startsWith("usage: e2d snapshot [FLAGS]\n"), help);
    assertTrue(help.contains("\n  snapshot verify reads a backup back"), help);
    assertEquals(
        Help.about(CATALOG, "snapshot copy"),
        Help.about(CATALOG, parse("snapshot", "copy", "--help").name()));
    assertTrue(Help.about(CATALOG, "snapshot copy").contains("\n  --url URL "));
    E2dException wrong = assertThrows(E2dException.class, () -> Help.about(CATALOG, "snapshot x"));
    assertTrue(wrong.getMessage().startsWith("unknown command 'snapshot x'"));
  }

  @Test
  void showsTheHelpOfAnOperation() throws E2dException {
    Call call = parse("recover", "--help");
    String help = Help.about(CATALOG, call.name());
    assertTrue(help.startsWith("usage: e2d recover --from NODE [FLAGS]\n"), help);
    assertTrue(help.contains("\n  --confirm PLAN             carries out the plan"), help);
    assertTrue(help.contains("\n  -c, --config FILE          the node's"), help);
    assertTrue(Help.overview(CATALOG).contains("\n  move-leader     transfers leadership to NAME"));
  }

  @Test
  void anAliasStandsForItsCommand() throws E2dException {
    assertEquals("version", parse("--version").name());
    assertEquals("takeover", parse("failover", "--force").name());
    assertEquals("snapshot export", parse("backup", "--file", "f", "export").name());
    assertEquals(Help.about(CATALOG, "snapshot list"), Help.about(CATALOG, "backup list"));
    assertTrue(Help.overview(CATALOG).contains("  failover        alias of takeover\n"));
  }

  @Test
  void aPluginKeepsTheNameOfAnAlias() throws E2dException {
    String plugin =
        ",e2d.command;class=org.x.X;name=failover,e2d.command;class=org.x.X;name=\"backup list\"";
    CommandCatalog catalog =
        CommandCatalog.ofCommandLine(Declaration.in(CommandHeaders.all() + plugin));
    assertEquals(List.of(), catalog.refused());
    assertEquals("failover", CommandParser.parse(catalog, List.of("failover")).name());
    assertEquals("backup list", CommandParser.parse(catalog, List.of("backup", "list")).name());
  }

  @ParameterizedTest
  @CsvSource({
    "snapshot save f.db,snapshot export --file",
    "backup restore f.db --data-dir d,restore --to",
    "member list,e2d members",
    "get a --prefix,etcdctl get",
    "--endpoints=a status,--config",
    "members -w table,-o json"
  })
  void theHabitsOfEtcdctlGetAHint(String line, String hint) {
    String message = assertThrows(E2dException.class, () -> parse(line.split(" "))).getMessage();
    assertTrue(message.contains(hint), message);
  }

  @Test
  void twoDashesEndTheFlags() throws E2dException {
    assertEquals(List.of("--all"), parse("history", "--values", "--", "--all").arguments());
  }

  @Test
  void readsWhatBndWrites() {
    Declaration read =
        Declaration.in(
                "osgi.service;objectClass:List<String>=\"a,b\",e2d.command;class=\"t.A\";name=\"a b\";"
                    + "summary=\"it's \\\"x\\\", y; z=1\";section=KEYS;required:List<String>=--x;"
                    + "flags:List<String>=\"-n\\, --limit N: a\\, b; \\\"c\\\",--x\"")
            .get(0);

    assertEquals("it's \"x\", y; z=1", read.summary());
    assertEquals(List.of("--x"), read.required());
    assertEquals(
        List.of(new Flag("-n", "--limit", "N", "a, b; \"c\""), new Flag("", "--x", "", "")),
        read.flags());
  }

  @Test
  void aPluginAddsCommandsButTakesNoName() throws E2dException {
    List<Declaration> all = new ArrayList<>();
    for (String name :
        List.of("status", "snapshot wipe", "stop", "Loud", "a b c", "rack", "rack")) {
      all.addAll(
          Declaration.in("e2d.command;class=org.x.X;summary=\"\u001b[2J\";name=\"" + name + "\""));
    }
    all.addAll(Declaration.in(CommandHeaders.all()));
    CommandCatalog catalog = CommandCatalog.ofCommandLine(all);

    assertEquals(
        List.of("status", "snapshot wipe", "stop", "Loud", "a b c", "rack"),
        catalog.refused().stream().map(Declaration::name).toList());
    assertTrue(catalog.find("status").orElseThrow().isOwn());
    assertEquals("rack", CommandParser.parse(catalog, List.of("rack", "-t", "5")).name());
    assertTrue(Help.overview(catalog).contains("From plugins\n  rack            ?[2J\n"));
  }

  @Test
  void operationsAcceptTheFlagsOfTheirKind() {
    for (Kind kind : Kind.values()) {
      String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
      List<String> flags =
          CATALOG.find(name).orElseThrow().flags().stream().map(Flag::longName).toList();
      assertEquals(kind.mayNeedConfirmation(), flags.contains("--confirm"), name);
      assertEquals(kind.backedUp(), flags.contains("--without-backup"), name);
    }
  }

  private static Call parse(String... words) throws E2dException {
    return CommandParser.parse(CATALOG, List.of(words));
  }
}
