package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;

/**
 * Keeps a high-water mark of revisions in the backup store: the highest revision that a restored
 * cluster has started with, or that a restore has replaced. The backups alone do not show this
 * revision, because a restored cluster can be lost before its first backup, and backups can be
 * deleted.
 */
public final class RevisionMark {
  private static final Pattern CONTENT = Pattern.compile("\\{\"revision\":(\\d{1,17})}\\s*");

  /**
   * Revisions from this value up are ignored, so that a stray object with a huge number in its name
   * cannot exhaust the range of revisions.
   */
  private static final long IMPLAUSIBLE = 100_000_000_000_000_000L;

  private RevisionMark() {}

  private static String name(Catalog catalog) {
    return catalog.names().folder() + "revision.json";
  }

  /**
   * Returns the highest revision in the stored mark or in the name of any full or incremental
   * backup, of any timeline. Damaged backups count too, because clients have seen their revisions.
   */
  public static long highest(Catalog catalog) throws E2dException {
    BackupObjectNames names = catalog.names();
    Stream<Long> backups =
        catalog.store().list(names.folder()).stream()
            .flatMap(o -> names.idOfSidecar(o.name()).or(() -> names.idOfObject(o.name())).stream())
            .map(BackupObjectNames::revision);
    Stream<Long> chunks =
        catalog.store().list(names.changes()).stream()
            .flatMap(object -> names.place(object.name()).stream())
            .map(BackupObjectNames.Place::from);
    return Stream.concat(backups, chunks)
        .filter(r -> r < IMPLAUSIBLE)
        .reduce(read(catalog), Math::max);
  }

  /** Returns the stored revision, or 0 if it is missing or damaged. */
  private static long read(Catalog catalog) throws E2dException {
    try {
      return Optional.of(CONTENT.matcher(SmallObjects.read(catalog.store(), name(catalog))))
          .filter(Matcher::matches)
          .map(found -> Long.parseLong(found.group(1)))
          .orElse(0L);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
      return 0;
    }
  }

  /** Stores a revision, unless a higher one is already stored. */
  public static void raise(Catalog catalog, long revision) throws E2dException {
    if (read(catalog) < revision) {
      SmallObjects.write(
          catalog.store(), name(catalog), "{\"revision\":" + revision + "}\n", Condition.NONE);
    }
  }
}
