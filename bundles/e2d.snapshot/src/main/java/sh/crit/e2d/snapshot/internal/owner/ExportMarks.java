package sh.crit.e2d.snapshot.internal.owner;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.SealedText;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;

/**
 * Records in the backup store the revision at which each exported snapshot begins. e2d does not
 * take part in restoring an export, so only a cluster's revision shows that it was restored from an
 * export.
 */
public record ExportMarks(ChunkStore chunks, Catalog catalog) {
  private static final Logger LOG = LoggerFactory.getLogger(ExportMarks.class);
  private static final int KEPT = 2000;

  /** The revision bump that etcd's manual recommends for a restore. */
  private static final long BUMP = RestoreTime.BUMP;

  public String name() {
    return catalog.names().folder() + "exports.txt";
  }

  private Optional<SealedText> stored() throws E2dException {
    try {
      return Optional.of(SealedText.read(chunks, catalog.store(), name()));
    } catch (E2dException e) {
      if (!Failures.isDamage(e) && !Failures.isAboutKey(e)) {
        Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
      }
      return Optional.empty();
    }
  }

  private static Stream<Long> revisions(Optional<SealedText> stored) {
    return stored.stream()
        .flatMap(each -> each.text().lines())
        .filter(line -> line.matches("\\d{1,18}"))
        .map(Long::valueOf);
  }

  /**
   * Records an export. If it is not recorded, returns instructions for the operator.
   *
   * @param base the exported backup. The export of a diverged backup (one that automatic restores
   *     do not use) is not recorded, because it must not entitle a cluster to take over the store
   */
  public Optional<String> add(Entry base, long revision) {
    try {
      if (!base.origin().timeline().diverged()) {
        Optional<SealedText> old = stored();
        String text =
            Stream.concat(Stream.of(revision), revisions(old))
                .limit(KEPT)
                .map(each -> each + "\n")
                .collect(Collectors.joining());
        // The export of an old backup must not bring its key back after a rotation.
        Optional<String> key = old.flatMap(SealedText::keyId).or(base.report()::keyId);
        new SealedText(text, base.seal().isPresent(), key)
            .write(chunks, catalog.store(), name(), Condition.NONE);
        return Optional.empty();
      }
    } catch (E2dException e) {
      LOG.debug("the export is not noted in the store", e);
    }
    return Optional.of(
        "a cluster that is restored from this file does not take over the store automatically; if it should, run e2d snapshot --replace-newer there");
  }

  /** Whether a cluster was restored from an export, and has stored no backup since. */
  boolean isOriginOf(Listing listing, Origin now) throws E2dException {
    // Each revision needs a Raft log entry, so a restored cluster's revision can exceed that of its
    // export by at most its Raft index.
    return revisions(stored())
        .flatMap(revision -> Stream.of(revision, revision + BUMP))
        .filter(begin ->
            begin <= now.revision()
                && now.revision() - begin <= now.index() + CompanionHistory.UNLOGGED)
        .anyMatch(begin ->
            listing.entries().stream()
                .map(Entry::origin)
                .noneMatch(o ->
                    o.clusterId() == now.clusterId()
                        && o.revision() >= begin
                        && o.revision() <= now.revision()));
  }
}
