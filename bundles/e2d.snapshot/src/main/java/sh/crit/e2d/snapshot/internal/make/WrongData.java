package sh.crit.e2d.snapshot.internal.make;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Detects that a backup with wrong data was restored, or would be chosen by a restore. A backup has
 * wrong data if its member's data differed from that of the other members. The difference and the
 * restore are both recorded persistently, so every node knows of them, even after a restart.
 */
public final class WrongData {
  private static final Logger LOG = LoggerFactory.getLogger(WrongData.class);
  private static final Duration REPORTED_FOR = Duration.ofDays(1);

  private WrongData() {}

  /** Returns the problem in one line, if there is one. */
  public static Optional<String> problem(
      Listing listing, Failures.Attempt<Optional<RestoreMarker>> marker, Instant now) {
    if (listing.entries().stream().noneMatch(Entry::isContradicted)) {
      return Optional.empty();
    }
    return restored(listing, marker, now)
        .map(e ->
            "this cluster was restored from backup %s, which %s; check your data. This is reported for a day"
                .formatted(e.id(), e.problem()))
        .or(() ->
            listing
                .best()
                .filter(Entry::isContradicted)
                .map(e ->
                    "the best backup, %s, %s; take a new one with e2d snapshot"
                        .formatted(e.id(), e.problem())));
  }

  private static Optional<Entry> restored(
      Listing listing, Failures.Attempt<Optional<RestoreMarker>> marker, Instant now) {
    try {
      return marker
          .run()
          .filter(found -> found.restored().filter(now.minus(REPORTED_FOR)::isBefore).isPresent())
          .flatMap(found -> listing.entry(found.base()))
          .filter(Entry::isContradicted);
    } catch (E2dException e) {
      LOG.debug("the member does not tell whether it was restored", e);
      return Optional.empty();
    }
  }
}
