package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.SealedText;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.keys.MemberKeys;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.owner.ExportMarks;
import sh.crit.e2d.snapshot.internal.owner.OwnerObject;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.BackupQueue;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * Carries out a rotation of the backup key. Every node collects the keys that the other members
 * announce. Once all have the new key, the leader's node requests a full backup, and then encrypts
 * the store's records again, so that only old backups need the old key.
 *
 * <p>One turn runs at a time. The other methods may be called from any thread.
 */
public final class KeyRotation {
  private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final boolean companion;
  private final KeyRing keys;
  private final KnownStore known;
  private final ChunkStore chunks;
  private final OwnMember member;
  private final BackupScheduler scheduler;
  private final BackupQueue queue;
  private volatile Optional<String> problem = Optional.empty();
  private String requested = ""; // the key for which this node has last requested a backup
  private String completed = ""; // the key that the store's records are known to have
  private Instant attempted = Instant.EPOCH;

  public KeyRotation(
      boolean companion,
      KnownStore known,
      ChunkStore chunks,
      OwnMember member,
      BackupScheduler scheduler,
      BackupQueue queue) {
    this.companion = companion;
    this.keys = chunks.keys();
    this.known = known;
    this.chunks = chunks;
    this.member = member;
    this.scheduler = scheduler;
    this.queue = queue;
  }

  /** Returns this node's answer to the other members. */
  public String announcement() throws E2dException {
    return new MemberKeys.Announcement(keys.ids(SealFormat.SEALED), chunks.encrypted()).json();
  }

  /**
   * Updates the members' keys, and takes the next step of a rotation.
   *
   * @param ask asks the other nodes, and returns their announcements by name
   */
  public void turn(Supplier<Map<String, String>> ask) {
    try {
      if (chunks.encrypted()) {
        if (keys.rotates()) {
          collect(ask.get());
          problem = keys.rotationProblem();
        }
        advance(keys.current(known.url()).id());
      } else if (!keys.canEncrypt() && known.cache().newest().isEmpty()) {
        // This node must not fill an empty store with unencrypted backups if others encrypt.
        collect(ask.get());
      }
    } catch (E2dException e) {
      LOG.debug("the rotation of the backup key is tried again", e);
    }
  }

  private void collect(Map<String, String> answers) {
    Set<String> others = keys.members().names();
    try {
      // A companion has no other nodes, because the members of its etcd do not run e2d.
      others = companion ? Set.of() : otherMembers();
    } catch (E2dException e) {
      LOG.debug("the member does not list the other members", e);
      if (!keys.members().known()) {
        return;
      }
    }
    keys.update(keys.members().after(others, answers));
  }

  private Set<String> otherMembers() throws E2dException {
    long own = member.status().memberId();
    return member.members().stream()
        .filter(each -> each.id() != own && !each.name().isEmpty())
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  private void advance(String key) throws E2dException {
    if (!scheduler.leads()) {
      requested = "";
    } else if (known.cache().newest().filter(e -> e.hasOtherKey(Optional.of(key))).isPresent()) {
      completed = "";
      attempted = Instant.EPOCH;
      if (!key.equals(requested)) {
        LOG.info("new backups are encrypted with the key {}", key);
        requested = key;
        queue.request(BackupCause.FORMAT_CHANGED);
      }
    } else if (!key.equals(completed) && isAttemptDue()) {
      requested = "";
      attempted = known.clock().instant();
      completed = encryptRecords(key) ? key : "";
    }
  }

  private boolean isAttemptDue() {
    return Duration.between(attempted, known.clock().instant()).abs().compareTo(RETRY) >= 0;
  }

  /**
   * Encrypts the store's records with the key, unless its newest backup has another key. Such a
   * store may belong to a cluster that lacks this one.
   *
   * @return whether that is done
   */
  private boolean encryptRecords(String key) throws E2dException {
    try (Catalog catalog = known.open()) {
      if (catalog.listing().best().filter(e -> e.hasOtherKey(Optional.of(key))).isPresent()) {
        return false;
      }
      List<String> records = new ArrayList<>(StandbyStores.notes(catalog.store()));
      records.add(OwnerObject.name(catalog));
      records.add(new ExportMarks(chunks, catalog).name());
      for (String record : records) {
        SealedText.changeKey(chunks, catalog.store(), record, key);
      }
      return true;
    }
  }

  /** Returns the warnings about the key file and the rotation. */
  public List<Notice> notices() {
    return WarningCode.BACKUP_KEY.all(
        Stream.of(keys.fileProblem(), problem).flatMap(Optional::stream).toList());
  }
}
