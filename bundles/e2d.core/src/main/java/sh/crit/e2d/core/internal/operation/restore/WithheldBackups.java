package sh.crit.e2d.core.internal.operation.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.step.Restorer;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.BackupState.Choice;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * Plans the restore of a withheld backup. Nodes that have lost their cluster normally restore
 * automatically, but a backup that is unencrypted, doubtful or partly unusable is withheld until an
 * operator requests it.
 */
final class WithheldBackups {
  private static final String ONE_COMMAND_SUFFICES =
      "nothing is deleted in the store, and you do not need"
          + " to run this command on the other nodes";

  private final NodeControl control;
  private final Restorer restorer;

  WithheldBackups(NodeControl control, Restorer restorer) {
    this.control = control;
    this.restorer = restorer;
  }

  /** Makes the plan; empty if this node is not waiting for the operator to request a backup. */
  Optional<PreparedOperation> prepare(String backup) throws E2dException {
    Optional<Choice> choice = restorer.choice().filter(any -> RestoreOperation.isDown(control));
    if (choice.isPresent()) {
      return Optional.of(answer(restorer.find(backup), choice.get()));
    }
    Optional<String> withheld = restorer.withheld().filter(any -> RestoreOperation.isDown(control));
    if (withheld.filter(state -> state.contains("@")).isPresent()) {
      return Optional.of(choose(restorer.find(backup), restorer.find(withheld.get())));
    }
    return withheld.filter(base(backup)::equals).isPresent()
        ? Optional.of(release(backup))
        : Optional.empty();
  }

  /**
   * Plans to restore the backup that the operator has chosen, when the newest backup is doubtful or
   * unreadable.
   */
  private PreparedOperation answer(Restorer.Known chosen, Choice asked) throws E2dException {
    control.requireNoCluster(control.seen());
    List<String> effects = new ArrayList<>();
    effects.add("the nodes restore " + chosen.id());
    warning(chosen).ifPresent(effects::add);
    if (!chosen.id().equals(asked.newest().id())) {
      effects.add(
          "that state ends at revision %s, and the writes that only %s has are lost"
              .formatted(chosen.revision(), asked.newest().id()));
    }
    effects.add(ONE_COMMAND_SUFFICES);
    return releasing(chosen, effects);
  }

  static Optional<String> warning(Restorer.Known state) {
    return Optional.of(state.problem())
        .filter(problem -> !problem.isEmpty())
        .map(problem -> "warning: " + state.id() + ": " + problem);
  }

  /**
   * Plans to allow an unencrypted backup. The usual rules for restoring a lost cluster still decide
   * whether and when it is restored.
   */
  private PreparedOperation release(String backup) throws E2dException {
    control.requireNoCluster(control.seen());
    List<String> effects =
        List.of(
            "backup "
                + backup
                + " may be restored although it is not encrypted: whoever can write to the store"
                + " may have chosen its content",
            "the nodes restore it after this command on each of them, or after healthCheckTimeout;"
                + " new backups are encrypted");
    return releasing(restorer.find(backup), effects);
  }

  /**
   * Plans to restore an earlier revision, because some incremental backups cannot be applied.
   *
   * @param lastUsable the last restorable state before those incremental backups
   */
  private PreparedOperation choose(Restorer.Known chosen, Restorer.Known lastUsable)
      throws E2dException {
    control.requireNoCluster(control.seen());
    if (!base(chosen.id()).equals(base(lastUsable.id()))
        || chosen.revision() > lastUsable.revision()) {
      throw NodeControl.refused(
          ("the nodes wait to restore backup %s, whose incremental backups are usable up to"
                  + " revision %s; specify that or an earlier revision of it: e2d restore %s")
              .formatted(base(lastUsable.id()), lastUsable.revision(), lastUsable.id()));
    }
    List<String> effects = new ArrayList<>();
    effects.add(
        "the nodes restore %s, because the changes after revision %s cannot be applied"
            .formatted(chosen.id(), lastUsable.revision()));
    warning(chosen).ifPresent(effects::add);
    effects.add(
        "everything written after revision %s is lost (the store reaches revision %s)"
            .formatted(chosen.revision(), restorer.find("").revision()));
    effects.add(ONE_COMMAND_SUFFICES);
    return releasing(chosen, effects);
  }

  private PreparedOperation releasing(Restorer.Known state, List<String> what) {
    String backup = state.id();
    List<String> effects = new ArrayList<>(what);
    effects.addAll(state.whose(""));
    return PreparedOperation.of(
        backup,
        effects,
        () -> {
          restorer.release(backup);
          return effects;
        });
  }

  private static String base(String state) {
    return state.split("@", 2)[0];
  }
}
