package sh.crit.e2d.core.internal.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.health.ClusterCondition;
import sh.crit.e2d.internal.health.Judgement;
import sh.crit.e2d.internal.health.Problem;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.Report;
import sh.crit.e2d.internal.node.NodeStatusView.SnapshotView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/**
 * Formats the output of {@code e2d status}: first the effect on clients, then what the node is
 * doing and waiting for, and then the details.
 */
public final class StatusText {
  /** Matches etcd 3.5 and older. The etcd project supports only its two newest minor versions. */
  private static final Pattern UNSUPPORTED = Pattern.compile("3\\.([0-5])\\..*");

  private StatusText() {}

  /**
   * Formats the whole status, including the time of the last backed-up change if it is known.
   *
   * @param storedUntil returns that time for the name of a store, which is empty if there is only
   *     one
   * @param bundled tests whether e2d ships with a given minor version of etcd, such as 3.6
   */
  public static String of(
      NodeStatusView view,
      UnaryOperator<String> storedUntil,
      Predicate<String> bundled,
      TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    Judgement judgement = Triage.judge(view);
    Assessment assessment = judgement.assessment();
    assessment(page, assessment);
    page.gap();

    page.field("node", TextStyle.STRONG, view.node());
    page.field("state", tone(view), state(view, assessment));
    view.restores().forEach(each -> page.field("restore", TextStyle.STRONG, restore(each)));
    page.list(
        "unhealthy",
        TextStyle.WARN,
        view.ailments().stream().map(each -> each.summary() + "; " + each.remedy()).toList());

    page.list("waiting for", TextStyle.WARN, lines(view.codedWaits()));
    page.list("warnings", TextStyle.WARN, lines(view.codedWarnings()));
    page.list("other nodes", TextStyle.WARN, otherNodes(view));
    page.field("cluster", cluster(view));
    view.standby().ifPresent(part -> page.field("role", part.summary()));
    view.companion()
        .ifPresentOrElse(part -> companion(page, view, part), () -> own(page, view, bundled));
    page.field("certificates", certificates(view, screen));
    if (view.stores().isEmpty()) {
      stored(page, view, judgement, () -> storedUntil.apply(""), screen);
    }
    judgement
        .stores()
        .forEach((name, its) -> {
          page.gap().field("store", TextStyle.STRONG, name);
          view.only(name).companion().ifPresent(part -> recorder(page, part));
          stored(page, view.only(name), its, () -> storedUntil.apply(name), screen);
          page.field("RPO", its.assessment().rpo());
        });
    if (!view.members().isEmpty()) {
      page.gap().table(MembersCommand.table(view.members()));
    }
    return page.text();
  }

  private static List<String> otherNodes(NodeStatusView view) {
    Map<String, List<Report>> byPlace = new HashMap<>();
    byPlace.put(
        "",
        view.reports().stream()
            .filter(each -> view.stores().isEmpty() || !Cause.concernsStore(each.cause()))
            .toList());
    view.stores().forEach(store -> byPlace.put(" in " + store.name(), store.reports()));
    return byPlace.entrySet().stream()
        .flatMap(place ->
            place.getValue().stream()
                .filter(each -> !each.node().equals(view.node()))
                .map(each ->
                    each.node()
                        + " reports "
                        + each.cause()
                        + place.getKey()
                        + "; see e2d status there"))
        .sorted()
        .toList();
  }

  /** Prints the first lines of both {@code e2d status} and {@code e2d health}. */
  static void assessment(TextBuilder page, Assessment assessment) {
    TextStyle tone =
        switch (ClusterCondition.of(assessment)) {
          case HEALTHY -> TextStyle.GOOD;
          case DEGRADED, READ_ONLY -> TextStyle.WARN;
          case POSSIBLY_UNAVAILABLE, UNAVAILABLE -> TextStyle.BAD;
        };
    page.field("condition", tone, assessment.condition());
    page.field("cause", assessment.problem());
    page.field("writes", assessment.writes());
    page.field("data", assessment.data());
    page.field("RPO", assessment.rpo());
    page.field("action", assessment.action());
  }

  private static List<String> lines(List<Notice> notices) {
    return notices.stream().map(Notice::line).toList();
  }

  private static void stored(
      TextBuilder page,
      NodeStatusView view,
      Judgement judgement,
      Supplier<String> storedUntil,
      TextLayout screen) {
    if (view.backups() == NodeStatusView.BackupHealth.NOT_CONFIGURED) {
      page.field("last backup", TextStyle.WARN, "none: no backups are configured");
      return;
    }
    page.field("last backup", view.lastSnapshot().map(b -> backup(b, screen)).orElse("none known"));
    Optional<Problem> doubt =
        judgement.problems().stream().filter(each -> each.cause().discreditsBackups()).findFirst();
    if (doubt.isPresent()) {
      page.field("backed up", TextStyle.BAD, "nothing for certain: " + doubt.get().summary());
    } else if (view.lastSnapshot().isPresent()) {
      page.field(
          "backed up",
          view.backups() == NodeStatusView.BackupHealth.PENDING
              ? "nothing yet, because that backup is of another cluster"
              : safe(view.lastSnapshot().get(), storedUntil, screen));
    }
  }

  private static void own(TextBuilder page, NodeStatusView view, Predicate<String> bundled) {
    page.field("etcd", etcd(view, bundled));
    page.field("peer URL", view.peerUrl());
    page.field("client URL", view.clientUrl());
    page.field("gossip", gossip(view));
    page.field("gossip peers", present(view));
  }

  private static void companion(TextBuilder page, NodeStatusView view, CompanionView part) {
    page.field(
        "etcd", view.clientUrl().isEmpty() ? "" : view.etcdVersion() + " at " + view.clientUrl());
    if (view.stores().isEmpty()) {
      recorder(page, part);
    }
  }

  private static void recorder(TextBuilder page, CompanionView part) {
    page.field(
        "recorder",
        part.records() ? "this node" : part.standsBy() ? part.recorder() : "none known");
  }

  private static String present(NodeStatusView view) {
    return view.present().stream()
        .map(name -> view.paused().contains(name) ? name + " (paused)" : name)
        .collect(Collectors.joining(" "));
  }

  /**
   * Formats the state. DEGRADED is replaced by the assessed condition, because in text output
   * "degraded" means that clients can write, which the DEGRADED state does not guarantee.
   */
  private static String state(NodeStatusView view, Assessment assessment) {
    String word =
        switch (view.state()) {
          case DEGRADED -> assessment.condition();
          case FOUNDING -> "bootstrapping";
          default -> view.state().name();
        };
    return word.toLowerCase(Locale.ROOT) + (view.reason().isEmpty() ? "" : ": " + view.reason());
  }

  private static TextStyle tone(NodeStatusView view) {
    return switch (view.state()) {
      case RUNNING -> TextStyle.GOOD;
      case DEGRADED, REFUSED -> TextStyle.BAD;
      default -> TextStyle.WARN;
    };
  }

  private static String cluster(NodeStatusView view) {
    List<String> parts = new ArrayList<>();
    parts.add(view.clusterId().isEmpty() ? "none known yet" : view.clusterId());
    int listed = view.members().size();
    if (listed == 0 && view.companion().isPresent()) {
      return parts.get(0);
    }
    parts.add(
        listed == 0
            ? HumanText.count(view.requiredClusterSize(), "member") + " required"
            : listed + " of " + HumanText.count(view.requiredClusterSize(), "member"));
    long unreachable =
        view.members().stream()
            .filter(each -> each.status() == MemberView.Status.UNREACHABLE)
            .count();
    if (unreachable > 0) {
      parts.add(unreachable + " unreachable");
    }
    parts.add(view.leader().isEmpty() ? "leader unknown" : "leader " + view.leader());
    return String.join(", ", parts);
  }

  private static String etcd(NodeStatusView view, Predicate<String> bundled) {
    String version = view.etcdVersion().isEmpty() ? "version unknown" : view.etcdVersion();
    String process = view.etcdPid() == 0 ? "not running" : "pid " + view.etcdPid();
    return version + ", " + process + (view.etcdPid() == 0 ? "" : support(version, bundled));
  }

  /**
   * Returns a hint if the etcd version is unsupported. The hint points to the manual rather than to
   * {@code e2d upgrade}, which is refused until the manual's first step is done. There is no hint
   * if e2d does not include the next etcd version, as in a trial build.
   */
  private static String support(String version, Predicate<String> bundled) {
    Matcher old = UNSUPPORTED.matcher(version);
    return old.matches() && bundled.test("3." + (Integer.parseInt(old.group(1)) + 1))
        ? "; no longer supported, see docs/operate/etcd-upgrades.md in the manual"
        : "";
  }

  private static String gossip(NodeStatusView view) {
    return view.gossip().isEmpty()
        ? ""
        : view.gossip() + (view.gossipSecured() ? " (encrypted)" : " (not encrypted)");
  }

  /**
   * Lists the expiry of each certificate. Certificate problems are shown among the warnings
   * instead.
   */
  private static String certificates(NodeStatusView view, TextLayout screen) {
    return view.certificates().stream()
        .map(c ->
            c.use()
                + (c.notAfter().isEmpty() ? " unreadable" : " until " + screen.time(c.notAfter())))
        .collect(Collectors.joining(", "));
  }

  private static String backup(SnapshotView last, TextLayout screen) {
    String proof = last.verified() ? "verified" : "not verified";
    return "revision " + last.revision() + ", " + screen.time(last.time()) + ", " + proof;
  }

  private static String safe(SnapshotView last, Supplier<String> storedUntil, TextLayout screen) {
    long revision = Math.max(last.revision(), last.changesRevision());
    String time = screen.time(last.changesRevision() > 0 ? storedUntil.get() : last.time());
    return "writes at least up to revision " + revision + (time.isEmpty() ? "" : ", as of " + time);
  }

  private static String restore(RestoreView restore) {
    return restore.summary() + (restore.to().isEmpty() ? "" : ", to " + restore.to());
  }
}
