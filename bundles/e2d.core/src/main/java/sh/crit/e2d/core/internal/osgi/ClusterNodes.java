package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.observe.MemberNames;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;

/** Sends health and restart requests to the other nodes, and answers such requests from them. */
@Component(service = Nodes.class, immediate = true)
public final class ClusterNodes implements Nodes {
  private static final String HEALTH = "health";

  /**
   * The timeout of a health request. It is long because a node without a quorum waits for several
   * of its own timeouts, one after the other.
   */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(20);

  private final NodeService nodeService;
  private final Questions questions;
  private final Supplier<KnownNodes> knownNodes;
  private final RollingRestart restart;
  private final List<Gossip.Subscription> answering;

  /** Starts to answer other nodes. */
  @Activate
  public ClusterNodes(
      @Reference NodeService nodeService,
      @Reference Gossip gossip,
      @Reference Questions questions) {
    this(nodeService, gossip, questions, System::nanoTime);
  }

  /**
   * @param clock the clock that gossip uses for the time a node was last seen, in nanoseconds
   */
  ClusterNodes(NodeService nodeService, Gossip gossip, Questions questions, LongSupplier clock) {
    this.nodeService = nodeService;
    this.questions = questions;
    this.knownNodes = () -> new KnownNodes(nodeService.nodeStatus(), gossip.sightings(), clock);
    this.restart = new RollingRestart(nodeService, questions, knownNodes, this::health);
    this.answering =
        List.of(
            questions.answer(HEALTH, Asker.ANYBODY, question -> ownHealth()),
            questions.answer(MemberNames.TOPIC, Asker.ANYBODY, MemberNames::answer),
            questions.answer(
                RollingRestart.TOPIC, Asker.CLUSTER, question -> String.join("\n", restart.own())));
  }

  @Deactivate
  void deactivate() {
    answering.forEach(Gossip.Subscription::close);
  }

  /** Returns this node's health as JSON for other nodes. Later e2d versions may only add fields. */
  String ownHealth() {
    return Gsons.UNESCAPED.toJson(nodeService.healthChecks());
  }

  /** Runs the health checks of all nodes concurrently. */
  @Override
  public List<NodeHealthView> health() {
    List<CompletableFuture<NodeHealthView>> others =
        knownNodes.get().others().stream().map(this::askHealth).toList();
    List<NodeHealthView> all = new ArrayList<>(List.of(own()));
    others.forEach(other -> all.add(other.join()));
    return all;
  }

  @Override
  public NodeHealthView health(String node) throws E2dException {
    Optional<KnownNodes.Node> other = knownNodes.get().find(node);
    return other.isPresent() ? askHealth(other.get()).join() : own();
  }

  private NodeHealthView own() {
    return NodeHealthView.of(nodeService.localStatus().node(), nodeService.healthChecks());
  }

  private CompletableFuture<NodeHealthView> askHealth(KnownNodes.Node node) {
    if (node.peer().isEmpty()) {
      return CompletableFuture.completedFuture(
          NodeHealthView.unresponsive(node.name(), "has been unreachable since this node started"));
    }
    return questions
        .ask(node.peer().get(), HEALTH, "", HEALTH_TIMEOUT)
        .thenApply(reply -> view(node, reply));
  }

  private static NodeHealthView view(KnownNodes.Node node, Reply reply) {
    if (reply.outcome() == Outcome.ANSWERED) {
      return parse(reply.text())
          .map(health -> NodeHealthView.of(node.name(), health))
          .orElseGet(() -> NodeHealthView.unresponsive(node.name(), "gave an unreadable answer"));
    }
    boolean gone = reply.outcome() == Outcome.SILENT && !node.silent().isZero();
    String since = gone ? "; last seen " + HumanText.duration(node.silent()) + " ago" : "";
    return NodeHealthView.unresponsive(node.name(), reply.text() + since);
  }

  /** Parses a node's health. Empty when the text is something else or incomplete. */
  private static Optional<HealthChecksView> parse(String text) {
    try {
      return Optional.ofNullable(Gsons.UNESCAPED.fromJson(text, HealthChecksView.class))
          .filter(health ->
              health.checks().stream().allMatch(c -> c.name() != null && c.detail() != null));
    } catch (RuntimeException e) {
      // Gson also throws if a record's constructor rejects the values.
      return Optional.empty();
    }
  }

  @Override
  public List<String> restart(String node) throws E2dException {
    return restart.one(node);
  }

  @Override
  public List<String> restartAll(Consumer<String> progress) throws E2dException {
    return restart.all(progress);
  }
}
