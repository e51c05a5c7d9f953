package sh.crit.e2d.testkit.sim;

import static java.util.stream.Collectors.toUnmodifiableList;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;

/** One appliance's gossip. Messages are delayed, lost, duplicated and reordered. */
final class SimGossip implements Gossip {
  private static final long INTERVAL = 1_000_000_000L;

  /** Finds the appliance that currently listens at an address. */
  interface Addresses {
    /** Returns null when nobody listens there. */
    SimGossip at(HostPort address);
  }

  private record Seen(long number, PeerSighting sighting) {}

  private final World world;
  private final SimNetwork network;
  private final SimScheduler scheduler;
  private final int node;
  private final Addresses addresses;
  private final BooleanSupplier alive;
  private final LongSupplier frozenUntil;
  private final Map<String, Seen> reachable = new TreeMap<>();

  /** The cached view of all nodes; null when it must be rebuilt. */
  private List<PeerSighting> sightings;

  private final Set<HostPort> known = new LinkedHashSet<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private NodeInfo self;
  private long number;
  private long deafUntil;

  SimGossip(
      World world,
      SimNetwork network,
      SimScheduler scheduler,
      int node,
      Addresses addresses,
      BooleanSupplier alive,
      LongSupplier frozenUntil) {
    this.world = world;
    this.network = network;
    this.scheduler = scheduler;
    this.node = node;
    this.addresses = addresses;
    this.alive = alive;
    this.frozenUntil = frozenUntil;
    world.after(world.between(0, INTERVAL), this::again);
  }

  /** Takes this long until it listens. */
  void joinLate(long nanos) {
    deafUntil = world.now() + nanos;
  }

  private boolean isDeaf() {
    return world.now() < deafUntil;
  }

  private void again() {
    if (alive.getAsBoolean()) {
      if (frozenFor() <= 0) {
        send();
      }
      boolean running = self != null && self.status() == NodeStatus.RUNNING;
      world.after(running ? 2 * INTERVAL : INTERVAL, this::again);
    }
  }

  @Override
  public void publish(NodeInfo info) {
    boolean news = !info.equals(self);
    self = info;
    if (news) {
      send();
    }
  }

  private void send() {
    if (self == null || isDeaf()) {
      return;
    }
    number++;
    NodeInfo word = self;
    long wordNumber = number;
    for (HostPort address : known) {
      SimGossip to = addresses.at(address);
      if (to != null && to != this) {
        Runnable delivery = () -> to.hear(wordNumber, word);
        network.tell(node, to.node, delivery);
      }
    }
  }

  /** Outdated and duplicate messages are dropped, as the contract requires. */
  private void hear(long wordNumber, NodeInfo word) {
    if (!alive.getAsBoolean() || isDeaf()) {
      return;
    }
    if (frozenFor() > 0) {
      world.after(frozenFor(), () -> hear(wordNumber, word));
      return;
    }
    known.add(word.gossip());
    String key = word.name() + "/" + word.instance();
    Seen before = reachable.get(key);
    if (before != null && before.number >= wordNumber) {
      return;
    }
    reachable.put(key, new Seen(wordNumber, new PeerSighting(word, scheduler.nanos())));
    sightings = null;
    if (before == null || !before.sighting.info().equals(word)) {
      List.copyOf(listeners).forEach(Runnable::run);
    }
  }

  private long frozenFor() {
    return frozenUntil.getAsLong() - world.now();
  }

  @Override
  public void seeds(List<HostPort> seeds) {
    known.addAll(seeds);
  }

  @Override
  public List<PeerSighting> sightings() {
    if (sightings == null) {
      sightings = reachable.values().stream().map(Seen::sighting).collect(toUnmodifiableList());
    }
    return sightings;
  }

  @Override
  public State state() {
    return new State(!isDeaf(), true, "");
  }

  @Override
  public Subscription onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public Optional<NodeInfo> published() {
    return Optional.empty();
  }

  @Override
  public List<HostPort> currentSeeds() {
    return List.of();
  }

  @Override
  public boolean isOnLoopback() {
    return false;
  }
}
