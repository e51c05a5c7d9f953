package sh.crit.e2d.core.internal.engine.observe;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Collects the client URLs at which the cluster may answer. */
public final class Endpoints {
  private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(6);

  /**
   * The maximum number of URLs that are taken from old gossip. All endpoints share one deadline, so
   * the URLs of replaced machines must not pile up.
   */
  private static final int LAST_SEEN = 5;

  private Endpoints() {}

  /** The client URLs known from this observation. */
  public static List<String> of(Observation seen) {
    List<Member> members = seen.cluster().value().map(ClusterReading::members).orElse(List.of());
    return of(
        seen.etcd().running(),
        seen.self().clientUrl(),
        members,
        seen.etcd().data().value(),
        seen.peers().sightings());
  }

  /**
   * Adds this node's client URL to its own entry in the member list. After the machine's address
   * has changed, the cluster lists the previous, unreachable address until etcd restarts.
   */
  public static ClusterReading withOwn(
      ClusterReading read, boolean running, Optional<DataDescriptor> data, String ownUrl) {
    Optional<Member> own =
        data.filter(d -> running && d.isOf(read.clusterId()))
            .flatMap(d -> read.member(d.memberId()))
            .filter(member -> member.started() && !member.isServedAt(ownUrl));
    return own.isEmpty()
        ? read
        : new ClusterReading(
            read.clusterId(),
            read.members().stream()
                .map(member -> member.equals(own.get()) ? servedAt(member, ownUrl) : member)
                .toList(),
            read.leaderId(),
            read.term(),
            read.revision(),
            read.endpoint());
  }

  private static Member servedAt(Member member, String url) {
    return new Member(
        member.id(),
        member.name(),
        member.peerUrls(),
        Stream.concat(Stream.of(url), member.clientUrls().stream()).toList(),
        member.learner());
  }

  /**
   * Returns the client URLs to try: the local etcd first, then peers that announce a running etcd,
   * then the last known members.
   */
  public static List<String> of(
      boolean running,
      String ownUrl,
      List<Member> members,
      Optional<DataDescriptor> data,
      List<PeerSighting> sightings) {
    Set<String> found = new LinkedHashSet<>();
    if (running) {
      found.add(ownUrl);
    }
    long lately =
        sightings.stream().mapToLong(PeerSighting::lastSeenNanos).max().orElse(0) - LATELY_NANOS;
    sightings.stream()
        .filter(s -> s.lastSeenNanos() >= lately)
        .map(PeerSighting::info)
        .filter(NodeInfo::etcdRunning)
        .map(NodeInfo::clientUrl)
        .sorted()
        .forEach(found::add);
    members.forEach(m -> found.addAll(m.clientUrls()));
    data.ifPresent(d -> d.members().forEach(m -> found.addAll(m.clientUrls())));
    sightings.stream()
        .filter(s -> members.isEmpty() && s.info().etcdRunning())
        .sorted(Comparator.comparingLong(PeerSighting::lastSeenNanos).reversed())
        .map(s -> s.info().clientUrl())
        .distinct()
        .limit(LAST_SEEN)
        .forEach(found::add);
    if (!running) {
      found.remove(ownUrl);
    }
    return List.copyOf(found);
  }

  /** Returns the endpoint at which the cluster was read, then the URLs of all its members. */
  public static List<String> of(ClusterReading basis) {
    return Stream.concat(
            Stream.of(basis.endpoint()),
            basis.members().stream().flatMap(m -> m.clientUrls().stream()))
        .distinct()
        .toList();
  }
}
