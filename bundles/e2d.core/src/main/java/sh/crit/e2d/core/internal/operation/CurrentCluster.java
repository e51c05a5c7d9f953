package sh.crit.e2d.core.internal.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.observe.CompetingNodes;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * The current state of the cluster, as an operator's command needs it: a fresh quorum read, and
 * checks of whether each voter answers.
 */
public final class CurrentCluster {
  private static final Duration READ = Duration.ofSeconds(5);

  private final EtcdCluster client;
  private final ClusterReading reading;
  private final String node;
  private final Predicate<Member> unhealthy;

  private CurrentCluster(
      EtcdCluster client, ClusterReading reading, String node, Predicate<Member> unhealthy) {
    this.unhealthy = unhealthy;
    this.client = client;
    this.reading = reading;
    this.node = node;
  }

  /**
   * Reads the cluster.
   *
   * @throws E2dException NO_QUORUM or UNREACHABLE, because commands that affect the cluster require
   *     a quorum
   */
  public static CurrentCluster read(EtcdCluster client, Engine engine) throws E2dException {
    List<String> endpoints = engine.snapshot().map(s -> Endpoints.of(s.seen())).orElse(List.of());
    if (endpoints.isEmpty()) {
      throw new E2dException(
          ErrorCode.NO_QUORUM,
          "order",
          "",
          "refused: this node's etcd does not run, and no other member"
              + " is known; nothing was changed. e2d status shows why, and e2d"
              + " resume starts the etcd of a paused node");
    }
    try {
      return new CurrentCluster(
          client,
          withOwn(client.read(endpoints, READ), engine),
          engine.snapshot().map(s -> s.seen().self().name()).orElse(""),
          engine::isUnhealthy);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.NO_QUORUM && e.code() != ErrorCode.UNREACHABLE) {
        throw e;
      }
      throw withoutQuorum(e, engine.snapshot().map(s -> unresponsive(s, engine)).orElse(""));
    }
  }

  private static ClusterReading withOwn(ClusterReading read, Engine engine) {
    return engine
        .snapshot()
        .map(EngineState::seen)
        .map(seen ->
            Endpoints.withOwn(
                read,
                seen.etcd().running(),
                seen.etcd().data().value(),
                engine.config().clientUrl()))
        .orElse(read);
  }

  private static E2dException withoutQuorum(E2dException cause, String unresponsive) {
    if (Stream.<Throwable>iterate(cause, Objects::nonNull, Throwable::getCause)
        .anyMatch(SSLException.class::isInstance)) {
      // The members may well have a quorum, so a recovery would be the wrong advice.
      return new E2dException(
          cause.code(),
          "order",
          cause.subject(),
          "refused: this node has no TLS connection to etcd ("
              + cause.getMessage()
              + "); nothing was changed. e2d doctor checks the certificates",
          cause);
    }
    return new E2dException(
        cause.code(),
        "order",
        cause.subject(),
        "refused: the cluster has no quorum ("
            + cause.getMessage()
            + ")"
            + (unresponsive.isEmpty() ? "" : "; not reachable: " + unresponsive)
            + "; nothing was changed. Start the missing members, or correct"
            + " the addresses by which nodes find each other; only if the"
            + " majority is permanently lost, use e2d recover",
        cause);
  }

  /** The members whose nodes are absent from gossip. */
  private static String unresponsive(EngineState now, Engine engine) {
    long oldest = now.atNanos() - engine.config().spec().presence().toNanos();
    Set<String> there =
        Stream.concat(
                Stream.of(engine.config().peerUrl()),
                CompetingNodes.seenSince(oldest, now.seen().peers().sightings()).stream()
                    .map(NodeInfo::peerUrl))
            .collect(Collectors.toSet());
    List<Member> known = now.seen().etcd().data().value().map(d -> d.members()).orElse(List.of());
    return labels(known.stream().filter(m -> there.stream().noneMatch(m::isAt)).toList());
  }

  /**
   * Finds this node's member by the member ID in the local data, even if the cluster lists it at
   * another address. If the node has no data of this cluster, its peer URL is matched instead.
   */
  public Optional<Member> own(Observation seen) {
    DataDescriptor data = seen.etcd().data().value().orElseGet(() -> DataDescriptor.unknown(""));
    return data.isOf(reading.clusterId())
        ? reading.member(data.memberId())
        : reading.members().stream().filter(m -> m.isAt(seen.self().peerUrl())).findFirst();
  }

  /**
   * Throws while another member is leaving, because the command would count on that member.
   *
   * @param but the member that the command applies to, which is not checked
   * @throws E2dException PRECONDITION_FAILED when another member is leaving
   */
  public void requireNoneLeaving(List<NodeInfo> present, Member but) throws E2dException {
    for (NodeInfo peer : present) {
      boolean member =
          reading.members().stream()
              .anyMatch(m -> m.id() != but.id() && peer.data().isOf(reading.clusterId(), m.id()));
      if (member && peer.stance().filter(s -> s == Stance.LEFT).isPresent()) {
        throw NodeControl.refused(
            "node "
                + peer.name()
                + " is leaving; wait until it has left, or cancel that with e2d resume on it");
      }
    }
  }

  /**
   * Checks that the membership has not changed since the cluster was read.
   *
   * @throws E2dException PRECONDITION_FAILED if it has changed
   */
  public void confirmMembers() throws E2dException {
    ClusterReading now = client.read(endpoints(), READ);
    if (now.clusterId() != reading.clusterId() || !ids(now).equals(ids(reading))) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "order",
          HexId.format(reading.clusterId()),
          "the members have changed since the plan was made; now they are "
              + labels(now.members())
              + ". Nothing was done; check the plan again");
    }
  }

  private static Set<String> ids(ClusterReading reading) {
    return reading.members().stream()
        .map(m -> HexId.format(m.id()) + (m.learner() ? " learner" : ""))
        .collect(Collectors.toSet());
  }

  public List<String> endpoints() {
    return reading.members().stream().flatMap(m -> m.clientUrls().stream()).toList();
  }

  /** The name of the node that received the command. */
  public String node() {
    return node;
  }

  public ClusterReading reading() {
    return reading;
  }

  /** Finds a member by name, ID or peer URL. */
  public Member named(String subject) throws E2dException {
    return reading.members().stream()
        .filter(m ->
            m.name().equals(subject) || HexId.format(m.id()).equals(subject) || m.isAt(subject))
        .findFirst()
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.NOT_FOUND,
                "order",
                subject,
                "no member '" + subject + "'; the members are " + labels(reading.members())));
  }

  /**
   * Returns the voters that currently answer, except the given member. A voter with a known health
   * problem must also serve a read.
   */
  public List<Member> healthyVotersBut(Member one) {
    return reading.members().stream()
        .filter(m -> !m.learner() && m.id() != one.id() && answers(m))
        .filter(m -> !unhealthy.test(m) || keepsUp(m))
        .sorted(Comparator.comparingLong(Member::id))
        .toList();
  }

  /**
   * Whether the member serves a read. A member whose disk is stalled still reports its status, but
   * is of no use to a quorum.
   */
  private boolean keepsUp(Member member) {
    try {
      return client.read(member.clientUrls(), READ).clusterId() == reading.clusterId();
    } catch (E2dException e) {
      return false;
    }
  }

  public boolean answers(Member member) {
    return statusMatches(member, any -> true);
  }

  /** Whether a member answers with a status that passes a test. */
  boolean statusMatches(Member member, Predicate<MemberStatus> test) {
    try {
      return test.test(status(member));
    } catch (E2dException e) {
      return false;
    }
  }

  /**
   * Returns a member's status and checks its ID, because another member can answer at its URL, for
   * example through a load balancer.
   */
  private MemberStatus status(Member member) throws E2dException {
    for (String url : member.clientUrls()) {
      MemberStatus status = client.status(url, READ);
      if (status.memberId() == member.id()) {
        return status;
      }
    }
    throw new E2dException(
        ErrorCode.UNREACHABLE,
        "etcd.status",
        member.name(),
        labels(List.of(member)) + " does not answer at its client URL");
  }

  /**
   * Returns the etcd version of each member, except for learners that have never started.
   *
   * @throws E2dException when a member does not report its version
   */
  public List<String> versions() throws E2dException {
    List<String> versions = new ArrayList<>();
    for (Member member : reading.members()) {
      if (member.started() || !member.learner()) {
        versions.add(status(member).version());
      }
    }
    return versions;
  }

  /** The members that do not run this minor version, or do not answer. */
  public List<Member> without(String minor) {
    return reading.members().stream()
        .filter(m -> !statusMatches(m, status -> Lineage.line(status.version()).equals(minor)))
        .toList();
  }

  public Optional<Member> leader() {
    return reading.member(reading.leaderId());
  }

  /** Returns the cluster ID and membership as text. If it changes, a command's plan is invalid. */
  public String basis() {
    return HexId.format(reading.clusterId())
        + " "
        + reading.members().stream()
            .sorted(Comparator.comparingLong(Member::id))
            .map(m -> HexId.format(m.id()) + (m.learner() ? "~" : ""))
            .collect(Collectors.joining(","));
  }

  public static String labels(List<Member> members) {
    return members.stream().map(CurrentCluster::label).collect(Collectors.joining(", "));
  }

  public static String label(Member member) {
    return member.name().isEmpty() ? HexId.format(member.id()) : member.name();
  }
}
