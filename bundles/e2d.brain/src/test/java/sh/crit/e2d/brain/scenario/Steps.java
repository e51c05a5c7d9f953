package sh.crit.e2d.brain.scenario;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;

/** Converts steps to and from the terms of a scenario. */
final class Steps {
  private Steps() {}

  /** The step in the notation of a scenario. */
  static String render(Step step) {
    return switch (step) {
      case Step.Vote vote -> "vote " + ballot(vote.ballot());
      case Step.Bootstrap bootstrap -> "found " + ballot(bootstrap.ballot());
      case Step.Prepare prepare -> "prepare " + ballot(prepare.ballot());
      case Step.Prove prove -> "prove " + prove.backup().id();
      case Step.MarkRestored mark -> "mark " + ballot(mark.ballot());
      case Step.Uncommit uncommit -> "uncommit " + ballot(uncommit.ballot());
      case Step.StandBy standBy -> "stand-by for " + standBy.inPlaceRestore().backup();
      case Step.Withdraw withdraw -> "withdraw " + withdraw.inPlaceRestore().backup();
      case Step.MoveDataAsideForRestore makeWay ->
          "make-way for " + makeWay.inPlaceRestore().backup();
      case Step.StartExisting _ -> "restart";
      case Step.AddLearner add -> "add-learner " + node(add.peerUrl());
      case Step.UpdateAddress update ->
          "update #" + HexId.format(update.memberId()) + " to " + node(update.peerUrl());
      case Step.Join join ->
          "join #" + HexId.format(join.memberId()) + " of " + names(join.initialCluster());
      case Step.Promote promote -> "promote #" + HexId.format(promote.memberId());
      case Step.RemoveStale remove -> "remove #" + HexId.format(remove.member().id());
      case Step.RemoveMember evict ->
          "evict #" + HexId.format(evict.member().id()) + (evict.dead() ? " dead" : "");
      case Step.Leave leave -> "leave #" + HexId.format(leave.member().id());
      case Step.MoveLeader move -> "move-leader #" + HexId.format(move.to().id());
      case Step.RemoveGone gone -> "evict #" + HexId.format(gone.member().id()) + " gone";
      case Step.StoreRemains _ -> "store-remains";
      case Step.StopReplaced _ -> "stop-replaced";
      case Step.GiveUpCluster _ -> "give-up";
      case Step.Halt _ -> "halt";
      case Step.Recover recover ->
          "recover " + recover.ballot().lastTerm() + "/" + recover.ballot().lastIndex();
      case Step.MoveAside aside ->
          "move-aside "
              + aside.reason()
              + (aside.clusterGoesOn() ? " beside " + HexId.format(aside.removedBy()) : "");
      default -> throw new IllegalArgumentException("no notation for " + step);
    };
  }

  /** A step that was done before. Only steps whose report changes a decision are known. */
  static Step parse(Words words, Optional<ClusterReading> cluster) {
    String verb = words.take("a step");
    return switch (verb) {
      case "restart" -> new Step.StartExisting();
      case "move-aside" -> {
        String reason = words.take("a reason");
        yield words.accept("beside")
            ? new Step.MoveAside(reason, Terms.cluster(words))
            : new Step.MoveAside(reason, 0);
      }
      case "vote" -> new Step.Vote(Terms.ballot(words));
      case "found" -> new Step.Bootstrap(Terms.ballot(words));
      case "prepare" -> new Step.Prepare(Terms.ballot(words));
      case "prove" -> new Step.Prove(Terms.offer(words));
      case "mark" -> new Step.MarkRestored(basis(words, cluster), Terms.ballot(words));
      case "uncommit" -> new Step.Uncommit(Terms.ballot(words));
      case "add-learner" -> new Step.AddLearner(basis(words, cluster), Terms.peerUrl(1));
      case "promote" -> new Step.Promote(basis(words, cluster), Terms.id(words));
      case "remove" ->
          new Step.RemoveStale(
              basis(words, cluster), Terms.member(words, words.take("the member")));
      case "recover" -> new Step.Recover(Terms.recovery(words));
      case "join" -> new Step.Join(basis(words, cluster), Terms.id(words), List.of());
      default -> throw words.unknown(verb);
    };
  }

  private static ClusterReading basis(Words words, Optional<ClusterReading> cluster) {
    return cluster.orElseThrow(
        () -> words.error("put the cluster line above the step that changed it"));
  }

  private static String ballot(Ballot ballot) {
    String proposer =
        ballot.token().replaceAll("^e2d-i([1-9])-" + ballot.number() + "(-.*)?$", "n$1");
    return ballot.number()
        + "/"
        + proposer
        + " of "
        + names(ballot.founders())
        + (ballot.restores() ? " with " + ballot.backup() : "")
        + (ballot.time() != 0 ? " timed" : "");
  }

  private static String names(List<Ballot.InitialMember> initialMembers) {
    return initialMembers.stream()
        .map(
            f -> f.name().equals(node(f.peerUrl())) ? f.name() : f.name() + "@" + node(f.peerUrl()))
        .collect(Collectors.joining(","));
  }

  private static String node(String peerUrl) {
    return peerUrl.replaceAll("^http://10\\.0\\.0\\.([1-9]):2380$", "n$1");
  }
}
