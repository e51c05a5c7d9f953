package sh.crit.e2d.snapshot.internal.faults;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.DoubleConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.DatabaseWriter;
import sh.crit.e2d.internal.etcd.restore.DatabaseWriter.OldRevisions;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.snapshot.internal.stubs.EtcdChangesStub;
import sh.crit.e2d.snapshot.internal.stubs.EtcdRestoreStub;
import sh.crit.e2d.snapshot.internal.stubs.ReplayStub;
import sh.crit.e2d.snapshot.internal.stubs.SnapshotStub;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;

/**
 * An etcd of any size that makes one revision at each step of time. Revisions follow from their
 * numbers, so it needs no memory, and a restore can compare each one that it gets.
 */
@SuppressWarnings("overloads")
final class SteadyEtcd extends FakeEtcd implements EtcdRestoreStub, EtcdChangesStub {
  private static final int BLOCK = 32 << 10;
  private static final int VALUE = 1000;

  private final ManualTiming timing;
  private final Duration step;
  private final long blocks;
  private final long bytesPerStep;

  SteadyEtcd(ManualTiming timing, Duration step, long bytes, long bytesPerDay) {
    members = List.of(new Member(memberId, "n1", List.of("http://n1"), List.of(), false));
    this.timing = timing;
    this.step = step;
    this.blocks = bytes / BLOCK;
    this.bytesPerStep = bytesPerDay / Duration.ofDays(1).dividedBy(step);
  }

  long revisionAt(Instant time) {
    return 1 + Duration.between(ManualTiming.BEGIN, time).dividedBy(step);
  }

  private Instant timeOf(long number) {
    return ManualTiming.BEGIN.plus(step.multipliedBy(number - 1));
  }

  private Revision made(long number) {
    Random random = new Random(number);
    List<Change> changes = new ArrayList<>();
    for (long left = bytesPerStep; left > 0; left -= VALUE) {
      byte[] value = new byte[(int) Math.min(left, VALUE)];
      random.nextBytes(value);
      changes.add(new Put(Bytes.of("/keys/" + number + "/" + left), Bytes.of(value), 0, number, 1));
    }
    return new Revision(number, timeOf(number), changes);
  }

  @Override
  public long authVersion(Path database) {
    return 1;
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    revision = revisionAt(timing.instant());
    return super.status(endpoint, deadline);
  }

  @Override
  public Snapshot snapshot(String endpoint, Duration silence) {
    byte[] block = database(clusterId, revision, BLOCK / 4096);
    MessageDigest digest = Sha256.begin();
    List<InputStream> parts = new ArrayList<>();
    for (long i = 0; i < blocks; i++) {
      digest.update(block);
      parts.add(new ByteArrayInputStream(block));
    }
    parts.add(new ByteArrayInputStream(digest.digest()));
    InputStream all = new SequenceInputStream(Collections.enumeration(parts));
    return new SnapshotStub() {
      @Override
      public InputStream stream() {
        return all;
      }

      @Override
      public OptionalLong bytes() {
        return OptionalLong.of(blocks * BLOCK + digest.getDigestLength());
      }

      @Override
      public void close() {
        // Nothing is held.
      }
    };
  }

  @Override
  public Feed watch(String endpoint, long from, Duration deadline) {
    return new Feed() {
      private long wanted = from;

      @Override
      public Optional<Revision> next(Duration wait) {
        if (wanted <= revisionAt(timing.instant())) {
          return Optional.of(made(wanted++));
        }
        timing.pass(Duration.between(timing.instant(), timeOf(wanted)));
        return Optional.empty();
      }

      @Override
      public void close() {
        // Nothing is held.
      }
    };
  }

  @Override
  public Optional<DatabaseWriter> writer(Path database, boolean gentle, DoubleConsumer progress) {
    try (InputStream in = Files.newInputStream(database)) {
      return Optional.of(
          new Comparing(
              Long.reverseBytes(ByteBuffer.wrap(in.readNBytes(BLOCK)).getLong(TRANSACTION_AT))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Compares the revisions, and writes only the first pages of the result. */
  private final class Comparing implements DatabaseWriter, ReplayStub {
    private long reached;

    Comparing(long reached) {
      this.reached = reached;
    }

    @Override
    public long revision() {
      return reached;
    }

    @Override
    public void grant(long lease, long ttlSeconds) {
      throw new AssertionError("it has no leases");
    }

    @Override
    public long apply(Revision next) {
      if (!made(++reached).equals(next)) {
        throw new AssertionError("revision " + reached + " differs");
      }
      return reached;
    }

    @Override
    public boolean finish(Path to, OldRevisions old, DoubleConsumer progress) {
      try {
        Files.write(to, database(clusterId, reached, pages));
        return false;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      // Nothing is held.
    }

    @Override
    public Duration waited() {
      return Duration.ZERO;
    }
  }

  @Override
  public OptionalLong grantedTtl(String endpoint, long lease, Duration deadline) {
    return OptionalLong.empty();
  }

  @Override
  public EtcdChanges.Replay replay(String endpoint, Duration deadline) {
    throw new AssertionError("the writer is used");
  }

  @Override
  public EtcdRestore.TemporaryEtcd temporary(Path database, boolean hashed, Path workDir) {
    throw new AssertionError("the writer is used");
  }

  @Override
  public void restore(EtcdRestore.Request order) {
    throw new AssertionError("no data directory is made");
  }

  @Override
  public void adopt(Path prepared) {
    throw new AssertionError("no data directory is made");
  }
}
