package sh.crit.e2d.core.internal.operation.restart;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** Operations to restart the local etcd, with the current configuration or as another version. */
public final class EtcdOperations {
  private static final Duration STATUS = Duration.ofSeconds(3);

  private final EtcdProcess process;
  private final BinaryManager binaryManager;
  private final NodeControl control;
  private final RollingChange rolling;
  private final PeerTls peerTls;
  private final Downgrade downgrade;
  private final PreChangeBackup backups;

  public EtcdOperations(EngineParts parts, NodeControl control, RollingChange rolling) {
    this.process = parts.process();
    this.binaryManager = process.binaryManager();
    this.control = control;
    this.rolling = rolling;
    this.peerTls = new PeerTls(control);
    this.downgrade = new Downgrade(control);
    this.backups = parts.preChangeBackup();
  }

  /** Returns the operation, which stops etcd, or refuses it if etcd could not be started again. */
  public PreparedOperation ifStartable(PreparedOperation operation) throws E2dException {
    binaryManager.checkFlags();
    return operation;
  }

  /**
   * Plans to adopt the data of an etcd that e2d did not manage; empty unless such an adoption is
   * waiting for the operator's confirmation.
   */
  public Optional<PreparedOperation> adoption() throws E2dException {
    List<String> plan = binaryManager.adoptionPlan();
    PreparedOperation.Action confirm =
        () -> {
          binaryManager.confirmAdoption(plan);
          return List.of("e2d adopts the data; e2d status shows when etcd serves");
        };
    return plan.isEmpty()
        ? Optional.empty()
        : Optional.of(new PreparedOperation(plan.toString(), plan, confirm, true));
  }

  public PreparedOperation restart(Operation.Restart operation) throws E2dException {
    String name = control.seen().self().name();
    String wanted = operation.node().orElse(name);
    if (!wanted.equals(name)) {
      throw NodeControl.refused("this node is " + name + "; run the command on " + wanted);
    }
    RollingChange.Others others = rolling.check();
    binaryManager.check();
    Optional<String> refused = binaryManager.refusedFlags();
    if (refused.isPresent() && binaryManager.difference().wanted().isEmpty()) {
      throw new E2dException(ErrorCode.BAD_CONFIGURATION, "order", "etcd.flags", refused.get());
    }
    Optional<String> upgrade = minorUpgrade();
    if (upgrade.isPresent()) {
      throw NodeControl.refused(upgrade.get() + "; use e2d upgrade for that");
    }
    List<String> effects = new ArrayList<>(others.effects());
    effects.add("etcd on " + name + " restarts with its data");
    effects.addAll(binaryManager.difference().wanted());
    Optional<Member> changesToTls = peerTls.due(others.cluster());
    changesToTls.ifPresent(m ->
        effects.add(
            "the other members then connect to it with TLS, " + control.config().peerUrl()));
    RollingChange.Change change =
        restart -> {
          if (changesToTls.isPresent()) {
            peerTls.announce(others.cluster().orElseThrow(), changesToTls.get());
          }
          return restart.run();
        };
    return PreparedOperation.of(
        others.basis() + effects, effects, () -> rolling.run(others, "restart", change));
  }

  /**
   * Describes the change of etcd's minor version that a restart would cause; empty for none. Such a
   * change requires {@code e2d upgrade}, because it limits which versions the cluster can go back
   * to.
   */
  private Optional<String> minorUpgrade() throws E2dException {
    String next = binaryManager.nextVersion();
    return version()
        .filter(now -> !Lineage.isSameLine(now, next))
        .map(now -> "etcd " + now + " runs, and " + next + " would be started");
  }

  /**
   * Returns the operation that applies a changed configuration: a restart or an upgrade.
   *
   * @throws E2dException PRECONDITION_FAILED if the minor version would change although {@code
   *     etcd.binary} has not, or if the whole cluster would be downgraded. One node's outdated
   *     configuration must not cause a downgrade
   */
  public Operation.Intent forConfiguration() throws E2dException {
    String next = binaryManager.nextVersion();
    // If etcd does not answer, use the version of the running process, so that an upgrade is not
    // mistaken for a plain restart.
    if (Lineage.isSameLine(version().orElse(process.version()), next)) {
      return new Operation.Restart(Optional.empty());
    }
    if (binaryManager.difference().wanted().stream()
        .noneMatch(line -> line.startsWith("etcd.binary:"))) {
      throw NodeControl.refused(
          "a restart would also change etcd to "
              + next
              + "; run e2d upgrade, or set etcd.binary to the version that runs");
    }
    if (Lineage.isDowngrade(next, control.cluster().versions())) {
      throw NodeControl.refused(
          "downgrading the cluster to etcd "
              + Lineage.line(next)
              + " requires a command: run e2d upgrade on one node, and the others follow");
    }
    return new Operation.Upgrade(Optional.empty(), Optional.empty());
  }

  /** The version of the running etcd; empty when it does not answer. */
  private Optional<String> version() {
    try {
      return Optional.of(control.client().status(control.config().clientUrl(), STATUS).version());
    } catch (E2dException e) {
      return Optional.empty();
    }
  }

  /** Prepares the change to another etcd binary. */
  public PreparedOperation upgrade(
      Operation.Upgrade operation, boolean withoutBackup, Consumer<String> progress)
      throws E2dException {
    binaryManager.checkAdoption();
    Path target = target(operation);
    String next = binaryManager.version(target);
    RollingChange.Others others = rolling.check();
    binaryManager.check();
    String now = requireVersion();
    requireDifference(now, next);
    boolean down = requireSuccessor(now, next, others.cluster());
    List<String> effects = new ArrayList<>(binaryManager.checkUpgrade(target));
    Lineage.knownProblem(next).ifPresent(effects::add);
    Lineage.advice(now, next).ifPresent(effects::add);
    consequence(down, now, next).ifPresent(effects::add);
    effects.addAll(others.effects());
    effects.add("etcd " + next + ", " + target + ", replaces " + now + " on this node");
    effects.add("if it does not start, " + now + " is started again");
    RollingChange.Change replace =
        restart -> {
          binaryManager.replace(target, "by e2d upgrade");
          return restart.run();
        };
    RollingChange.Change change =
        down ? downgrade.around(others.cluster().orElseThrow(), next, replace) : replace;
    return new PreparedOperation(
        others.basis() + effects,
        effects,
        () -> {
          List<String> done = rolling.run(others, "upgrade to " + next, change);
          return Lineage.isSameLine(now, next)
              ? done
              : withRest(done, others.cluster(), next, () -> backUp(withoutBackup, progress));
        },
        !Lineage.isSameLine(now, next));
  }

  private Path target(Operation.Upgrade operation) throws E2dException {
    if (operation.version().isPresent()) {
      return binaryManager.bundled(operation.version().get().replace("v", ""));
    }
    return operation.binary().isPresent() ? operation.binary().get() : binaryManager.configured();
  }

  private String requireVersion() throws E2dException {
    return version()
        .orElseThrow(() ->
            NodeControl.refused(
                "the etcd of this node does not answer, so its version is unknown"));
  }

  /**
   * Checks that the cluster allows this member to change to version {@code next}.
   *
   * @return whether the change requires a downgrade of the whole cluster
   */
  private static boolean requireSuccessor(String now, String next, Optional<CurrentCluster> cluster)
      throws E2dException {
    List<String> members = cluster.isPresent() ? cluster.get().versions() : List.of(now);
    if (cluster.isPresent() && Lineage.isDowngrade(next, members)) {
      return true;
    }
    Optional<String> objection = Lineage.objection(next, members);
    if (objection.isPresent()) {
      throw NodeControl.refused("cannot change to etcd " + next + " now: " + objection.get());
    }
    return false;
  }

  /** Describes what a change of the minor version means for the whole cluster. */
  private static Optional<String> consequence(boolean down, String now, String next) {
    if (down) {
      return Optional.of(
          "the whole cluster is downgraded to etcd "
              + Lineage.line(next)
              + ": this node first, then the others with the same command");
    }
    if (!Lineage.isLaterLine(next, now)) {
      return Optional.empty();
    }
    return Optional.of(
        Lineage.isDowngrade(now, List.of(next))
            ? "when all members run it, only the whole cluster can go back to " + Lineage.line(now)
            : "when all members run it, the cluster cannot go back to "
                + now
                + ", except by restoring a backup");
  }

  /**
   * Adds a line to the result that lists the members still to be changed to the new minor version.
   * If none are left, also takes a backup.
   */
  private List<String> withRest(
      List<String> done, Optional<CurrentCluster> cluster, String next, Supplier<String> backUp) {
    List<String> all = new ArrayList<>(done);
    String minor = Lineage.line(next);
    List<Member> rest = cluster.map(c -> c.without(minor)).orElse(List.of());
    all.add(
        rest.isEmpty()
            ? "all members run etcd " + minor
            : "to be changed next: " + CurrentCluster.labels(rest));
    if (rest.isEmpty() && backups.configured()) {
      all.add(backUp.get());
    }
    return all;
  }

  /**
   * Takes a backup after the upgrade, because a restore gets the cluster's version from the last
   * backup. The upgrade succeeds even if the backup fails.
   */
  private String backUp(boolean withoutBackup, Consumer<String> progress) {
    String risk = "until the next backup, a total loss may bring the previous version back; ";
    if (withoutBackup) {
      return risk + "run e2d snapshot to take one";
    }
    try {
      return "backup "
          + backups.make(progress).id()
          + " brings this version back after a total loss";
    } catch (E2dException e) {
      return "warning: " + risk + "the backup has just failed: " + e.getMessage();
    }
  }

  private void requireDifference(String now, String next) throws E2dException {
    BinaryManager.Difference difference = binaryManager.difference();
    if (now.equals(next) && difference.wanted().isEmpty() && difference.found().isEmpty()) {
      throw NodeControl.refused(
          "etcd "
              + next
              + " runs already; there is nothing to upgrade, unless you specify another version");
    }
  }
}
