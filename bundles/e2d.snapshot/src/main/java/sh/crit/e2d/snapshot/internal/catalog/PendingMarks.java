package sh.crit.e2d.snapshot.internal.catalog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;

/**
 * The members whose data differed from the majority's, and whose backups still have to be marked as
 * contradicted, that is, as having wrong data. The list is kept in a file, because the backup store
 * may stay unreachable until after the member is removed or this node has crashed. Thread-safe.
 *
 * <p>All backups taken from such a member since it last agreed with the majority are marked. If no
 * version of the data has a majority, the backups of a version are marked when the last member with
 * that version leaves. A marked backup does not count as verified, not even for retention, and
 * neither a verification nor a restore test removes the mark. The newest good backup is published
 * again (copied to the store's fixed name). The next leader's node makes a new backup at once; if
 * it does not, the other nodes do after 30 seconds. A known difference in the data does not start a
 * new timeline.
 *
 * <p>Until that new backup exists, losing the whole cluster would lose the writes that only the
 * marked backups and their incremental backups hold. With {@code snapshot.interval: auto}, those
 * can be a day's writes.
 */
public final class PendingMarks {
  private static final Logger LOG = LoggerFactory.getLogger(PendingMarks.class);

  private final Path file;
  private final BiPredicate<Contradiction, Entry> mayHaveLed;
  private final CopyOnWriteArrayList<Contradiction> pending = new CopyOnWriteArrayList<>();

  /**
   * @param mayHaveLed whether a member may have been the leader since a backup began
   */
  public PendingMarks(Path file, BiPredicate<Contradiction, Entry> mayHaveLed) {
    this.file = file;
    this.mayHaveLed = mayHaveLed;
    try {
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        if (line.matches("([0-9a-f]{1,16} ){2}.*")) {
          String[] words = line.split(" ", 3);
          pending.add(new Contradiction(HexId.parse(words[0]), HexId.parse(words[1]), words[2]));
        }
      }
    } catch (IOException e) {
      LOG.warn("backups with wrong data may stay unmarked: {}", FileErrors.fileAndReason(e));
    }
  }

  public List<Contradiction> all() {
    return List.copyOf(pending);
  }

  public void add(Contradiction member) {
    pending.addIfAbsent(member);
    save();
  }

  public void remove(List<Contradiction> marked) {
    pending.removeAll(marked);
    save();
  }

  private synchronized void save() {
    try {
      DurableFile.replace(
          file,
          pending.stream()
              .map(each ->
                  HexId.format(each.clusterId())
                      + " "
                      + HexId.format(each.memberId())
                      + " "
                      + each.name()
                      + "\n")
              .collect(Collectors.joining()));
    } catch (IOException e) {
      LOG.warn(
          "the list of backups to mark cannot be saved to disk: {}", FileErrors.fileAndReason(e));
    }
  }

  /** Returns the listing as it will be once the pending marks are written to the store. */
  public Listing applyTo(Listing listing) {
    Map<String, Entry> marked = new HashMap<>();
    for (Contradiction member : pending) {
      listing
          .sinceLastAgreement(member)
          .forEach(e -> marked.put(e.id(), e.contradicted(member.name())));
      listing
          .fromLastAgreement(member)
          .forEach(e -> marked.putIfAbsent(e.id(), e.suspecting(member.name())));
    }
    List<Entry> entries =
        listing.entries().stream().map(e -> marked.getOrDefault(e.id(), e)).toList();
    return listing.with(entries);
  }

  /** Writes the marks that the store does not have yet. */
  public void write(Catalog catalog) throws E2dException {
    for (Contradiction member : pending) {
      for (Entry entry : catalog.listing().sinceLastAgreement(member)) {
        if (!entry.isContradicted()) {
          Entry marked = catalog.update(entry.id(), found -> found.contradicted(member.name()));
          LOG.warn("backup {} {}", marked.id(), marked.problem());
        }
      }
      markChanges(catalog, member);
    }
  }

  /**
   * Marks the incremental backups that may have been recorded from the member. An incremental
   * backup does not identify its source, but only the leader's node records them, so this checks
   * whether the member may have been the leader.
   */
  private void markChanges(Catalog catalog, Contradiction member) throws E2dException {
    Listing listing = catalog.listing();
    List<Place> chunks =
        catalog.store().list(catalog.names().changes()).stream()
            .flatMap(object -> catalog.names().place(object.name()).stream())
            .toList();
    for (Entry entry : listing.fromLastAgreement(member)) {
      if (!entry.isContradicted()
          && !entry.hasSuspectChanges()
          && chunks.stream().anyMatch(chunk -> follows(listing, chunk, entry))
          && mayHaveLed.test(member, entry)) {
        Entry marked = catalog.update(entry.id(), found -> found.suspecting(member.name()));
        SuspectChanges.after(listing, marked)
            .ifPresent(warning -> LOG.warn("backup {}: {}", marked.id(), warning));
      }
    }
  }

  /**
   * Whether a chunk (an incremental backup) has changes that were made after the full backup. The
   * chunk may belong to another full backup, because the first changes after a backup are stored
   * with the previous backup.
   */
  private static boolean follows(Listing listing, Place chunk, Entry backup) {
    return chunk.from() > backup.origin().revision()
        && listing.entry(chunk.base()).filter(backup::sameTimeline).isPresent();
  }
}
