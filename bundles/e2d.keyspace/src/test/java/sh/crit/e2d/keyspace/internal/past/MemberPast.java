package sh.crit.e2d.keyspace.internal.past;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.internal.files.NodeFiles;

/** The past of a member without backups, for tests of other packages. */
public final class MemberPast implements Past {
  private static final String CLUSTER = "c1";

  private final NodeFiles files;
  private final RevisionSamples samples;
  private Instant time = Instant.parse("2020-01-01T00:00:00Z");

  public MemberPast(NodeFiles files) throws IOException {
    Files.createDirectories(files.home());
    this.files = files;
    this.samples = new RevisionSamples(files.revisionTimes());
  }

  /** Notes that nothing was written for a while after a revision. */
  public void idle(long revision, Duration pause) {
    samples.add(CLUSTER, revision, time);
    time = time.plus(pause);
    samples.add(CLUSTER, revision, time);
  }

  @Override
  public Reading open(Consumer<String> progress) throws E2dException {
    TemporaryDirectory temporary = new TemporaryDirectory(files.past(), any -> FreeSpace.UNKNOWN);
    return PastReading.open(
        new PastSources.Node(
            new RecordReader(files.database()), Optional.empty(), CLUSTER, "", temporary),
        samples,
        Clock.fixed(time, ZoneOffset.UTC),
        progress);
  }
}
