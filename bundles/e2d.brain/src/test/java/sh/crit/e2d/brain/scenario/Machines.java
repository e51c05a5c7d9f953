package sh.crit.e2d.brain.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Placements;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.internal.cluster.Placement;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.RestoreTrace;

/** What a case says about machines. Node nK runs on machine mK, and has member #K. */
final class Machines {
  private final List<CloudMachine> listed = new ArrayList<>();
  private final List<Placement> placements = new ArrayList<>();
  private final List<CloudMachine> unlisted = new ArrayList<>();
  private final List<String> pending = new ArrayList<>();
  private boolean answers;
  private boolean fails;
  private Optional<CloudMachine> own = Optional.empty();
  private MachineNotice notice = MachineNotice.NONE;
  private boolean shuttingDown;

  void add(Words words) {
    if (words.accept("notice")) {
      notice = words.oneOf(MachineNotice.class);
      shuttingDown = words.accept("now");
    } else if (words.accept("knew")) {
      placements.addAll(placements(words));
    } else if (words.accept("unlisted")) {
      CloudMachine.State state = words.oneOf(CloudMachine.State.class);
      Terms.nodes(words).forEach(n -> unlisted.add(new CloudMachine("m" + n, "", "", state)));
    } else if (words.accept("looks-up")) {
      Terms.nodes(words).forEach(n -> pending.add("m" + n));
    } else if (words.accept("fails")) {
      fails = true;
    } else if (words.accept("listed-self")) {
      own =
          Optional.of(
              new CloudMachine("m1", Terms.gossip(1).host(), "", CloudMachine.State.RUNNING));
    } else if (words.accept("stopped-at")) {
      listed.add(
          new CloudMachine(
              "old",
              Terms.gossip(Terms.nodes(words).get(0)).host(),
              "",
              CloudMachine.State.STOPPED));
    } else {
      answers = true;
      while (words.more()) {
        CloudMachine.State state = words.oneOf(CloudMachine.State.class);
        Terms.nodes(words)
            .forEach(n -> listed.add(new CloudMachine("m" + n, Terms.gossip(n).host(), "", state)));
      }
    }
  }

  static List<Placement> placements(Words words) {
    List<Integer> nodes = Terms.nodes(words);
    if (words.accept("given-up")) {
      return nodes.stream().map(n -> Placements.forgotten("m" + n)).toList();
    }
    boolean forgotten = words.accept("forgotten");
    boolean gone = words.accept("gone");
    return nodes.stream()
        .map(n ->
            forgotten
                ? new Placement("i" + n, 0, "", true)
                : new Placement("i" + n, n, "m" + n, gone))
        .toList();
  }

  static Ownership recorded(Words words) {
    Set<String> ids = Terms.nodes(words).stream().map(n -> "m" + n).collect(Collectors.toSet());
    return new Ownership(
        Ownership.Verdict.FREE,
        "cluster c9",
        "",
        RestoreTrace.NONE,
        Set.of(),
        ids,
        true,
        Optional.empty(),
        Ownership.Finding.NONE);
  }

  List<Placement> saved() {
    return placements;
  }

  PlatformReport report() {
    Fact<List<CloudMachine>> unknown =
        fails
            ? Fact.Unknown.failed("throttled", "scenario", Facts.before(Duration.ZERO))
            : PlatformReport.NONE.machines();
    return new PlatformReport(
        answers ? new Fact.Known<>(listed, "scenario", Facts.before(Duration.ZERO)) : unknown,
        own,
        notice,
        shuttingDown,
        new PlatformReport.Unlisted(unlisted, pending));
  }
}
