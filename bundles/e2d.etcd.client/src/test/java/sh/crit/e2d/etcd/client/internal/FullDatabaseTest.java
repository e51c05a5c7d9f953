package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.transport.EtcdUser;

/** An etcd whose database has reached its quota, although nearly nothing in it is in use. */
class FullDatabaseTest {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final long QUOTA = 600_000;

  private final EtcdClient client =
      new EtcdClient(
          PemFiles.NONE,
          new EtcdUser("", ""),
          List.of(),
          Optional.empty(),
          () -> QUOTA,
          Optional.empty(),
          PemFiles.NONE);
  private RealEtcd etcd;

  @BeforeEach
  void fill(@TempDir Path dir) {
    etcd = new RealEtcd("a", dir, "http").with("--quota-backend-bytes=" + QUOTA);
    etcd.foundAlone().awaitServing();
    etcd.putMany("small", 50);
    assertThrows(
        AssertionError.class,
        () -> {
          for (int i = 0; i < 100; i++) {
            etcd.put("key", new byte[50_000]);
          }
        });
    etcd.delete("key");
    etcd.etcdctl("compact", "--physical", Long.toString(etcd.status().revision()));
  }

  @AfterEach
  void endProcesses() {
    client.close();
    etcd.kill();
  }

  private MemberStatus status() throws E2dException {
    return client.cluster().status(etcd.clientUrl, TIME);
  }

  @Test
  void takesWritesAgainWhenItWasDefragmented() throws Exception {
    // etcd counts pages as free only after later commits, and a full database takes deletions.
    // etcd 3.4 commits nothing for a key that does not exist.
    AtomicInteger deleted = new AtomicInteger();
    MemberStatus full =
        await()
            .atMost(TIME)
            .until(
                () -> {
                  etcd.delete("small" + deleted.getAndIncrement());
                  return status();
                },
                status -> status.dbInUse() < status.dbSize() / 2);
    assertTrue(full.problems().toString().contains("alarm:NOSPACE"), full.toString());
    assertEquals(QUOTA, full.dbQuota());

    client.cluster().defragment(etcd.clientUrl, TIME);
    client.cluster().acceptWrites(List.of(etcd.clientUrl), TIME);

    etcd.put("key", new byte[50_000]);
    assertEquals(List.of(), status().problems());
    assertTrue(status().dbSize() < full.dbSize() / 2, status().toString());
  }

  @Test
  void listsAndRenewsShortLeases() throws Exception {
    client.cluster().defragment(etcd.clientUrl, TIME);
    client.cluster().acceptWrites(List.of(etcd.clientUrl), TIME);
    long lease = Long.parseLong(etcd.etcdctl("lease", "grant", "100").split(" ", -1)[1], 16);
    etcd.etcdctl("lease", "grant", "101");

    Duration life = Duration.ofSeconds(100);
    assertEquals(Map.of(lease, life), client.cluster().leases(etcd.clientUrl, life, TIME));
    assertTrue(client.cluster().renewLease(etcd.clientUrl, lease, TIME));
    assertFalse(client.cluster().renewLease(etcd.clientUrl, 1, TIME));
  }

  /** etcd would wait for the end of the snapshot, and answer nobody meanwhile. */
  @Test
  void isNotDefragmentedWhileASnapshotIsRead() throws Exception {
    try (Snapshot open = client.content().snapshot(etcd.clientUrl, TIME)) {
      assertTrue(open.bytes().isPresent());
      E2dException refusal =
          assertThrows(E2dException.class, () -> client.cluster().defragment(etcd.clientUrl, TIME));
      assertEquals(ErrorCode.REFUSED_FOR_NOW, refusal.code());
    }
    client.cluster().defragment(etcd.clientUrl, TIME);
  }
}
