package sh.crit.e2d.snapshot.internal.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Store;

/**
 * Remembers in a durable file which backup stores have had backups. If such a store is empty later,
 * it has lost them or is not mounted, and must not be treated as new. Thread-safe.
 */
public final class UsedStores {
  private static final Logger LOG = LoggerFactory.getLogger(UsedStores.class);

  private final Path file;
  private final String url;
  private boolean remembered;

  /**
   * @param file the file that lists the stores, one URL per line
   */
  UsedStores(Path file, String url) {
    this.file = file;
    this.url = url;
  }

  /**
   * Remembers the store if it has backups, and checks whether an empty store had some before. A
   * file under the name in snapshot.file is not enough to remember the store, because it may not be
   * a backup. The caller calls {@link #remember} once it knows that the file is one.
   *
   * @return a message for the operator if the store has become empty
   */
  public synchronized Optional<String> detectLoss(Listing listing) {
    if (!listing.entries().isEmpty()) {
      remember();
      return Optional.empty();
    }
    try {
      return listing.nothing() && (remembered || read().contains(url)) ? lost() : Optional.empty();
    } catch (E2dException e) {
      // Report a possible loss, because it is unknown whether the store had backups.
      return Optional.of(e.getMessage());
    }
  }

  private Optional<String> lost() {
    return Optional.of(
        url
            + ": was found empty, but had backups: it is not mounted, or has lost them;"
            + " mount it, or restore its files");
  }

  /**
   * Throws if the store is empty although it was used before, according to either this node's file
   * or the store itself.
   */
  public void requireNotLost(Store store, Listing listing) throws E2dException {
    Optional<String> lost = detectLoss(listing);
    if (lost.isEmpty() && listing.nothing() && store.wasUsed()) {
      lost = lost();
    }
    if (lost.isPresent()) {
      throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "snapshot.seen", url, lost.get());
    }
  }

  /** Records that the store has backups. A failure is only logged. */
  public synchronized void remember() {
    if (remembered) {
      return;
    }
    try {
      List<String> urls = new ArrayList<>(read());
      if (!urls.contains(url)) {
        urls.add(url);
        DurableFile.replace(file, String.join("\n", urls) + "\n");
      }
      remembered = true;
    } catch (IOException e) {
      LOG.warn("{} cannot be written: {}", file, Failures.firstLine(e));
    } catch (E2dException e) {
      LOG.warn("{}", e.getMessage());
    }
  }

  private List<String> read() throws E2dException {
    try {
      return Files.readAllLines(file, StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw Failures.ofFile(
          "snapshot.seen",
          file,
          "cannot be read, so it is unknown whether there were backups: " + Failures.firstLine(e),
          e);
    }
  }
}
