package sh.crit.e2d.shell.internal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.core.internal.command.DiscoverCommand;
import sh.crit.e2d.core.internal.command.ExplainCommand;
import sh.crit.e2d.core.internal.command.HealthCommand;
import sh.crit.e2d.core.internal.command.MembersCommand;
import sh.crit.e2d.core.internal.command.PlanCommand;
import sh.crit.e2d.core.internal.command.StatusText;
import sh.crit.e2d.core.internal.osgi.NodeHealthView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;
import sh.crit.e2d.plugins.internal.osgi.PluginsCommand;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

class TextTest {
  private static final Predicate<String> NO_ETCD = List.<String>of()::contains;

  @Test
  void formatsTheStatusOfARunningNode() {
    assertEquals(
        """
        node           alpha
        state          running: voting member of a cluster with quorum
        warnings
          - [other] backups are not encrypted
        cluster        cdf818194e3a8c32, 2 of 3 members, leader alpha
        etcd           3.5.30, pid 4242
        peer URL       https://10.0.0.1:2380
        client URL     https://10.0.0.1:2379
        gossip         10.0.0.1:7980 (encrypted)
        gossip peers   alpha beta (paused)
        certificates   server until 2026-03-02T03:04:05Z
        last backup    revision 4700, 2026-01-02T03:04:05Z, verified
        backed up      writes at least up to revision 4700, as of 2026-01-02T03:04:05Z

        NAME   ID                ROLE     STATUS             REVISION   DB SIZE  PEER URL               CLIENT URL
        alpha  8e9e05c52164694d  leader   healthy                4711  20.0 KiB  https://10.0.0.1:2380  https://10.0.0.1:2379
        -      91bc3c398fb3c146  learner  unstarted, paused         -         -  https://10.0.0.2:2380  -\
        """,
        status(SampleViews.running(), TextLayout.PLAIN));
  }

  @Test
  void showsAwaitedConditionsBeforeTheDetails() {
    String text = status(SampleViews.waiting(), TextLayout.PLAIN);
    assertTrue(
        text.startsWith(
            """
            node           alpha
            state          waiting: no quorum
            waiting for
              - [other] 2 more nodes with the cluster token of this one
            cluster        none known yet, 3 members required, leader unknown
            etcd           3.5.30, not running
            """),
        text);
    assertTrue(text.endsWith("last backup    none known"), text);
  }

  @Test
  void formatsTheResultOfDiscovery() {
    assertEquals(
        """
        type           aws/tags
        matches        Name=etcd
        answered       in 42 ms
        peers
          - 10.0.0.1:7980
          - 10.0.0.2:7980
        left out
          - instance i-0a (etcd): its state is stopping\
        """,
        DiscoverCommand.text(SampleViews.discovery(""), TextLayout.PLAIN));
    assertEquals(
        """
        type           aws/tags
        matches        Name=etcd
        problem        the token has expired\
        """,
        DiscoverCommand.text(SampleViews.discovery("the token has expired"), TextLayout.PLAIN));
  }

  @Test
  void formatsPluginsAsATableWithRemarks() {
    assertEquals(
        """
        NAME               VERSION  STATE       PROVIDES                             FILE      REPLACES  SINCE
        e2d.storage.s3     0.2.0    active      storage s3                           s3.jar    0.1.0     2026-01-02T03:04:05Z
        half.jar           -        incomplete  -                                    half.jar  -         2026-01-02T03:04:06Z
        org.user           1.0.0    waiting     discovery cloud/tags, storage cloud  user.jar  -         2026-01-02T03:04:07Z
        page.jar           -        refused     -                                    page.jar  -         2026-01-02T03:04:08Z
        e2d.discovery.dns  0.1.0    active      discovery dns/a                      -         -         -

          - plugins/half.jar is not whole: its end is missing; waiting for the rest
          - plugins/user.jar lacks Import-Package org.cloud, which no bundle here provides
          - plugins/page.jar is not a jar
          - e2d.discovery.dns runs and offers nothing\
        """,
        PluginsCommand.text(SampleViews.plugins(), TextLayout.PLAIN));
  }

  @Test
  void narrowScreenTurnsRowsIntoBlocksAndCutsNothing() {
    String text =
        MembersCommand.text(
            List.of(SampleViews.LEADER, SampleViews.UNSTARTED), new TextLayout(40, false));
    assertTrue(text.lines().allMatch(line -> line.length() <= 40), text);
    assertTrue(text.contains("CLIENT URL  https://10.0.0.1:2379"), text);
    assertTrue(text.contains("\n\nNAME        -\n"), text);
  }

  @Test
  void wrapsLongReasonsUnderTheirLabel() {
    String text = status(SampleViews.running(), new TextLayout(40, false));
    assertTrue(
        text.contains(
            "state          running: voting member of\n               a cluster with quorum"),
        text);
  }

  @Test
  void usesColoursOnlyOnTerminals() {
    assertFalse(status(SampleViews.running(), TextLayout.of("dumb", 80)).contains("\u001b"));
    assertFalse(status(SampleViews.running(), TextLayout.of("", 80)).contains("\u001b"));
    assertFalse(status(SampleViews.running(), TextLayout.of("xterm", 0)).contains("\u001b"));
    assertTrue(
        status(SampleViews.running(), TextLayout.of("xterm", 80)).contains("\u001b[32mrunning"));
  }

  @Test
  void otherMachinesCannotControlTheTerminal() {
    MemberView evil =
        new MemberView(
            "a\u001b[2J\nb",
            "1",
            "https://p",
            "https://c",
            MemberView.Role.VOTER,
            MemberView.Status.HEALTHY,
            1,
            1,
            Optional.empty(),
            "",
            "");
    String text = MembersCommand.text(List.of(evil), TextLayout.PLAIN);
    assertTrue(text.contains("a?[2J b"), text);
  }

  @Test
  void formatsPlanExplainAndHealth() {
    assertEquals(
        """
        next step      nothing to do
        reason         1 of 3 nodes present
        situation      14
        waiting for
          - 2 more nodes
        refused
          - found a cluster: a backup exists
        facts
          - gossip: 1 node, 2s old\
        """,
        PlanCommand.text(SampleViews.plan(), TextLayout.PLAIN));
    assertEquals(
        """
        2026-01-02T03:04:05Z  round 7, situation 5
          decided      join as learner
          reason       a cluster with quorum runs
          outcome      in progress
          fact         etcd alpha: quorum, 1s old\
        """,
        ExplainCommand.text(List.of(SampleViews.decision(7, "")), TextLayout.PLAIN));
    assertEquals(
        """
        unhealthy
        condition      Unavailable

        CHECK   RESULT  DETAIL
        etcd    passed  answers in 3 ms
        quorum  failed  1 of 3\
        """,
        HealthCommand.text(SampleViews.health(false), TextLayout.PLAIN));
    assertEquals(
        "no decision has changed anything yet", ExplainCommand.text(List.of(), TextLayout.PLAIN));
  }

  @Test
  void planEndsWithItsConfirmation() {
    String plan =
        """
        not done yet: remove beta, plan 001e05
          - beta is no member any more
          - 2 voters are left, and 2 make a quorum
        to confirm: e2d remove beta --confirm 001e05\
        """;
    OperationView planned = SampleViews.planned("remove beta");
    assertEquals(plan, Operations.text(planned, TextLayout.PLAIN));
    assertEquals(
        plan.replace("e2d remove", "e2d -c '/my nodes/1.yaml' remove"),
        Operations.text(planned, TextLayout.PLAIN.withConfig("/my nodes/1.yaml")));
    assertEquals(
        "done: remove beta\n  - beta is no member any more",
        Operations.text(SampleViews.done("remove beta"), TextLayout.PLAIN));
  }

  @Test
  void neverWrapsTextToBeCopied() {
    String narrow = Operations.text(SampleViews.planned("remove beta"), new TextLayout(20, false));
    assertTrue(narrow.endsWith("\nto confirm: e2d remove beta --confirm 001e05"), narrow);
    assertTrue(narrow.contains("  - beta is no\n    member any more\n"), narrow);
  }

  @Test
  void effectsCannotControlTheTerminal() {
    OperationView evil =
        new OperationView("remove a\u001b[2J", false, "1\n2", List.of("\u001b[2J\nx"));
    String text = Operations.text(evil, TextLayout.PLAIN);
    assertFalse(text.contains("\u001b"), text);
    assertEquals(3, text.lines().count(), text);
  }

  @Test
  void quotesWordsForShells() {
    assertEquals("n-1.example.org", ShellQuoting.word("n-1.example.org"));
    assertEquals("'$(reboot)'", ShellQuoting.word("$(reboot)"));
    assertEquals("'it'\\''s'", ShellQuoting.word("it's"));
    assertEquals("''", ShellQuoting.word(""));
  }

  @Test
  void statusSaysUpToWhenWritesAreStored() {
    TextLayout screen = TextLayout.PLAIN.at(Instant.parse("2026-01-02T03:06:10Z"));
    String text =
        StatusText.of(SampleViews.running(), store -> fail("the store is asked"), NO_ETCD, screen);

    assertTrue(text.contains("server until 2026-03-02T03:04:05Z (in 58 days)\n"), text);
    assertTrue(text.contains("revision 4700, as of 2026-01-02T03:04:05Z (2 min ago)\n"), text);

    NodeStatusView later =
        SampleViews.running(
            new NodeStatusView.SnapshotView(4700, "2026-01-02T03:04:05.051227432Z", true, 4711));
    text = StatusText.of(later, store -> "2026-01-02T03:06:05Z", NO_ETCD, screen);
    assertTrue(text.contains("revision 4700, 2026-01-02T03:04:05Z (2 min ago), verified"), text);
    assertTrue(text.contains("revision 4711, as of 2026-01-02T03:06:05Z (5 s ago)\n"), text);
    List<NodeStatusView.Report> wrong =
        List.of(new NodeStatusView.Report("beta", "data-differs-in-backup"));
    assertTrue(
        status(later.with(BackupHealth.OK, Optional.empty(), wrong), screen)
            .contains("nothing for certain"));
    assertTrue(
        status(later.with(BackupHealth.PENDING, Optional.empty(), List.of()), screen)
            .contains("of another cluster"));
    assertTrue(status(later, screen).contains("at least up to revision 4711\n"));
  }

  @Test
  void statusAdvisesAnUpgradeOnlyToAnEtcdThatComesWithE2d() {
    Function<String, String> beside =
        other -> StatusText.of(SampleViews.running(), store -> "", other::equals, TextLayout.PLAIN);

    assertTrue(beside.apply("3.6").contains("3.5.30, pid 4242; no longer supported, see docs"));
    assertTrue(beside.apply("3.5").contains("3.5.30, pid 4242\n"));
  }

  @Test
  void doesNotBreakLongWords() {
    assertEquals(
        List.of("see", "https://example.org/long", "now"),
        new TextBuilder(new TextLayout(20, false))
            .line(TextStyle.PLAIN, "see https://example.org/long now")
            .text()
            .lines()
            .toList());
  }

  @Test
  void healthProblemsFollowTheStateWithTheirRemedies() {
    List<HealthProblem> healthProblems =
        List.of(
            SampleViews.SLOW,
            new HealthProblem(
                "beta", HealthProblem.Cause.CLOCK_SKEW, "the clock of beta is ahead", "set it"));
    assertEquals(
        List.of(
            "node           alpha",
            "state          running: voting member of a cluster with quorum",
            "unhealthy",
            "  - the disk of alpha is slow; replace it",
            "  - the clock of beta is ahead; set it"),
        status(SampleViews.running().withHealthProblems(healthProblems), TextLayout.PLAIN)
            .lines()
            .limit(5)
            .toList());
  }

  @Test
  void anUnhealthyMemberKeepsItsFiguresAndIsNotCalledHealthy() {
    String members =
        MembersCommand.text(
            List.of(SampleViews.SLOW.appliedTo(SampleViews.LEADER)), TextLayout.PLAIN);
    assertTrue(members.matches("(?s).* sick +4711 .*\n\nthe disk of alpha is slow"), members);
    HealthChecksView health =
        new HealthChecksView(
            true, List.of(), SampleViews.SLOW.summary(), Assessment.NONE, List.of());
    assertEquals(
        "impaired: the disk of alpha is slow", HealthCommand.text(health, TextLayout.PLAIN));
    assertEquals(
        "alpha is impaired: the disk of alpha is slow",
        HealthCommand.text(List.of(NodeHealthView.of("alpha", health)), TextLayout.PLAIN));
  }

  @Test
  void aRestoreFollowsTheState() {
    RestoreView restore = new RestoreView("b1@9", "", Phase.APPLYING, 40, 75, 30, 10, "75 % done");
    String text = status(SampleViews.running().withRestores(List.of(restore)), TextLayout.PLAIN);
    assertEquals("restore        75 % done", text.lines().toList().get(2));
  }

  @Test
  void zonesAreTheLastColumnIfAnyIsKnown() {
    MemberView member = SampleViews.running().members().get(0);
    assertTrue(MembersCommand.text(List.of(member), TextLayout.PLAIN).contains("CLIENT URL\n"));
    String text = MembersCommand.text(List.of(member.inZone("a\u001bb"), member), TextLayout.PLAIN);
    assertEquals(
        List.of("ZONE", "a?b", "-"), text.lines().map(line -> line.replaceAll(".* ", "")).toList());
  }

  @Test
  void theStatusBeginsWithItsMeaningAndSaysThatThereAreNoBackups() {
    NodeStatusView view =
        SampleViews.waiting().with(BackupHealth.NOT_CONFIGURED, Optional.empty(), List.of());
    String text = StatusText.of(view, store -> "", NO_ETCD, TextLayout.PLAIN);
    assertTrue(
        text.startsWith("condition      Unavailable\ncause          this node sees no "), text);
    assertTrue(text.endsWith("last backup    none: no backups are configured"), text);
  }

  /** The details, which follow the assessment. */
  private static String status(NodeStatusView view, TextLayout screen) {
    return StatusText.of(view, store -> "", NO_ETCD, screen).split("\n\n", 2)[1];
  }
}
