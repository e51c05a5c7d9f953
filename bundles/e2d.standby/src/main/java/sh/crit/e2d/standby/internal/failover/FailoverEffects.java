package sh.crit.e2d.standby.internal.failover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.standby.internal.follow.NewUsers;
import sh.crit.e2d.standby.internal.follow.StandbyLag;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Promotion;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;

/** Describes for the operator what a failover will do, and which data may be lost. */
final class FailoverEffects {
  /** The threshold for detecting that a restore has raised the revision: half of the increase. */
  private static final long RAISED = 500_000_000;

  private final StandbyParts parts;
  private final StandbyLag lag;
  private final FailoverPlan plan;
  private final State state;
  private final ClusterRole role;

  FailoverEffects(StandbyParts parts, StandbyLag lag, FailoverPlan plan) {
    this.parts = parts;
    this.lag = lag;
    this.plan = plan;
    this.state = plan.state();
    this.role = plan.role();
  }

  /** One line for each effect, the most serious first. */
  List<String> lines(MemberStatus own) throws E2dException {
    List<String> effects =
        new ArrayList<>(plan.isPlanned() ? plannedEffects() : unplannedEffects());
    if (plan.outdatedUsers()) {
      effects.addAll(users());
    }
    if (own.dbQuota() > 0 && own.dbInUse() >= own.dbQuota() / 5 * 4) {
      effects.add(
          "this cluster uses %d %% of its quota, and rejects writes once it is full: %s"
              .formatted(100 * own.dbInUse() / own.dbQuota(), StandbySpace.RAISE));
    }
    effects.add(
        "leases without keys are not carried over, nor are changes to users and roles that the primary has not stored yet");
    effects.add("etcd restarts on all nodes of this cluster at once, and then accepts writes");
    effects.add(revisions());
    if (own.index() < RAISED) {
      effects.add(
          "an earlier e2d version bootstrapped this standby: restart the clients that log in with a password");
    }
    effects.add("this cluster backs up to " + parts.node().ownStore());
    return effects;
  }

  private List<String> users() throws E2dException {
    if (!plan.isPlanned()) {
      return List.of(
          "warning: this cluster has outdated users and roles, who can read all of its data again: repeat the primary's changes to them");
    }
    String startOver =
        "users or roles have changed on the primary, so this standby first reinitializes once from a full backup that has them; the primary accepts writes meanwhile";
    return List.of(
        startOver,
        new NewUsers(parts, role).backup() == NewUsers.Backup.NEWER_USERS
            ? "warning: users or roles have changed again after the newest full backup, and those changes are not carried over; e2d snapshot on the primary includes them"
            : "changes to users and roles after that backup are not carried over");
  }

  private String revisions() {
    if (state.revision() - state.position().revision() < RAISED) {
      return "this etcd version cannot raise the revision: restart all clients";
    }
    return state.revision() > plan.heartbeat().revision()
        ? "this cluster's revisions are higher than all of the primary's, so watching clients relist"
        : "this cluster's revisions are lower than the primary's, which jumped in a recovery: restart all clients";
  }

  private List<String> plannedEffects() {
    return List.of(
        "no write is lost: the primary of %s stops accepting writes, and its last changes are applied here"
            .formatted(role.source()),
        "this standby is %s behind; the primary stops only when few changes are left, and not at all if that takes more than %s"
            .formatted(lag.behind(), HumanText.duration(Handover.CATCH_UP)),
        "if the last changes do not arrive, the primary accepts writes again, and this cluster stays its standby");
  }

  private List<String> unplannedEffects() throws E2dException {
    List<String> effects = new ArrayList<>();
    long last = state.position().revision();
    StandbyLag.Complete complete = lag.complete(state, plan.heartbeat());
    effects.add(
        "maximum data loss: the writes that the primary acknowledged after its revision %d, %s %s"
            .formatted(
                last,
                complete.proven() ? "that is, since" : "which was stored at",
                complete.time()));
    effects.addAll(whatIsKnown(last));
    if (parts.etcd().mirror(parts.node().clientUrl()).hasBegunNext()) {
      effects.add(
          "revision %d of the primary is applied only in part: some of its keys are deleted, and it stays incomplete unless the rest can be read from the store"
              .formatted(last + 1));
    }
    effects.add(
        plan.storeAnswers()
            ? "the primary accepts writes until it reads %s; e2d follow on the primary lists those writes"
                .formatted(role.source())
            : "until %s answers, the primary is not fenced and other standbys can also take over: keep those clusters stopped"
                .formatted(role.source()));
    plan.doubts().forEach(doubt -> effects.add("ignored because of --force: " + doubt));
    effects.add(
        "leases of up to %d s have expired, and their keys are deleted"
            .formatted(Promotion.leaseAge(lag.age(complete)).toSeconds()));
    effects.add("if a lock that was released in the lost writes is held again, restart its client");
    return effects;
  }

  private List<String> whatIsKnown(long last) {
    List<String> effects = new ArrayList<>();
    effects.add(
        plan.force()
            ? "e2d does not check whether the primary is running"
            : "the primary did not answer within %d s; it may still be running if it cannot reach its store, or if only its e2d is stopped"
                .formatted(PrimaryQuestion.timeToAnswer(plan.heartbeat()).toSeconds()));
    effects.add(
        "this standby is %s behind%s"
            .formatted(
                lag.behind(),
                plan.applier().isEmpty()
                    ? ""
                    : "; it first applies the stored changes, however long that takes"));
    if (plan.heartbeat().exists()) {
      effects.add(
          "the primary %s at %s, with revision %d, %d more than this cluster has"
              .formatted(
                  plan.lives() ? "may still be running: it was seen" : "was last seen",
                  Instant.ofEpochMilli(plan.heartbeat().millis()),
                  plan.heartbeat().revision(),
                  Math.max(0, plan.heartbeat().revision() - last)));
    }
    return effects;
  }
}
