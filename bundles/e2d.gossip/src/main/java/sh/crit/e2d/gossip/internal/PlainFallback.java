package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Allows plain gossip on a node with a peer certificate for as long as its cluster may have members
 * with e2d 1.1.0, which secures gossip only with a CA key. Used by one thread.
 *
 * <p>Once all members speak TLS, a marker is written to etcd. Each node saves that, and refuses
 * plain gossip from then on. Until then, a node that has run 1.1.0 allows it. Any other node allows
 * it only while a peer cannot be reached with TLS, and an etcd that is reached with TLS lacks the
 * marker. So the nodes of a new cluster never allow it.
 */
final class PlainFallback {
  private static final Logger LOG = LoggerFactory.getLogger(PlainFallback.class);

  /** The marker's key. A restore removes it, and the nodes then write it again. */
  static final String MARKER = "/_e2d/gossip-secured";

  /**
   * How long an empty node relies on etcd's last answer, so that an election does not cut it off.
   */
  private static final Duration GRACE = Duration.ofSeconds(30);

  private static final Duration WHILE_EMPTY = Duration.ofMillis(250);
  private static final Duration WHILE_SERVING = Duration.ofSeconds(2);
  private static final Duration WHEN_SECURED = Duration.ofMinutes(1);

  /** The saved value of a node that has never run 1.1.0, until it sees the marker. */
  private static final String PENDING = "pending";

  private static final String SECURED = "secured";

  private final GossipNode node;
  private final Etcd etcd;
  private final NodeMemory.Fact saved;
  private final BooleanSupplier hasData;
  private final LongSupplier clock;
  private boolean ended;
  private boolean hadData;
  private long confirmedNanos;

  /** The calls to etcd. Each takes a client URL. */
  interface Etcd {
    /** Whether the cluster has the marker; empty if etcd does not answer. */
    Optional<Boolean> isMarked(String url);

    /** Writes the marker, if etcd accepts it. */
    void mark(String url);

    /** Returns the members; empty if etcd does not answer. */
    Optional<List<Member>> members(String url);
  }

  /**
   * Decides how the node begins.
   *
   * @param hasRun whether any e2d has run on this node before
   */
  PlainFallback(
      GossipNode node,
      Etcd etcd,
      NodeMemory.Fact saved,
      boolean hasRun,
      BooleanSupplier hasData,
      LongSupplier clock) {
    this.node = node;
    this.etcd = etcd;
    this.saved = saved;
    this.hasData = hasData;
    this.clock = clock;
    Optional<String> value = saved.recall();
    this.ended = value.equals(Optional.of(SECURED));
    if (value.isEmpty() && hasRun && hasData.getAsBoolean()) {
      admit();
    } else if (value.isEmpty()) {
      save(saved, PENDING);
    }
  }

  /** Takes one step, and returns the pause until the next. */
  Duration review() {
    // A member must not lose its peers while a restore has moved its data aside.
    hadData |= hasData.getAsBoolean();
    Optional<NodeInfo> self = node.published();
    if (self.isEmpty()) {
      return WHILE_EMPTY;
    }
    if (self.get().etcdRunning()) {
      Optional<Boolean> marked = etcd.isMarked(self.get().clientUrl());
      if (marked.isPresent()) {
        return serving(self.get(), marked.get());
      }
    }
    if (!ended && (isSecured() ? node.hasPlainPeer() : !hadData)) {
      followOthers(self.get());
    }
    return ended || hadData ? WHILE_SERVING : WHILE_EMPTY;
  }

  private Duration serving(NodeInfo self, boolean marked) {
    if (!ended && !marked && !allSpeakTls(self)) {
      if (isSecured() && node.hasPlainPeer()) {
        admit();
      }
      return WHILE_SERVING;
    }
    if (!marked) {
      etcd.mark(self.clientUrl());
    }
    ended = true;
    refuse("all members have TLS");
    save(saved);
    return marked ? WHEN_SECURED : WHILE_SERVING.multipliedBy(5);
  }

  /** Saves that the node's gossip is secured, so that no later start allows plain gossip. */
  static void save(NodeMemory.Fact saved) {
    save(saved, SECURED);
  }

  private static void save(NodeMemory.Fact saved, String value) {
    try {
      saved.keep(value);
    } catch (IOException e) {
      LOG.warn("cannot save that gossip is secured: {}", FileErrors.reason(e));
    }
  }

  private boolean allSpeakTls(NodeInfo self) {
    Optional<List<Member>> members = etcd.members(self.clientUrl());
    List<NodeInfo> others = new ArrayList<>();
    for (Member member : members.orElse(List.of())) {
      Optional<NodeInfo> found =
          Stream.concat(Stream.of(self), peers())
              .filter(each -> member.isAt(each.peerUrl()))
              .findFirst();
      if (found.isEmpty()) {
        return false;
      }
      found.filter(each -> !each.equals(self)).ifPresent(others::add);
    }
    return members.isPresent() && node.speaksTlsWith(others);
  }

  private void followOthers(NodeInfo self) {
    List<Boolean> marks =
        Stream.concat(peers().map(NodeInfo::clientUrl), clientUrls(self, node.currentSeeds()))
            .distinct()
            .flatMap(url -> etcd.isMarked(url).stream())
            .toList();
    if (marks.contains(true)) {
      refuse("all members have TLS");
    } else if (!marks.isEmpty()) {
      admit();
    } else if (clock.getAsLong() - confirmedNanos > GRACE.toNanos()) {
      refuse("no etcd answers");
    }
  }

  /**
   * Returns where the etcds of the seeds may be. Their client port is that of this node, or it is
   * as far from their gossip port, as when several nodes share a machine.
   */
  static Stream<String> clientUrls(NodeInfo self, List<HostPort> seeds) {
    URI own = URI.create(self.clientUrl());
    int ownPort = HostPort.parse(own.getAuthority(), 2379).port();
    return seeds.stream()
        .filter(seed -> !seed.equals(self.gossip()))
        .flatMap(seed ->
            IntStream.of(ownPort, ownPort + seed.port() - self.gossip().port())
                .filter(port -> port > 0 && port <= 0xffff)
                .mapToObj(port -> own.getScheme() + "://" + new HostPort(seed.host(), port)));
  }

  private Stream<NodeInfo> peers() {
    return node.sightings().stream().map(PeerSighting::info);
  }

  private boolean isSecured() {
    return node.state().secured();
  }

  private void admit() {
    confirmedNanos = clock.getAsLong();
    if (isSecured()) {
      LOG.warn(
          "gossip also accepts connections without TLS, until all members run e2d 2.0.0 or later");
      node.admitPlain();
    }
  }

  private void refuse(String why) {
    if (!isSecured()) {
      node.refusePlain();
      LOG.info("gossip accepts only connections with TLS, because {}", why);
    }
  }
}
