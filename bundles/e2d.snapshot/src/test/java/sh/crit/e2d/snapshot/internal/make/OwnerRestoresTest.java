package sh.crit.e2d.snapshot.internal.make;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.snapshot.internal.pipeline.Stored;

class OwnerRestoresTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "some writes, 1010, 2, 5020, false",
    "millions of writes, 9001000, 3, 9005000, false",
    "a new log, 1010, 2, 4, true",
    "a raised revision, 31000000000000, 2, 6000, true",
    "a restore half a minute after another, 34001000, 2, 5001, true"
  })
  void recognisesARestoreThatKeepsTheId(
      String what, long revision, long term, long index, boolean restored) {
    Report report =
        new Report(
            DbDigest.UNKNOWN,
            new Stored(1, "00"),
            Compression.NONE,
            Optional.empty(),
            0,
            Optional.empty());
    Entry last =
        Entry.of("b", "b.db", Instant.EPOCH, origin(1000, 2, 5000), report)
            .verifiedAt(Instant.EPOCH);
    Listing listing = new Listing(Optional.empty(), List.of(last), List.of(), List.of());
    assertEquals(
        restored,
        new OwnerRestores(new NodeFiles(dir)).wasRestored(listing, origin(revision, term, index)),
        what);
  }

  private static Origin origin(long revision, long term, long index) {
    return new Origin(7, revision, term, index, "", "", Timeline.FIRST);
  }
}
