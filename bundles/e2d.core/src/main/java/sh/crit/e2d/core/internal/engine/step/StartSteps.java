package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.core.internal.engine.observe.JoiningVersion;
import sh.crit.e2d.core.internal.engine.owner.HistoryQuestion;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/** Carries out the steps that start etcd: bootstrapping, joining and restarting. */
final class StartSteps {
  private static final Duration READ_DEADLINE = Duration.ofSeconds(5);
  private static final Duration MARK_DEADLINE = Duration.ofSeconds(10);

  private final EngineParts parts;

  StartSteps(EngineParts parts) {
    this.parts = parts;
  }

  void addTo(StepTable table) {
    table.on(Step.Vote.class, (step, run) -> vote(step.ballot(), run));
    table.on(Step.Prove.class, (step, run) -> parts.restorer().prove(step.backup().id()));
    table.on(
        Step.Prepare.class, (step, run) -> parts.restorer().prepare(step.ballot(), run.name()));
    table.on(Step.Bootstrap.class, (step, run) -> bootstrap(step.ballot(), run));
    table.on(Step.Uncommit.class, (step, run) -> run.save(run.state().withCommitted(false)));
    table.on(
        Step.MarkRestored.class,
        (step, run) ->
            parts.restorer().mark(Endpoints.of(step.basis()), step.ballot(), MARK_DEADLINE));
    table.on(Step.Join.class, this::join);
    table.on(Step.StartExisting.class, (step, run) -> restart(run));
    table.on(
        Step.RestartEtcd.class,
        (step, run) -> new EtcdRestart(parts, StepRunner.STOP_TIMEOUT).run(step, run.name()));
  }

  private void vote(Ballot ballot, StepRun run) throws E2dException {
    Ballot promise = ballot.restores() ? parts.restorer().withTerms(ballot) : ballot;
    run.save(run.state().withVote(promise));
  }

  /**
   * Bootstraps the cluster that the nodes have agreed on in the ballot. The node saves its
   * commitment to the ballot before etcd can write anything. The same save clears any request to
   * bootstrap an empty cluster.
   */
  private void bootstrap(Ballot ballot, StepRun run) throws E2dException {
    NodeState before = run.state();
    run.save(before.withCommitted(true).withStartEmpty(false).withInPlaceRestore(Optional.empty()));
    try {
      moveLeftoversAside();
      if (ballot.restores()) {
        parts.restorer().adopt(ballot);
      } else {
        parts
            .process()
            .start(
                new EtcdLaunch(
                    run.name(),
                    EtcdLaunch.Mode.BOOTSTRAP,
                    ballot.founders(),
                    ballot.token(),
                    false,
                    ""));
      }
    } catch (E2dException e) {
      run.save(before);
      throw e;
    }
    if (ballot.restores()) {
      // Start etcd outside the try block: the restored data stays even if the start fails, so the
      // commitment must stay too.
      restart(run);
    }
  }

  private void join(Step.Join join, StepRun run) throws E2dException {
    String version =
        JoiningVersion.require(
            parts.cluster(),
            parts.process().binaryManager()::versionToJoin,
            join.basis().members());
    mustBeKnown(join);
    boolean keepsHistory = HistoryQuestion.ask(parts, join.basis());
    run.save(run.state().withInPlaceRestore(Optional.empty()));
    moveLeftoversAside();
    parts.process().binaryManager().keepHistory(keepsHistory);
    parts
        .process()
        .start(
            new EtcdLaunch(
                run.name(), EtcdLaunch.Mode.JOIN, join.initialCluster(), "", false, version));
    parts.restorer().tidy();
  }

  /**
   * Moves leftover files aside, after checking again that there is no data. An etcd that stopped
   * before it created its log leaves empty files, on which the next start fails.
   */
  private void moveLeftoversAside() throws E2dException {
    DataDescriptor found = parts.data().inspect();
    if (!found.isAbsent()) {
      throw EngineErrors.dataChanged("there is member data now; the node decides again");
    }
    try {
      parts.data().moveAside("uninitialised");
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
    }
  }

  /**
   * Checks that all members already list the new member. A new etcd takes its member ID from the
   * first member that answers. If that member's list is outdated, the new etcd gets the ID of the
   * previous member at its address, without having the entries that were acknowledged under that
   * ID.
   */
  private void mustBeKnown(Step.Join join) throws E2dException {
    for (Member member : join.basis().members()) {
      for (String url : member.id() == join.memberId() ? List.<String>of() : member.clientUrls()) {
        if (!knows(url, join.memberId())) {
          throw new E2dException(
              ErrorCode.REFUSED_FOR_NOW,
              "core.join",
              url,
              "the member at " + url + " does not list this node yet");
        }
      }
    }
  }

  /**
   * Whether the member at this URL lists the new member. Also returns true for an unreachable
   * member, because that member is unlikely to be the first to answer the new etcd.
   */
  private boolean knows(String url, long memberId) throws E2dException {
    try {
      return parts.cluster().known(url, READ_DEADLINE).stream().anyMatch(m -> m.id() == memberId);
    } catch (E2dException e) {
      if (e.code() == ErrorCode.UNREACHABLE) {
        return true;
      }
      throw e;
    }
  }

  private void restart(StepRun run) throws E2dException {
    parts
        .process()
        .start(new EtcdLaunch(run.name(), EtcdLaunch.Mode.RESTART, List.of(), "", false, ""));
  }
}
