package sh.crit.e2d.itests.chaos.trial;

import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.StatusAnswer;
import sh.crit.e2d.itests.chaos.fault.ChangedValues;
import sh.crit.e2d.itests.chaos.fault.CompanionVerdict;
import sh.crit.e2d.itests.chaos.fault.Excuses;
import sh.crit.e2d.itests.chaos.fault.Scene;
import sh.crit.e2d.itests.chaos.fault.Stage;
import sh.crit.e2d.itests.chaos.fault.TwoStoresVerdict;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.chaos.plan.Round;
import sh.crit.e2d.itests.chaos.plan.SetUp;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.Clientele;
import sh.crit.e2d.itests.harness.history.History;

/** The cluster and the clients of one set-up, and the verdict on each round. */
final class Trial implements AutoCloseable {
  private static final int LEASE_SECONDS = 15;
  private static final int WELL_SECONDS = 90;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(1);

  private final Stage stage;
  private final ChaosCluster cluster;
  private final Clientele clients;
  private final History history;
  private final HealingAudit healing;

  /** Starts the clients of a cluster that serves. */
  Trial(
      SetUp setUp, Installer installer, ChaosCluster cluster, int slack, Consumer<String> report) {
    this.cluster = cluster;
    this.healing = new HealingAudit(cluster.nodes().stream().map(ChaosNode::output).toList());
    this.clients =
        new Clientele(
            cluster.nodes().stream().map(node -> node.connect(installer.application())).toList(),
            setUp.has(Factor.CLIENTS),
            Duration.ofSeconds((long) LEASE_SECONDS * slack));
    this.history = clients.history();
    this.stage =
        new Stage(
            setUp,
            cluster,
            installer.root(),
            clients,
            installer.owner(),
            installer.savedFile(),
            slack,
            report);
  }

  /** Plays a round, and returns the violations. After any, this set-up is of no further use. */
  List<String> play(Round round, long seed) {
    Excuses excuses = new Excuses();
    excuseBusyCores(excuses);
    try {
      Scene scene = new Scene(stage, round.faults(), excuses, seed);
      clients.settle(cluster.awaitMembers().get(0).endpoint());
      clients.awaitWrite();
      if (stage.hasCompanions()) {
        new CompanionVerdict(stage).awaitStored();
      }
      if (stage.setUp().has(Factor.FILES)) {
        stage.savedFile().change();
      }
      clients.longestGap();
      StatusPoller poller = new StatusPoller(stage, excuses);
      try (poller) {
        scene.play();
        judgeRecovery(excuses);
      }
      if (stage.hasCompanions() && history.violations().isEmpty()) {
        new CompanionVerdict(stage).afterRound();
      }
      if (stage.setUp().has(Factor.SECONDARY) && history.violations().isEmpty()) {
        new TwoStoresVerdict(stage).afterRound();
      }
      // Over many faults it would fill the small disks.
      cluster.nodes().forEach(ChaosNode::deleteAside);
    } catch (IllegalStateException | StatusRuntimeException | UncheckedIOException e) {
      history.violate(e.toString());
    }
    // Replacements have other names.
    excuseBusyCores(excuses);
    if (!stage.hasCompanions()) {
      healing.judge(excuses, stage.report(), history::violate);
    }
    return history.violations();
  }

  private void excuseBusyCores(Excuses excuses) {
    if (stage.slack() > 1) {
      // On cores that are not quiet, any leader may really be kept from its work for seconds.
      cluster.nodes().forEach(node -> excuses.justify(node.name(), Excuses.UNHEALTHY_LEADER));
    }
  }

  private void judgeRecovery(Excuses excuses) {
    long end = System.nanoTime();
    if (!history.violations().isEmpty() && !Waits.within(PATIENCE, this::anyServes)) {
      return;
    }
    cluster.awaitMembers();
    Duration whole = Waits.since(end);
    clients.awaitWrite();
    // A node may have lost touch with an etcd that serves everybody else.
    cluster.awaitMembers().stream().filter(ChaosNode::hasAppliance).forEach(this::awaitWell);
    Duration gap = clients.longestGap();
    stage
        .report()
        .accept(
            "whole after %s, well after %s; at most %s without a write"
                .formatted(
                    Waits.seconds(whole), Waits.seconds(Waits.since(end)), Waits.seconds(gap)));
    List<ChaosNode> members = cluster.awaitMembers();
    boolean lostLock = clients.hasLostLock(members.get(0).endpoint());
    if (lostLock && !excuses.isOutageExplained()) {
      history.violate("the client has lost its lock");
    }
    if (gap.compareTo(excuses.outage().multipliedBy(stage.slack())) > 0
        && !excuses.isOutageExplained()) {
      history.violate("the fault does not explain " + Waits.seconds(gap) + " without a write");
    }
    clients.checkWatch();
    Audit.of(history, members.stream().map(ChaosNode::endpoint).toList());
    members.forEach(this::checkData);
  }

  private boolean anyServes() {
    return cluster.known().stream().anyMatch(node -> node.endpoint().serves());
  }

  private void awaitWell(ChaosNode asked) {
    AtomicReference<StatusAnswer> last = new AtomicReference<>();
    BooleanSupplier isWell =
        () -> {
          last.set(StatusAnswer.of(asked, PATIENCE));
          boolean well = last.get().state().equals("running") && last.get().significant().isEmpty();
          Waits.pass(well ? Duration.ZERO : BETWEEN_QUESTIONS);
          return well;
        };
    if (!Waits.within(stage.bound(WELL_SECONDS), isWell)) {
      history.violate("long after the fault, " + asked.name() + " says " + last.get());
    }
  }

  /** The members might agree on a wrong value, or have forgotten their users. */
  private void checkData(ChaosNode member) {
    List<String> values =
        member.endpoint().get(ChangedValues.KEY, PATIENCE).getKvsList().stream()
            .map(key -> key.getValue().toStringUtf8())
            .toList();
    if (!values.equals(List.of(ChangedValues.RIGHT))) {
      history.violate(member.name() + " has " + values + " instead of " + ChangedValues.RIGHT);
    }
    if (stage.setUp().has(Factor.PASSWORDS)) {
      try (EtcdConnection stranger = member.connect(stage.root().as(""))) {
        if (stranger.serves()) {
          history.violate(member.name() + " serves a client that has not logged in");
        }
      }
    }
  }

  /**
   * Whether it still has the etcd, the users and the spares of its set-up; a cluster that has
   * shrunk has more.
   */
  boolean isAsSetUp() {
    if (stage.hasCompanions()) {
      String version = cluster.known().get(0).endpoint().status(PATIENCE).getVersion();
      return version.startsWith(stage.setUp().get(Factor.ETCD))
          && stage.owner().orElseThrow().hasUsers() == stage.setUp().has(Factor.PASSWORDS);
    }
    return cluster.get("etcd.binary") != null
        && cluster.known().size() == cluster.size() + stage.setUp().number(Factor.SPARES);
  }

  /** Returns the totals of its clients. */
  String totals() {
    return "writes acknowledged %d, without an answer %d, only on lost disks or undone by an order %d; reads checked %d"
        .formatted(
            history.written(), history.withoutAnswer(), history.givenUp(), history.readsChecked());
  }

  @Override
  public void close() {
    clients.close();
  }
}
