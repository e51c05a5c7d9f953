package sh.crit.e2d.core.internal.operation.restore;

import java.time.Duration;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.record.StoreOwnership;

/**
 * Checks, before a recovery from quorum loss, whether the members that would be abandoned still
 * serve. They are asked through the backup store, because this node may be cut off from them.
 */
public record QuorumQuestion(NodeControl control) {
  private static final Duration HANGING = Duration.ofSeconds(20);
  private static final Duration FAILING = Duration.ofSeconds(3);

  /** The overall time limit, because each intermittent failure of the store restarts the check. */
  private static final Duration AT_MOST = Duration.ofMinutes(3);

  /**
   * Runs the check, and returns its result as a line for the recovery's plan.
   *
   * @throws E2dException PRECONDITION_FAILED if a member with a quorum answers
   */
  public String ask(Consumer<String> progress) throws E2dException {
    if (control.config().backupUrl().isEmpty()) {
      return unasked("snapshot.file is not set");
    }
    progress.accept("asking the other members through the backup store, for up to half a minute");
    Ownership result;
    try {
      result = await();
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      return unasked(e.getMessage());
    }
    return switch (result.verdict()) {
      case TAKEN ->
          throw NodeControl.refused(
              "the cluster has a quorum: a member has answered through the backup store. This node is cut off, and a recovery would cause a split brain. Repair the network; if this node is a clone, give it another snapshot.file");
      case FREE ->
          "no member with a quorum has answered through the backup store; members that do not reach this store cannot answer";
      case ASKING -> unasked("the store is too slow");
      default -> unasked("this cluster does not own the store");
    };
  }

  private Ownership await() throws E2dException {
    long begin = control.nanos();
    long answered = begin;
    while (true) {
      try {
        Ownership ownership = control.probeQuorum(HANGING);
        answered = control.nanos();
        if (ownership.verdict() != Ownership.Verdict.ASKING || control.isOver(begin, AT_MOST)) {
          return ownership;
        }
      } catch (E2dException e) {
        if (control.isOver(answered, FAILING)) {
          throw e;
        }
      }
      control.pause(StoreOwnership.ASKING_INTERVAL.toMillis(), "nothing was done");
    }
  }

  private static String unasked(String why) {
    return "the other members cannot be asked through a backup store ("
        + why
        + "); make sure that they are down";
  }
}
