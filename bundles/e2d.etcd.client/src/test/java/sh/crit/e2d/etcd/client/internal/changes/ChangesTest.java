package sh.crit.e2d.etcd.client.internal.changes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Feed;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Watches a real etcd, and replays its changes in another. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class ChangesTest {
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  @TempDir Path dir;
  private RealEtcd etcd;
  private ChannelPool channels;
  private ChangesClient client;

  @BeforeEach
  void start() {
    etcd =
        new RealEtcd("n1", dir, "http")
            .with("--max-txn-ops=100000")
            .with("--max-request-bytes=100000000");
    etcd.start("new", etcd.initialMember()).awaitServing();
    channels = new ChannelPool(new PemFiles("", "", ""));
    client = new ChangesClient(channels);
  }

  @AfterEach
  void stop() {
    channels.close();
    etcd.kill();
  }

  private static Put put(String key, String value, long lease, long created, long version) {
    return new Put(Bytes.of(key), Bytes.of(value), lease, created, version);
  }

  private static Revision revision(long number, List<Change> changes) {
    return new Revision(number, Instant.EPOCH, changes);
  }

  private static Revision next(Feed feed) throws E2dException {
    return feed.next(DEADLINE).orElseThrow();
  }

  @Test
  void readsTheKeysOfALeaseHoweverManyTheyAre() throws Exception {
    List<Change> many = new ArrayList<>();
    long fingerprint = 0;
    for (int i = 0; i < 1000; i++) {
      many.add(put(i + "k".repeat(500), "", 7, 2, 1));
      fingerprint += KnownLeases.share(Sha256.begin(), many.get(i).key().toArray());
    }
    String url = etcd.clientUrl;
    try (Replay replay = client.replay(url, DEADLINE)) {
      replay.grant(7, 300);
      replay.grant(8, 300);
      replay.apply(revision(2, many));
      replay.apply(revision(3, List.of(put("late", "", 8, 3, 1))));
    }
    List<Bytes> keys = new ArrayList<>();
    client.leasedKeys(url, 8, keys::add, DEADLINE);
    assertEquals(List.of(Bytes.of("late")), keys);
    assertEquals(fingerprint, client.leasedKeys(url, 7, keys::add, DEADLINE));
    assertEquals(1001, keys.size());
    assertEquals(fingerprint, client.leaseKeys(url, 7, DEADLINE));
  }

  @Test
  void readsALargeRevisionAsAWhole() throws Exception {
    List<Change> many = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      many.add(put("key" + i, i + "x".repeat(300_000), 0, 2, 1));
    }
    try (Feed feed = client.watch(etcd.clientUrl, 2, DEADLINE);
        Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      assertEquals(2, replay.apply(revision(2, many)));
      assertEquals(3, replay.apply(revision(3, List.of(new Delete(Bytes.of("key7"))))));
      Revision first = next(feed);
      assertEquals(2, first.number());
      assertEquals(many, first.changes());
      Revision second = next(feed);
      assertEquals(3, second.number());
      assertEquals(List.of(new Delete(Bytes.of("key7"))), second.changes());
      assertEquals(Optional.empty(), feed.next(Duration.ofMillis(10)));
    }
  }

  @Test
  void aSlowReaderGetsAllChangesInOrder() throws Exception {
    int count = 60;
    try (Feed feed = client.watch(etcd.clientUrl, 2, DEADLINE);
        Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      for (int i = 0; i < count; i++) {
        replay.apply(revision(0, List.of(put("key" + i, "x".repeat(1_000_000), 0, 0, 1))));
      }
      for (int i = 0; i < count; i++) {
        assertEquals(2 + i, next(feed).number());
      }
    }
  }

  @Test
  void compactedChangesAreReported() throws Exception {
    try (Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      for (int i = 1; i <= 5; i++) {
        replay.apply(revision(0, List.of(put("key", "v" + i, 0, 2, i))));
      }
    }
    compact(5);
    E2dException compacted =
        assertThrows(
            E2dException.class,
            () -> {
              try (Feed feed = client.watch(etcd.clientUrl, 3, DEADLINE)) {
                next(feed);
              }
            });
    assertEquals(ErrorCode.COMPACTED, compacted.code());
    try (Feed feed = client.watch(etcd.clientUrl, 6, DEADLINE)) {
      assertEquals(6, next(feed).number());
    }
  }

  private void compact(long revision) throws Exception {
    Process tool =
        new ProcessBuilder(
                EtcdBinaries.provided().directory().resolve("etcdctl").toString(),
                "--endpoints=" + etcd.clientUrl,
                "compaction",
                Long.toString(revision))
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("etcdctl.log").toFile())
            .start();
    assertEquals(0, tool.waitFor());
  }

  @Test
  void aStoppedMemberIsReported() throws Exception {
    try (Feed feed = client.watch(etcd.clientUrl, 2, DEADLINE)) {
      etcd.kill();
      assertEquals(
          ErrorCode.UNREACHABLE, assertThrows(E2dException.class, () -> next(feed)).code());
      assertThrows(E2dException.class, () -> next(feed));
    }
  }

  @Test
  void aReplayStopsAtADifferentHistory() throws Exception {
    try (Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      replay.apply(revision(2, List.of(put("key", "v", 0, 2, 1))));
      for (Change wrong :
          List.of(put("key", "w", 0, 2, 3), put("key", "w", 0, 1, 2), new Delete(Bytes.of("x")))) {
        E2dException refused =
            assertThrows(E2dException.class, () -> replay.apply(revision(3, List.of(wrong))));
        assertEquals(ErrorCode.PRECONDITION_FAILED, refused.code());
      }
      assertEquals(3, replay.apply(revision(3, List.of(put("key", "w", 0, 2, 2)))));
    }
  }

  @Test
  void aReplayKeepsLeasesAlive() throws Exception {
    try (Replay first = client.replay(etcd.clientUrl, DEADLINE)) {
      first.grant(77, 6);
      first.apply(revision(2, List.of(put("key", "v", 77, 2, 1))));
    }
    assertEquals(OptionalLong.of(6), client.grantedTtl(etcd.clientUrl, 77, DEADLINE));
    try (Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      replay.grant(77, 6);
      replay.grant(78, 6);
      await()
          .during(Duration.ofSeconds(10))
          .atMost(Duration.ofMinutes(2))
          .until(() ->
              client.grantedTtl(etcd.clientUrl, 77, DEADLINE).isPresent()
                  && client.grantedTtl(etcd.clientUrl, 78, DEADLINE).isPresent());
      assertEquals(3, replay.apply(revision(3, List.of(put("key", "w", 77, 2, 2)))));
    }
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> client.grantedTtl(etcd.clientUrl, 77, DEADLINE).isEmpty());
    try (Feed feed = client.watch(etcd.clientUrl, 4, DEADLINE)) {
      assertTrue(next(feed).changes().contains(new Delete(Bytes.of("key"))));
    }
  }

  @Test
  void aReplayRevokesUnusedLeasesWhenTheyPileUp() throws Exception {
    try (Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      for (int lease = 1; lease <= LiveReplay.FEW_LEASES + 1; lease++) {
        replay.grant(lease, 600);
      }
      assertEquals(2, replay.apply(revision(2, List.of(put("key", "v", 7, 2, 1)))));

      assertEquals(
          List.of(7L), new UnaryCalls("test", etcd.clientUrl, channels, DEADLINE).leases().list());
      replay.grant(8, 600);
      assertEquals(3, replay.apply(revision(3, List.of(put("key", "w", 8, 2, 2)))));
      assertFalse(replay.hasLostLease());
    }
  }

  /** A caller that counts revisions must learn that one was written out of order. */
  @Test
  void anExpiredLeaseIsReportedAndOthersRemain() throws Exception {
    try (Replay replay = client.replay(etcd.clientUrl, DEADLINE)) {
      replay.grant(77, 60);
      replay.grant(79, 60);
    }
    E2dException gone =
        assertThrows(
            E2dException.class,
            () -> client.revoke(etcd.clientUrl, List.of(77L, 78L, 79L), DEADLINE));
    assertEquals(ErrorCode.NOT_FOUND, gone.code());
    assertEquals(OptionalLong.empty(), client.grantedTtl(etcd.clientUrl, 77, DEADLINE));
    assertEquals(OptionalLong.of(60), client.grantedTtl(etcd.clientUrl, 79, DEADLINE));
  }
}
