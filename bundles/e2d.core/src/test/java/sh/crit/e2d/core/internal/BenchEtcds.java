package sh.crit.e2d.core.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.stubs.EtcdClusterStub;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;

/** Answers for all etcds, as the test sets. */
public class BenchEtcds implements EtcdClusterStub {
  /** The reading with a quorum; if empty, reading fails. */
  public Optional<ClusterReading> reading = Optional.empty();

  /** The first endpoint of each read. */
  public final List<String> askedFirst = new ArrayList<>();

  /** The IDs of the members that answer. */
  public Set<Long> answering = Set.of();

  /** The IDs of the members that answer with TLS too. */
  public Set<Long> secured = Set.of();

  /** The cluster after it has refused one removal; if empty, it refuses none. */
  public Optional<ClusterReading> meanwhile = Optional.empty();

  /** The alarms and errors that each member reports, in etcd's words. */
  public List<String> problems = List.of();

  /** The cluster that the members name in their status. */
  public long clusterId = 0xc1;

  /** The version of all members. */
  public String version = "3.5.33";

  /** The downgrades that were enabled, and the empty ones that ended them, in order. */
  public final List<String> downgrades = new ArrayList<>();

  /** Whether the members convert their data for a downgrade. */
  public boolean converts = true;

  /** The IDs of the members that answer their status, but no reads. */
  public Set<Long> blocked = Set.of();

  /** The IDs of members that have no quorum when they are asked without the others. */
  public Set<Long> lostBy = Set.of();

  /** Size, part in use and quota of databases that differ from the others. */
  public final Map<Long, DatabaseFile> files = new HashMap<>();

  /** The revisions of the members that are not at 40. */
  public final Map<Long, Long> revisions = new HashMap<>();

  /** Whether backups are being read from all members. */
  public boolean backedUp;

  /** The IDs of the members that were defragmented. */
  public final List<Long> defragmented = new ArrayList<>();

  /** Those of them that ran meanwhile. */
  public final List<Long> online = new ArrayList<>();

  /** The leases of clients by their IDs. */
  public final Map<Long, Duration> leases = new HashMap<>();

  /** The IDs of the leases that were renewed, once for each time. */
  public final List<Long> renewed = new ArrayList<>();

  /** How often alarms were lifted. */
  public int accepted;

  /** The IDs of the removed members. */
  public final List<Long> removed = new ArrayList<>();

  /** The IDs of the members that got the leadership. */
  public final List<Long> led = new ArrayList<>();

  /** New peer URLs by member ID. */
  public final Map<Long, String> readdressed = new HashMap<>();

  /** The URLs at which the log was settled, in order. */
  public final List<String> settled = new ArrayList<>();

  /** The leader that the members name in their status. */
  public long leaderId;

  /** Whether the leader does not answer a request to hand over. */
  public boolean keepsLeadership;

  /** The IDs of the members whose keys differ from those of the others. */
  public Set<Long> differing = Set.of();

  /** A voter of the cluster 0xc1. */
  public static Member voter(int node) {
    String url = "http://10.0.0." + node + ":";
    return new Member(node, "n" + node, List.of(url + 2380), List.of(url + 2379), false);
  }

  /** A learner of the same cluster. */
  public static Member learner(int node) {
    Member voter = voter(node);
    return new Member(node, voter.name(), voter.peerUrls(), voter.clientUrls(), true);
  }

  /** A reading of cluster 0xc1, led by its first member. */
  public static ClusterReading cluster(Member... members) {
    return new ClusterReading(
        0xc1, List.of(members), members[0].id(), 3, 40, members[0].clientUrls().get(0));
  }

  @Override
  public ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException {
    endpoints.stream().findFirst().ifPresent(askedFirst::add);
    boolean unresponsive = endpoints.size() == 1 && blocked.contains(id(endpoints.get(0)));
    boolean lost =
        !lostBy.isEmpty()
            && endpoints.size() == lostBy.size()
            && endpoints.stream().allMatch(url -> lostBy.contains(id(url)));
    return reading
        .filter(any -> !unresponsive && !lost)
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.NO_QUORUM, "etcd.read", "", endpoints.get(0) + " has no leader"));
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    long id = id(endpoint);
    if (!answering.contains(id) || (endpoint.startsWith("https:") && !secured.contains(id))) {
      throw new E2dException(ErrorCode.UNREACHABLE, "etcd.status", endpoint, "no answer");
    }
    String target = downgrades.isEmpty() ? "" : downgrades.get(downgrades.size() - 1);
    String storage = converts ? target : "";
    DatabaseFile file = files.getOrDefault(id, new DatabaseFile(1000, 1000, 0));
    return new MemberStatus(
        clusterId,
        id,
        leaderId,
        4,
        95,
        revisions.getOrDefault(id, 40L),
        file.size(),
        false,
        version,
        problems,
        storage,
        target,
        file.inUse(),
        file.quota(),
        95);
  }

  private static long id(String endpoint) {
    return Long.parseLong(endpoint.replaceAll("^https?://10\\.0\\.0\\.([0-9]):2379$", "$1"));
  }

  @Override
  public List<Member> known(String endpoint, Duration deadline) {
    return reading.map(ClusterReading::members).orElse(List.of());
  }

  @Override
  public Member addLearner(List<String> endpoints, String peerUrl, Duration deadline) {
    throw new UnsupportedOperationException("no order adds a member");
  }

  @Override
  public void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline) {
    readdressed.put(memberId, peerUrl);
    reading =
        reading.map(r ->
            cluster(
                r.members().stream()
                    .map(m -> m.id() == memberId ? at(m, peerUrl) : m)
                    .toArray(Member[]::new)));
  }

  private static Member at(Member member, String peerUrl) {
    return new Member(
        member.id(), member.name(), List.of(peerUrl), member.clientUrls(), member.learner());
  }

  @Override
  public void promote(List<String> endpoints, long memberId, Duration deadline) {
    throw new UnsupportedOperationException("no order promotes a member");
  }

  @Override
  public void moveLeader(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    if (keepsLeadership) {
      throw new E2dException(ErrorCode.UNREACHABLE, "etcd.move-leader", "", "no answer");
    }
    led.add(memberId);
  }

  @Override
  public KeysHash keysHash(String endpoint, Duration deadline) {
    return new KeysHash(40, 0, differing.contains(id(endpoint)) ? 1 : 2);
  }

  @Override
  public void disarmCorruption(List<String> endpoints, Duration deadline) {
    problems = List.of();
  }

  @Override
  public void downgrade(List<String> endpoints, String to, Duration deadline) {
    downgrades.add(to);
  }

  @Override
  public void defragment(String endpoint, Duration deadline) throws E2dException {
    long member = status(endpoint, deadline).memberId();
    online.add(member);
    shrink(member);
  }

  void shrink(long member) {
    defragmented.add(member);
    files.computeIfPresent(
        member, (id, file) -> new DatabaseFile(file.inUse(), file.inUse(), file.quota()));
  }

  @Override
  public boolean isSendingSnapshot(String endpoint) {
    return backedUp;
  }

  @Override
  public Map<Long, Duration> leases(String endpoint, Duration longest, Duration deadline) {
    return Map.copyOf(leases);
  }

  @Override
  public boolean renewLease(String endpoint, long lease, Duration deadline) {
    renewed.add(lease);
    return true;
  }

  @Override
  public void acceptWrites(List<String> endpoints, Duration deadline) {
    accepted++;
    problems = List.of();
  }

  @Override
  public void settle(String endpoint, Duration deadline) throws E2dException {
    settled.add(endpoint);
    var _ = status(endpoint, deadline);
  }

  @Override
  public void remove(List<String> endpoints, long memberId, Duration deadline) throws E2dException {
    if (meanwhile.isPresent()) {
      reading = meanwhile;
      meanwhile = Optional.empty();
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, "bench.remove", "", "re-configuration failed");
    }
    removed.add(memberId);
  }
}
