package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.snapshot.internal.pipeline.Stored;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A backup in the catalog of a store. An entry can also stand for another tool's backup at the
 * published name, the fixed name where e2d keeps a copy of the newest backup.
 *
 * @param id the backup's permanent name
 * @param object the name of the backup's object in the store
 * @param time when the backup was completed
 * @param report the sizes, hashes and format of the backup, as far as known
 * @param proof the number and hash of the member's etcd keys at the backup's revision, if known
 * @param verified when the backup was last read back and found intact
 * @param problem the damage that the last read found, in one line; or empty
 * @param testRestored the last restore test
 * @param damagedAfter if a command has found damage in the backup's incremental backups (changes),
 *     the end of their intact part
 */
public record Entry(
    String id,
    String object,
    Instant time,
    Origin origin,
    Report report,
    Optional<EtcdContent.Proof> proof,
    Optional<Instant> verified,
    String problem,
    Optional<RestoreTest> testRestored,
    Agreement agreement,
    Optional<LastGood> damagedAfter) {

  /** The last recorded revision before a damaged or missing incremental backup, and its time. */
  public record LastGood(long revision, Instant time) {}

  /**
   * The result of a data comparison, made after the backup, between the backed-up member and the
   * other members.
   *
   * @param member the ID of the backed-up member; 0 if unknown
   * @param agreed the IDs of the majority that had the same data; empty if the members were not
   *     compared
   * @param suspect the name of a member whose data differed later, and from which the backup's
   *     incremental backups may have been recorded; or empty
   */
  public record Agreement(long member, Set<Long> agreed, String suspect) {
    public static final Agreement NONE = new Agreement(0, Set.of(), "");
  }

  /**
   * The result of a restore test.
   *
   * @param revision the revision of the restored etcd
   * @param keys the number of keys
   * @param hash etcd's own hash of the keys
   * @param compared whether the key count and hash were compared with the backed-up member's; if
   *     false, only the revision was compared
   * @param failure why the test failed, in one line; or empty
   */
  public record RestoreTest(
      Instant time,
      long revision,
      long keys,
      long hash,
      boolean compared,
      long millis,
      String failure) {
    public static RestoreTest failed(Instant time, String why) {
      return new RestoreTest(time, 0, 0, 0, false, 0, why);
    }

    public boolean passed() {
      return failure.isEmpty();
    }
  }

  /**
   * The reason why an intact object cannot be used here. It follows the object's URL in messages.
   */
  public static final String NEWER_VERSION =
      "was written by a newer version of e2d: upgrade this node";

  public static final Comparator<Entry> BY_REVISION =
      Comparator.comparingLong((Entry e) -> e.origin().revision()).thenComparing(Entry::time);

  static final Comparator<Entry> LATEST_FIRST =
      Comparator.comparing(Entry::time).thenComparing(Entry::id).reversed();

  public static Entry of(String id, String object, Instant time, Origin origin, Report report) {
    return new Entry(
        id,
        object,
        time,
        origin,
        report,
        Optional.empty(),
        Optional.empty(),
        "",
        Optional.empty(),
        Agreement.NONE,
        Optional.empty());
  }

  /**
   * Returns an entry for a backup whose sidecar (its JSON description) cannot be read, so that only
   * its name is known.
   *
   * @param like the neighbouring backup, whose cluster and timeline this backup most likely shares
   */
  static Entry undescribed(String id, StoredObject object, Optional<Entry> like) {
    Origin from = like.map(Entry::origin).orElse(Origin.UNKNOWN);
    Origin origin =
        new Origin(
            from.clusterId(),
            BackupObjectNames.revision(id),
            0,
            0,
            "",
            "",
            from.timeline(),
            0,
            DivergedSource.UNKNOWN);
    Optional<SealFormat> seal = BackupObjectNames.seal(object.name());
    Report named = Report.unread(object.size(), BackupObjectNames.compression(object.name()), seal);
    return of(id, object.name(), BackupObjectNames.time(id), origin, named);
  }

  /**
   * Returns an entry for another tool's backup at the published name.
   *
   * @param id {@link BackupObjectNames#FOREIGN_ID} or {@link BackupObjectNames#foreignId}
   */
  public static Entry foreign(String id, StoredObject object) {
    Report unread = Report.unread(object.size(), Compression.NONE, Optional.empty());
    return of(id, object.name(), object.modified(), Origin.UNKNOWN, unread);
  }

  /** Whether a tool other than e2d made this backup, in which case it is not in the catalog. */
  public boolean isForeign() {
    return BackupObjectNames.isForeign(id);
  }

  /**
   * Returns this entry with the given report if another tool made the backup, or else unchanged.
   */
  public Entry read(Report found) {
    return isForeign() ? withContent(object, origin, found, proof) : this;
  }

  public Stored stored() {
    return report.stored();
  }

  public Optional<SealFormat> seal() {
    return report.seal();
  }

  /**
   * Whether the backup is encrypted with a different key than new backups are.
   *
   * @param keyId the ID of the key for new backups; empty if they are not encrypted
   */
  public boolean hasOtherKey(Optional<String> keyId) {
    return keyId.isPresent() && report.keyId().filter(id -> !id.equals(keyId.get())).isPresent();
  }

  /**
   * Returns why this version of e2d cannot read the backup although it is not damaged. The text
   * follows the URL in messages.
   */
  public Optional<String> newerVersion() {
    return report.isOfNewerVersion() ? Optional.of(NEWER_VERSION) : Optional.empty();
  }

  /** Returns how long the backup took, measured from the start time in its ID. */
  public Duration duration() {
    Duration taken = Duration.between(BackupObjectNames.time(id), time);
    return taken.isNegative() ? Duration.ZERO : taken;
  }

  /**
   * Returns when the cluster had the backup's content. The time comes from the ID alone, so that
   * every node can determine it. Empty for another tool's backup.
   */
  public Optional<Instant> asOf() {
    return isForeign() || BackupObjectNames.revision(id) == 0
        ? Optional.empty()
        : Optional.of(BackupObjectNames.time(id));
  }

  /** Whether the backup's sidecar (its JSON description) could be read. */
  public boolean isDescribed() {
    return !stored().sha256().isEmpty();
  }

  /** Adds the cluster ID and SHA-256 that the first incremental backup records for this backup. */
  public Entry describedBy(long clusterId, String sha256) {
    Origin known =
        new Origin(
            clusterId,
            origin.revision(),
            0,
            0,
            "",
            "",
            origin.timeline(),
            0,
            DivergedSource.UNKNOWN);
    Stored hashed = new Stored(stored().bytes(), sha256);
    Report all =
        new Report(report.database(), hashed, report.compression(), seal(), 0, report.keyId());
    return withContent(object, known, all, proof);
  }

  public Entry on(Timeline timeline) {
    return withContent(object, origin.on(timeline), report, proof);
  }

  public Entry at(String otherObject) {
    return withContent(otherObject, origin, report, proof);
  }

  public Entry withProof(Optional<EtcdContent.Proof> member) {
    return withContent(object, origin, report, member);
  }

  public Entry with(Agreement found) {
    return new Entry(
        id,
        object,
        time,
        origin,
        report,
        proof,
        verified,
        problem,
        testRestored,
        found,
        damagedAfter);
  }

  public Entry withDamageAfter(Optional<LastGood> end) {
    return new Entry(
        id, object, time, origin, report, proof, verified, problem, testRestored, agreement, end);
  }

  /**
   * Whether the backup was taken from a member whose data differed from the majority's. Reading the
   * backup cannot prove that its data is correct.
   */
  public boolean isContradicted() {
    return problem.startsWith(BackupProblems.WRONG_DATA);
  }

  /**
   * Marks the backup as taken from a member whose data differed from the majority's. This is stored
   * as the backup's problem, so that every reader of the store avoids the backup.
   */
  public Entry contradicted(String member) {
    return failed(
        BackupProblems.WRONG_DATA
            + "it was taken from member "
            + member
            + ", whose data differed from that of the other members");
  }

  /** Whether this backup's incremental backups may be wrong. The backup itself is not affected. */
  public boolean hasSuspectChanges() {
    return !agreement.suspect().isEmpty();
  }

  public Entry suspecting(String member) {
    return with(new Agreement(agreement.member(), agreement.agreed(), member));
  }

  public Entry verifiedAt(Instant when) {
    return isContradicted() ? this : withChecks(Optional.of(when), "", testRestored);
  }

  /** Marks the backup as damaged, and clears its verification time. */
  public Entry failed(String why) {
    return isContradicted() ? this : withChecks(Optional.empty(), why, testRestored);
  }

  /** Adds a restore test. A passed test also verifies the backup. */
  public Entry testRestoredAs(RestoreTest trial) {
    Entry tested = withChecks(verified, problem, Optional.of(trial));
    return trial.passed() ? tested.verifiedAt(trial.time()) : tested;
  }

  private Entry withContent(
      String name, Origin from, Report content, Optional<EtcdContent.Proof> keys) {
    return new Entry(
        id,
        name,
        time,
        from,
        content,
        keys,
        verified,
        problem,
        testRestored,
        agreement,
        damagedAfter);
  }

  private Entry withChecks(Optional<Instant> intact, String why, Optional<RestoreTest> test) {
    return new Entry(
        id, object, time, origin, report, proof, intact, why, test, agreement, damagedAfter);
  }

  public OptionalLong databaseBytes() {
    long bytes = report.database().bytes();
    return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
  }

  public boolean sameCluster(Entry other) {
    return origin.clusterId() != 0 && origin.clusterId() == other.origin.clusterId();
  }

  /**
   * Whether one of the two backups continues the history of the other. The timeline numbers alone
   * do not show this: a recovery that bumps the revision starts a new timeline, but builds before
   * 1.0.0 could keep the old number.
   */
  public boolean sameTimeline(Entry other) {
    return sameTimelineNumber(other)
        && !origin.hasJumpedSince(other.origin)
        && !other.origin.hasJumpedSince(origin);
  }

  public boolean sameTimelineNumber(Entry other) {
    return sameCluster(other)
        && origin.timeline().number() == other.origin.timeline().number()
        && origin.timeline().diverged() == other.origin.timeline().diverged();
  }
}
