package sh.crit.e2d.snapshot.internal.testing;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.stubs.EtcdClusterStub;
import sh.crit.e2d.snapshot.internal.stubs.EtcdContentStub;
import sh.crit.e2d.snapshot.internal.stubs.SnapshotStub;

/** An etcd whose content the test sets; its snapshots differ by cluster and revision. */
public class FakeEtcd implements EtcdContentStub, EtcdClusterStub {
  public static final String ENDPOINT = "http://127.0.0.1:2379";

  /** The position of the transaction count in a database. */
  public static final int TRANSACTION_AT = 64;

  public final Map<String, String> keys = new HashMap<>();
  public long clusterId = 0xc1;
  public long revision = 7;
  public long compactRevision;
  public boolean proves = true;

  /** Identifies the content of its keys; changes when older data is put back. */
  public long line;

  public long moreKeys;
  public long term = 3;
  public long authVersion;

  public long memberId = 1;
  public long leaderId = 1;

  /** The members that it knows. */
  public List<Member> members = List.of();

  public int proofs;
  public String version = "3.5.30";

  /** After how many bytes the snapshot is aborted; negative for never. */
  public int breaksAfter = -1;

  /** Why it is aborted. */
  public String breaksBecause = "connection reset";

  public Runnable duringSnapshot = () -> {};
  public boolean down;
  public boolean quorum = true;
  public int pages = 8;
  public long dbSize;

  /** Returns the database at a revision, as in the file. */
  public static byte[] database(long clusterId, long revision, int pages) {
    byte[] database = SampleSnapshots.database(pages);
    ByteBuffer.wrap(database)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(TRANSACTION_AT, revision)
        .putLong(database.length - 16, clusterId)
        .putLong(database.length - 8, revision);
    return database;
  }

  public byte[] snapshotBytes() {
    try {
      return SampleSnapshots.withHash(database(clusterId, revision, pages));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public long authVersion(Path database) {
    return authVersion;
  }

  @Override
  public Snapshot snapshot(String endpoint, Duration silence) {
    duringSnapshot.run();
    byte[] bytes = snapshotBytes();
    InputStream stream =
        breaksAfter < 0
            ? new ByteArrayInputStream(bytes)
            : new SequenceInputStream(
                new ByteArrayInputStream(bytes, 0, breaksAfter), new BrokenStream());
    return new SnapshotStub() {
      @Override
      public InputStream stream() {
        return stream;
      }

      @Override
      public OptionalLong bytes() {
        return OptionalLong.of(bytes.length);
      }

      @Override
      public void close() {
        breaksAfter = -1;
      }
    };
  }

  private final class BrokenStream extends InputStream {
    @Override
    public int read() throws IOException {
      throw new IOException(breaksBecause);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return read();
    }
  }

  @Override
  public Proof prove(String endpoint, long at, Duration deadline) throws E2dException {
    if (!proves) {
      throw failure("prove");
    }
    long of = at == 0 ? revision : at;
    proofs++;
    return new Proof(of, compactRevision, 1000 * clusterId + of + line, of + moreKeys);
  }

  @Override
  public boolean mark(
      List<String> endpoints, String prefix, String marker, String value, Duration deadline)
      throws E2dException {
    throw failure("mark");
  }

  @Override
  public Optional<String> get(List<String> endpoints, String key, Duration deadline)
      throws E2dException {
    if (!quorum) {
      throw failure("get");
    }
    return Optional.ofNullable(keys.get(key));
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    if (down) {
      throw failure("status");
    }
    return new MemberStatus(
        clusterId,
        memberId,
        leaderId,
        term,
        40 + revision,
        revision,
        dbSize,
        false,
        version,
        List.of(),
        "",
        "",
        dbSize,
        0,
        40 + revision);
  }

  @Override
  public ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException {
    throw failure("read");
  }

  @Override
  public List<Member> known(String endpoint, Duration deadline) {
    return members;
  }

  @Override
  public Member addLearner(List<String> endpoints, String peerUrl, Duration deadline)
      throws E2dException {
    throw failure("addLearner");
  }

  @Override
  public void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline)
      throws E2dException {
    throw failure("readdress");
  }

  @Override
  public void promote(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    throw failure("promote");
  }

  @Override
  public void moveLeader(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    throw failure("moveLeader");
  }

  @Override
  public void downgrade(List<String> endpoints, String version, Duration deadline)
      throws E2dException {
    throw failure("downgrade");
  }

  @Override
  public void defragment(String endpoint, Duration deadline) throws E2dException {
    throw failure("defragment");
  }

  @Override
  public void remove(List<String> endpoints, long memberId, Duration deadline) throws E2dException {
    throw failure("remove");
  }

  @Override
  public void acceptWrites(List<String> endpoints, Duration deadline) throws E2dException {
    throw failure("lift alarms");
  }

  @Override
  public void settle(String endpoint, Duration deadline) throws E2dException {
    throw failure("settle");
  }

  private static E2dException failure(String what) {
    return new E2dException(ErrorCode.FAILED, what, "fake", "the fake does not " + what);
  }
}
