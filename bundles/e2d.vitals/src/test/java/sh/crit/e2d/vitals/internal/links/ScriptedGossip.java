package sh.crit.e2d.vitals.internal.links;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.vitals.internal.stubs.GossipStub;
import sh.crit.e2d.vitals.internal.stubs.QuestionsStub;

/** Gossip that hears what a test tells it, and asks the responders of another instance. */
final class ScriptedGossip implements GossipStub, QuestionsStub {
  final Map<String, Responder> responders = new ConcurrentHashMap<>();
  volatile ScriptedGossip other = this;
  private volatile List<PeerSighting> sightings = List.of();
  private volatile List<HostPort> seeds = List.of();
  private volatile NodeInfo self;

  static HostPort closedPort() {
    return new HostPort("127.0.0.1", FreePorts.next());
  }

  /** A node whose client and gossip port are the same. */
  static NodeInfo node(
      String name, HostPort peer, HostPort rest, NodeStatus status, Member... members) {
    DataDescriptor data =
        new DataDescriptor(
            DataDescriptor.State.INTACT, 1, 1, name, 1, 1, 1, 1, List.of(members), "");
    return new NodeInfo(
        name,
        name,
        "https://" + peer,
        "https://" + rest,
        rest,
        3,
        "",
        status,
        "",
        status != NodeStatus.WAITING,
        data,
        BootstrapRecord.NONE,
        Optional.empty(),
        List.of(),
        Optional.of(Stance.ACTIVE),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  void hear(NodeInfo info, Duration ago) {
    sightings = List.of(new PeerSighting(info, System.nanoTime() - ago.toNanos()));
  }

  @Override
  public void publish(NodeInfo info) {
    self = info;
  }

  @Override
  public Optional<NodeInfo> published() {
    return Optional.ofNullable(self);
  }

  @Override
  public void seeds(List<HostPort> addresses) {
    seeds = addresses;
  }

  @Override
  public List<HostPort> currentSeeds() {
    return seeds;
  }

  @Override
  public List<PeerSighting> sightings() {
    return sightings;
  }

  @Override
  public State state() {
    return new State(true, false, "");
  }

  @Override
  public Subscription onChange(Runnable listener) {
    return () -> {};
  }

  @Override
  public CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout) {
    Responder responder = other.responders.get(topic);
    try {
      return CompletableFuture.completedFuture(
          responder == null
              ? Reply.of(Outcome.UNKNOWN, "does not support this request")
              : Reply.of(Outcome.ANSWERED, responder.answer(text)));
    } catch (E2dException e) {
      return CompletableFuture.completedFuture(Reply.of(Outcome.REFUSED, e.getMessage()));
    }
  }

  @Override
  public Subscription answer(String topic, Asker asker, Responder responder) {
    responders.put(topic, responder);
    return () -> responders.remove(topic);
  }
}
