package sh.crit.e2d.snapshot.internal.owner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.spi.storage.ObjectLink;

/**
 * Maintains the {@link OwnerBookmark} file, a local copy of the backup store's owner record, while
 * this node's cluster owns the store. A failure only slows down the next start. Not thread-safe.
 */
final class BookmarkFile {
  private static final Logger LOG = LoggerFactory.getLogger(BookmarkFile.class);

  /**
   * How often the signed URL of the owner record is renewed. The URL expires with the credentials
   * that signed it.
   */
  private static final Duration RENEWAL = Duration.ofMinutes(5);

  private final Path file;
  private final Timing timing;
  private Optional<ObjectLink> link = Optional.empty();
  private Optional<Duration> linked = Optional.empty();
  private Optional<OwnerBookmark> saved = Optional.empty();

  /** Deletes any existing bookmark file, because it may refer to another store. */
  BookmarkFile(Path file, Timing timing) {
    this.file = file;
    this.timing = timing;
    delete();
  }

  /** Updates the bookmark with the result of an ownership check. */
  void update(Catalog catalog, Participant me, Verdict verdict, Optional<OwnerObject.Stored> read) {
    if (verdict != Verdict.OWNER) {
      delete();
      return;
    }
    try {
      if (read.isPresent() && OwnerBookmark.fits(read.get().record(), me)) {
        save(catalog, me, read.get());
      }
    } catch (E2dException | IOException e) {
      LOG.debug("{} cannot be saved", file, e);
    } catch (RuntimeException e) {
      // Log only the exception's class, because a storage plugin's message may contain the signed
      // URL.
      LOG.debug("{} cannot be saved: {}", file, e.getClass().getName());
    }
  }

  private void save(Catalog catalog, Participant me, OwnerObject.Stored read)
      throws E2dException, IOException {
    Duration now = timing.elapsed();
    if (linked.filter(at -> now.minus(at).compareTo(RENEWAL) < 0).isEmpty()) {
      link = catalog.store().link(OwnerObject.name(catalog));
      linked = Optional.of(now);
    }
    boolean shared = OwnerBookmark.isShared(read.record(), me);
    Optional<OwnerBookmark> next =
        link.map(to -> new OwnerBookmark(me.instance().cluster(), to, read.content(), shared));
    if (next.isPresent() && !next.equals(saved) && Files.isDirectory(file.getParent())) {
      DurableFile.replace(file, next.get().text());
      saved = next;
    }
  }

  private void delete() {
    saved = Optional.empty();
    try {
      if (Files.exists(file)) {
        Files.delete(file);
        DurableFile.sync(file.getParent());
      }
    } catch (IOException e) {
      LOG.debug("{} cannot be deleted", file, e);
    }
  }
}
