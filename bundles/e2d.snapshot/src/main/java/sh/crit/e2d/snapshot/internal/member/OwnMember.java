package sh.crit.e2d.snapshot.internal.member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;

/**
 * The etcd member from which backups are taken: the node's own member, or the one that a companion
 * currently reads. Thread-safe.
 */
public class OwnMember {
  private static final Logger LOG = LoggerFactory.getLogger(OwnMember.class);
  static final Duration DEADLINE = Duration.ofSeconds(10);

  /**
   * The size limit for hashing a database. A hash reads the whole database, and the member applies
   * no writes and renews no leases meanwhile.
   */
  private static final long MAX_HASHED_BYTES = 32 << 20;

  /** The deadline for hashing, which is ample for the largest database that is hashed. */
  private static final Duration PROOF_DEADLINE = Duration.ofMinutes(2);

  private static final Duration SILENCE = Duration.ofMinutes(1);

  private final EtcdCluster cluster;
  private final EtcdContent content;
  private final Supplier<String> url;
  private final Supplier<String> node;

  public OwnMember(
      EtcdCluster cluster, EtcdContent content, Supplier<String> url, Supplier<String> node) {
    this.cluster = cluster;
    this.content = content;
    this.url = url;
    this.node = node;
  }

  public EtcdCluster cluster() {
    return cluster;
  }

  public EtcdContent content() {
    return content;
  }

  /** The member's client URL; empty while there is no member. */
  public String url() {
    return url.get();
  }

  /** The name of this node, which is empty while it is unknown. */
  public String node() {
    return node.get();
  }

  /** Whether the member's data may disappear when it stops, before any node has backed it up. */
  public boolean mayVanish() {
    return false;
  }

  /** Whether the member keeps its write-ahead log in the given directory. */
  public boolean hasLogAt(Path directory) {
    return true;
  }

  /** Whether a member's data continues the data in a backup of its cluster. */
  public enum Lineage {
    SAME,
    OTHER,
    /** The member has compacted too much to be compared, or is too large to be hashed. */
    UNKNOWN
  }

  /**
   * A position in the Raft log.
   *
   * @param revision a revision that includes all log entries up to this index, and the beginning of
   *     this term
   */
  public record Position(long term, long index, long revision) {
    /** Whether this position comes after the other one in the Raft log. */
    public boolean isAfter(Position other) {
      return term > other.term || (term == other.term && index > other.index);
    }
  }

  /** Returns the member's client URL, or fails while there is no member. */
  public String endpoint() throws E2dException {
    String now = url.get();
    if (now.isEmpty()) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "etcd.status",
          "",
          "this node cannot read from any member; see e2d status");
    }
    return now;
  }

  public EtcdCluster.MemberStatus status() throws E2dException {
    return cluster.status(endpoint(), DEADLINE);
  }

  /**
   * Whether the given member may have been the leader since a backup began. This can be ruled out
   * only if the term is unchanged and another member is the leader.
   */
  public boolean mayHaveLed(Contradiction member, Entry backup) {
    try {
      EtcdCluster.MemberStatus now = status();
      return now.clusterId() != member.clusterId()
          || now.term() != backup.origin().term()
          || now.leaderId() == 0
          || now.leaderId() == member.memberId();
    } catch (E2dException e) {
      LOG.debug("the leader since backup {} is not known", backup.id(), e);
      return true;
    }
  }

  /** Returns the members of the cluster, as this member knows them. */
  public List<Member> members() throws E2dException {
    return cluster.known(endpoint(), DEADLINE);
  }

  /** Performs a linearizable read, which makes the member apply all committed entries first. */
  public void askQuorum() throws E2dException {
    content.get(List.of(endpoint()), RestoreMarker.KEY, DEADLINE);
  }

  /** Returns the member's current state. A snapshot that begins later includes all of it. */
  public Origin origin() throws E2dException {
    EtcdCluster.MemberStatus status = status();
    return new Origin(
        status.clusterId(),
        status.revision(),
        status.term(),
        status.index(),
        status.version(),
        node.get(),
        Timeline.FIRST,
        0,
        DivergedSource.UNKNOWN);
  }

  /** Returns the version of the member's users and roles; 0 if it is currently unknown. */
  public long authVersion(Path database) {
    long reported = askAuthVersion(url.get(), 0);
    return reported != 0 ? reported : readAuthVersion(database);
  }

  /**
   * Requests the auth version from etcd. Only a companion does this, because it may have no
   * database file, or only the file of a member that is down. Returns 0 if there is no answer, and
   * on a node that runs its own member.
   *
   * @param admitted an auth version under which etcd has accepted this node's requests; 0 for none
   */
  public long askAuthVersion(String source, long admitted) {
    return 0;
  }

  long readAuthVersion(Path database) {
    try {
      return content.authVersion(database);
    } catch (E2dException e) {
      LOG.debug("changes of users and roles cannot be noticed now", e);
      return 0;
    }
  }

  /** Makes the member apply all committed entries; returns false without a quorum. */
  public boolean catchUp() {
    try {
      askQuorum();
      return true;
    } catch (E2dException e) {
      LOG.debug("the member could not catch up; its current state is used", e);
      return false;
    }
  }

  /** Reads the key that marks a restored cluster; empty if the cluster was not restored. */
  public Optional<RestoreMarker> marker() throws E2dException {
    return content
        .get(List.of(endpoint()), RestoreMarker.KEY, DEADLINE)
        .flatMap(RestoreMarker::parse);
  }

  /**
   * Returns the member's current position in the Raft log.
   *
   * @return empty if the position cannot be determined now; incremental backups work without it
   */
  public Optional<Position> position() {
    try {
      EtcdCluster.MemberStatus before = status();
      askQuorum();
      EtcdCluster.MemberStatus after = status();
      return before.term() == after.term()
          ? Optional.of(new Position(before.term(), before.index(), after.revision()))
          : Optional.empty();
    } catch (E2dException e) {
      LOG.debug("the member's position in the log cannot be determined", e);
      return Optional.empty();
    }
  }

  /**
   * Returns the count and hash of the member's keys at a revision, which restore tests check. They
   * are optional for a backup, so the result is empty after a failure, and for a large database.
   */
  public Optional<EtcdContent.Proof> proof(long revision) {
    try {
      return prove(revision);
    } catch (E2dException e) {
      LOG.warn("the backup has no count and hash of the member's keys: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<EtcdContent.Proof> prove(long revision) throws E2dException {
    return status().dbInUse() > MAX_HASHED_BYTES
        ? Optional.empty()
        : Optional.of(content.prove(endpoint(), revision, PROOF_DEADLINE));
  }

  /** Checks whether the member had the same data as a backup at that backup's revision. */
  public Lineage lineage(Entry backup, String etcdVersion) {
    if (backup.proof().isEmpty()) {
      return Lineage.UNKNOWN;
    }
    try {
      return prove(backup.proof().get().revision())
          .map(here -> compare(backup, here, etcdVersion))
          .orElse(Lineage.UNKNOWN);
    } catch (E2dException e) {
      LOG.debug("backup {} is not compared with the member", backup.id(), e);
      // A learner refuses the hash request. Assume that its data matches, because a learner gets
      // all data from the leader, and the leader's node makes the comparison.
      return e.code() == ErrorCode.REFUSED_FOR_NOW ? Lineage.SAME : Lineage.UNKNOWN;
    }
  }

  /**
   * Compares the key counts and, where possible, the hashes. etcd hashes only the revisions that a
   * compaction has left, and etcd versions differ in which ones they leave.
   */
  private static Lineage compare(Entry backup, EtcdContent.Proof here, String etcdVersion) {
    EtcdContent.Proof there = backup.proof().orElseThrow();
    if (there.revision() != here.revision()) {
      return Lineage.UNKNOWN;
    }
    if (here.keys() != there.keys()) {
      return Lineage.OTHER;
    }
    boolean comparable =
        here.compactRevision() == there.compactRevision()
            && (here.compactRevision() <= 0 || backup.origin().etcdVersion().equals(etcdVersion));
    if (!comparable) {
      return Lineage.UNKNOWN;
    }
    return here.hash() == there.hash() ? Lineage.SAME : Lineage.OTHER;
  }

  /**
   * Opens a snapshot that is at least as recent as the given state. A companion may have read that
   * state from a member other than {@code source}.
   */
  public EtcdContent.Snapshot snapshot(String source, Origin state) throws E2dException {
    return content.snapshot(source, SILENCE);
  }
}
