package sh.crit.e2d.snapshot.internal.make;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/** A member is released from its snapshot whatever the store does. */
class SnapshotGuardTest {
  private final byte[] database = new byte[9_000_001];
  private final ByteArrayOutputStream stored = new ByteArrayOutputStream();
  private final Sender member = new Sender();
  private final SpooledSnapshot snapshot = new SpooledSnapshot(member, () -> sent = true);
  private Failures.Attempt<Long> inUse = () -> 0L;
  private long growth;
  private long quotaLeft = 1000;
  private List<String> alarms = List.of();
  private long spare = 2L * database.length;
  private boolean maySpool = true;
  private SnapshotGuard guard;
  private Path spool;

  private final class Sender extends FilterInputStream implements EtcdContent.Snapshot {
    volatile boolean closed;
    Duration delay = Duration.ZERO;
    Runnable meanwhile = () -> {};

    Sender() {
      super(new ByteArrayInputStream(database));
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      meanwhile.run();
      if (closed) {
        throw new IOException("the connection ended");
      }
      return in.read(target, offset, length);
    }

    @Override
    public InputStream stream() {
      return this;
    }

    @Override
    public OptionalLong bytes() {
      return OptionalLong.of(database.length);
    }

    @Override
    public boolean memberAnswers(Duration time) {
      return delay.compareTo(time) < 0;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private volatile boolean sent;
  private boolean awaited;

  @BeforeEach
  void begin(@TempDir Path dir) {
    new Random(1).nextBytes(database);
    spool = dir.resolve("spool");
    guard =
        new SnapshotGuard(
            snapshot,
            this::status,
            new SnapshotGuard.SpoolSpace(spool, () -> spare, database.length),
            () -> awaited);
  }

  private MemberStatus status() throws E2dException {
    long size = database.length - 32L;
    return new MemberStatus(
        1,
        1,
        1,
        1,
        1,
        1,
        size + growth,
        false,
        "3.6.0",
        alarms,
        "",
        "",
        inUse.run(),
        size + quotaLeft,
        1);
  }

  @AfterEach
  void end() {
    snapshot.close();
  }

  private void pass(int seconds, int bytesInEachLook) throws IOException {
    for (long i = Duration.ofSeconds(seconds).dividedBy(SnapshotGuard.LOOK); i > 0; i--) {
      stored.write(snapshot.stream().readNBytes(bytesInEachLook));
      guard.look();
      maySpool = maySpool && guard.tendSpool();
      if (member.closed) {
        return;
      }
    }
  }

  private void assertArrives() throws IOException {
    snapshot.stream().transferTo(stored);
    assertArrayEquals(database, stored.toByteArray());
  }

  private void assertFails(String words) {
    assertTrue(member.closed);
    E2dException failure =
        assertThrows(UnusableObjectException.class, snapshot.stream()::readAllBytes).error();
    assertTrue(failure.getMessage().contains(words), failure.getMessage());
    assertFalse(Failures.isStoreFull(failure));
  }

  @Test
  void aFastStoreNeedsNoDisk() throws IOException {
    pass(1, 1_000_000);
    assertArrives();
    assertFalse(guard.look() || guard.tendSpool() || Files.exists(spool));
  }

  @Test
  void aStalledStoreReleasesTheMemberAndGetsAllLater() throws IOException {
    pass(1, 1000);
    pass(1, 0);
    assertTrue(member.closed && sent);
    assertEquals(0, spool.toFile().list().length);
    assertArrives();
  }

  @Test
  void aSlowStoreDelaysTheOtherForAMinute() throws IOException {
    spare = 0;
    pass(100, 10);
    awaited = true;
    pass(59, 10);
    assertFalse(sent);

    pass(2, 10);

    assertTrue(sent);
    assertFails("the other store has waited a minute");
  }

  @Test
  void theReaderFollowsASpoolThatIsBeingWritten() throws IOException {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    member.meanwhile = () -> begun.complete(null);
    var spooling =
        CompletableFuture.runAsync(
            () -> snapshot.spool(spool, () -> spare), Thread.ofPlatform().daemon()::start);
    begun.join();
    assertArrives();
    spooling.join();
  }

  @Test
  void aSlowLineIsSpooledWhenTheRestFitsBesideTheBackup() throws IOException {
    spare = database.length + 5_000_000L;
    pass(900, 1000);
    assertFalse(member.closed);
    pass(101, 1000);
    assertTrue(member.closed);
    assertArrives();
  }

  @Test
  void aSlowLineArrivesIfNoFileCanBeMade() throws IOException {
    Files.createFile(spool);
    pass(100, 1000);
    assertArrives();
  }

  @Test
  void withoutSpaceAStalledBackupGivesWay() throws IOException {
    spare = 0;
    pass(31, 0);
    assertFails("the store has accepted no data");
  }

  @Test
  void aSlowBackupGivesWayOnlyToAMemberThatStandsStill() throws IOException {
    spare = 0;
    inUse =
        () -> {
          throw new E2dException(ErrorCode.UNREACHABLE, "etcd.status", "", "no answer");
        };
    member.delay = Duration.ofSeconds(3);
    pass(10, 1000);
    assertFalse(member.closed);

    member.delay = Duration.ofSeconds(5);
    pass(1, 1000);
    assertFails("defragmentation");
  }

  /** Each look takes as long as the timeout of its request. */
  @Test
  void aMemberThatIsLockedFromTheStartIsReleasedAtTheSecondTimeout() {
    inUse =
        () -> {
          throw new E2dException(ErrorCode.UNREACHABLE, "etcd.status", "", "no answer");
        };
    member.delay = Duration.ofSeconds(5);

    assertTrue(guard.look());
    assertFalse(guard.look());
    assertFails("defragmentation");
  }

  @Test
  void aSlowBackupGivesWayBeforeItBloatsTheDatabase() throws IOException {
    spare = 0;
    inUse = () -> 1000L * stored.size();
    pass(20, 1000);
    assertFails("database grows");
  }

  @Test
  void evenAFastBackupGivesWayWhenHalfOfTheFreeQuotaIsUsed() throws IOException {
    growth = 499;
    assertTrue(guard.look());
    growth = 500;
    assertFalse(guard.look());
    assertFails("quota");
    assertTrue(
        SnapshotGuard.isAboutQuota(
            assertThrows(UnusableObjectException.class, snapshot.stream()::readAllBytes).error()));
  }

  @Test
  void aSpooledBackupGivesWayToTheQuotaToo() {
    member.meanwhile =
        () -> {
          growth = 500;
          guard.look();
        };
    snapshot.spool(spool, () -> spare);
    assertFails("quota");
  }

  @ParameterizedTest
  @CsvSource({"0, 1, ''", "0, 0, ''", "0, -9, ''", "900, 1000, alarm:NOSPACE", "900, -8999969, ''"})
  void theQuotaStopsNoBackupWithoutGrowthOrUnderNospace(long grown, long left, String alarm)
      throws IOException {
    growth = grown;
    quotaLeft = left;
    alarms = List.of(alarm);
    pass(5, 1000);
    assertArrives();
  }

  @Test
  void theSpoolStopsWhenOthersTakeTheSpace() throws IOException {
    pass(1, 0);
    member.meanwhile = () -> spare = 0;
    snapshot.spool(spool, () -> spare);
    assertFails("kept for etcd");
  }

  @Test
  void aFinishedSpoolGivesItsSpaceBackToo() throws IOException {
    pass(2, 0);
    assertTrue(guard.tendSpool());
    spare = -1;
    assertFalse(guard.tendSpool());
    assertFails("filling up");
  }

  @Test
  void aSnapshotThatBreaksOffDoesNotEndLikeAWholeOne() {
    member.meanwhile = member::close;
    snapshot.spool(spool, () -> spare);
    assertFails("the connection ended");
  }
}
