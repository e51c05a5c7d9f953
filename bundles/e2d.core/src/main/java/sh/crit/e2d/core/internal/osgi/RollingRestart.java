package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation;

/**
 * Restarts the cluster's members one at a time. Each node restarts its own etcd, after checking
 * that the other members can serve without it.
 */
final class RollingRestart {
  static final String TOPIC = "restart";

  /**
   * The timeout of a restart request. It is effectively unlimited, because the restarting node
   * gives up if it makes no progress, and the request ends if that node stops.
   */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  private final NodeService nodeService;
  private final Questions questions;
  private final Supplier<KnownNodes> knownNodes;
  private final Supplier<List<NodeHealthView>> health;

  /**
   * @param health asks all nodes for their current health
   */
  RollingRestart(
      NodeService nodeService,
      Questions questions,
      Supplier<KnownNodes> knownNodes,
      Supplier<List<NodeHealthView>> health) {
    this.nodeService = nodeService;
    this.questions = questions;
    this.knownNodes = knownNodes;
    this.health = health;
  }

  List<String> one(String name) throws E2dException {
    Optional<KnownNodes.Node> other = knownNodes.get().find(name);
    return other.isPresent() ? ask(other.get()) : own();
  }

  /** Restarts the etcd of this node. */
  List<String> own() throws E2dException {
    return nodeService.operation(new Operation.Restart(Optional.empty()).operation()).effects();
  }

  /** Restarts all members. The leader restarts last, so that leadership moves only once. */
  List<String> all(Consumer<String> progress) throws E2dException {
    List<KnownNodes.Node> members = knownNodes.get().members();
    requireReached(members);
    List<String> done = new ArrayList<>();
    for (KnownNodes.Node node : members) {
      try {
        List<String> effects = node.self() ? own() : ask(node);
        String line = node.name() + ": " + String.join("; ", effects);
        progress.accept(line);
        done.add(line);
      } catch (E2dException e) {
        throw stopped(node, members.subList(0, done.size()), e);
      }
    }
    return done;
  }

  /**
   * Refuses the restart unless every member's node responds. An empty list means that the cluster
   * has no quorum, so its members are unknown.
   */
  private void requireReached(List<KnownNodes.Node> members) throws E2dException {
    if (members.isEmpty()) {
      throw new E2dException(
          ErrorCode.NO_QUORUM,
          "nodes.restart",
          "",
          "nothing was done: the cluster has no quorum, so its members are unknown");
    }
    Set<String> names = members.stream().map(KnownNodes.Node::name).collect(Collectors.toSet());
    for (NodeHealthView node : health.get()) {
      if (!node.problem().isEmpty() && names.contains(node.node())) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            "nodes.restart",
            node.node(),
            "nothing was done: "
                + node.node()
                + " "
                + node.problem()
                + "; start e2d there, or specify the nodes to restart");
      }
    }
  }

  private static E2dException stopped(
      KnownNodes.Node at, List<KnownNodes.Node> before, E2dException failure) {
    String others =
        before.isEmpty()
            ? "no etcd was restarted before"
            : "restarted before: "
                + String.join(", ", before.stream().map(KnownNodes.Node::name).toList());
    return new E2dException(
        failure.code(),
        "nodes.restart",
        at.name(),
        "stopped at " + at.name() + ": " + failure.getMessage() + "; " + others,
        failure);
  }

  private List<String> ask(KnownNodes.Node node) throws E2dException {
    if (node.peer().isEmpty()) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "nodes.restart",
          node.name(),
          node.name() + " has been unreachable since this node started; nothing was done");
    }
    Reply reply = await(questions.ask(node.peer().get(), TOPIC, "", TIMEOUT), node);
    if (reply.outcome() == Outcome.ANSWERED) {
      return reply.text().lines().toList();
    }
    boolean unresponsive = reply.outcome() == Outcome.SILENT;
    throw new E2dException(
        unresponsive ? ErrorCode.UNREACHABLE : ErrorCode.PRECONDITION_FAILED,
        "nodes.restart",
        node.name(),
        node.name()
            + " "
            + reply.text()
            + (unresponsive ? "; e2d health " + node.name() + " shows its state" : ""));
  }

  private static Reply await(Future<Reply> reply, KnownNodes.Node node) throws E2dException {
    try {
      return reply.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a question always ends with a reply", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(
          ErrorCode.CANCELLED,
          "nodes.restart",
          node.name(),
          "interrupted; " + node.name() + " still restarts its etcd",
          e);
    }
  }
}
