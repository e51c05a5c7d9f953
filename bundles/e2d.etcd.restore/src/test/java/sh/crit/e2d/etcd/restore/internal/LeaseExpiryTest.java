package sh.crit.e2d.etcd.restore.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.changes.ChangesClient;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.Request;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.KnownLeases.Fate;
import sh.crit.e2d.internal.etcd.restore.KnownLeases.Lease;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * Leases expire in a backup too: a restored key with a lease exists only if the lease could still
 * be valid.
 */
@Tag("long")
class LeaseExpiryTest {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration AGE = Duration.ofMinutes(5);

  private static final List<String> WITHOUT_SHORT_LEASES =
      List.of("/apart", "/kept/by-hour", "/kept/let-go", "/kept/moved");

  @TempDir static Path shared;
  private static Path snapshot;

  @TempDir Path dir;
  private KnownLeases known = KnownLeases.NONE;
  private final List<RealEtcd> started = new ArrayList<>();

  @BeforeAll
  static void store() throws Exception {
    RealEtcd source = new RealEtcd("source", shared, "http").foundAlone().awaitServing();
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE);
        Replay living = new ChangesClient(channels).replay(source.clientUrl, DEADLINE)) {
      // The lease of one hour has the lowest ID, so that the IDs are not in the order of the times.
      living.grant(0x10, 3600);
      for (int lease = 0x11; lease < 0x20; lease++) {
        living.grant(lease, lease == 0x15 ? 200 : 10);
      }
      fill(source.clientUrl);
      snapshot = EtcdTools.snapshot(source.clientUrl, shared.resolve("snapshot.db"));
    } finally {
      source.kill();
    }
  }

  private static void fill(String url) throws Exception {
    put(url, "/apart", "0");
    put(url, "/kept/by-hour", "10");
    for (int lease = 0x1f; lease > 0x10; lease--) {
      String id = Integer.toHexString(lease);
      put(url, "/short/first/" + id, id);
      put(url, "/short/again", id);
    }
    put(url, "/kept/moved", "11");
    put(url, "/kept/moved", "10");
    put(url, "/kept/let-go", "12");
    put(url, "/kept/let-go", "0");
  }

  private static void put(String url, String key, String lease) throws Exception {
    EtcdTools.etcdctl(url, "put", key, "value", "--lease=" + lease);
  }

  @AfterEach
  void endProcesses() {
    started.forEach(RealEtcd::kill);
  }

  /**
   * Each initial member restores by itself, and then all start together. The first has the hash
   * checked, so it uses a temporary etcd as earlier versions do.
   */
  private List<RealEtcd> restored(Duration age, String... names) throws Exception {
    for (String name : names) {
      started.add(new RealEtcd(name, dir, "http"));
    }
    List<Ballot.InitialMember> initialMembers =
        started.stream().map(m -> new Ballot.InitialMember(m.name, m.peerUrl)).toList();
    for (RealEtcd member : started) {
      Path dataDir = dir.resolve(member.name);
      Path prepared = dataDir.resolve("e2d/restore/prepared");
      try (EtcdRestorer restorer = RestoreBench.restorer(dataDir)) {
        boolean first = member.name.equals(names[0]);
        restorer.restore(
            new Request(
                snapshot,
                first,
                prepared,
                member.name,
                initialMembers,
                "fresh",
                1000,
                age,
                9000,
                known,
                9000,
                Optional.empty()));
        assertTrue(first || Files.notExists(dataDir.resolve("e2d/scratch")), "no etcd is needed");
        assertEquals(List.of("prepared"), RestoreBench.names(prepared.getParent()));
        restorer.adopt(prepared);
      }
    }
    String all = started.stream().map(RealEtcd::initialMember).collect(Collectors.joining(","));
    started.forEach(member -> member.start("new", all));
    started.forEach(RealEtcd::awaitServing);
    return started;
  }

  private static List<String> keys(RealEtcd member) throws Exception {
    return EtcdTools.etcdctl(member.clientUrl, "get", "/", "--prefix", "--keys-only")
        .lines()
        .filter(line -> !line.isEmpty())
        .toList();
  }

  @Test
  void initialMembersThatRestoreSeparatelyAgreeOnExpiredLeases() throws Exception {
    FileTime before = Files.getLastModifiedTime(shared);
    Set<EtcdTools.Content> contents = new HashSet<>();
    for (RealEtcd member : restored(AGE, "a", "b", "c")) {
      assertEquals(WITHOUT_SHORT_LEASES, keys(member));
      contents.add(EtcdTools.content(member.clientUrl));
      String leases = EtcdTools.etcdctl(member.clientUrl, "lease", "list");
      assertEquals("found 1 leases\n0000000000000010\n", leases);
    }
    assertEquals(1, contents.size(), contents.toString());
    assertEquals(
        before, Files.getLastModifiedTime(shared), "the backup may be on a read-only disk");
  }

  /** The first initial member uses a temporary etcd, and the others the writer. */
  @Test
  void whatIsKnownOfSingleLeasesOverrulesTheAge() throws Exception {
    known =
        new KnownLeases(
            List.of(
                new Lease(0x10, 3600, Fate.EXPIRED, KnownLeases.ANY_KEYS, KnownLeases.ANY_KEYS),
                new Lease(0x15, 200, Fate.ALIVE, KnownLeases.ANY_KEYS, KnownLeases.ANY_KEYS),
                new Lease(0x99, 500, Fate.ALIVE, KnownLeases.ANY_KEYS, KnownLeases.ANY_KEYS),
                new Lease(0x9a, 500, Fate.YOUNG, KnownLeases.ANY_KEYS, KnownLeases.ANY_KEYS)),
            true,
            false);

    for (RealEtcd member : restored(AGE, "a", "b", "c")) {
      assertEquals(List.of("/apart", "/kept/let-go", "/short/first/15"), keys(member));
      assertEquals(
          List.of("0000000000000015", "0000000000000099", "found 2 leases"),
          EtcdTools.etcdctl(member.clientUrl, "lease", "list").lines().sorted().toList());
    }
  }

  @Test
  void aSessionThatHasReleasedItsKeysGoesOnWithoutThemAtARaisedIndex() throws Exception {
    known =
        new KnownLeases(
                List.of(new Lease(0x10, 3600, Fate.ALIVE, 0, KnownLeases.ANY_KEYS)), true, false)
            .strictly();

    for (RealEtcd member : restored(AGE, "a", "b", "c")) {
      assertEquals(List.of("/apart", "/kept/let-go"), keys(member));
      assertEquals(
          "found 1 leases\n0000000000000010\n",
          EtcdTools.etcdctl(member.clientUrl, "lease", "list"));
      String status = EtcdTools.etcdctl(member.clientUrl, "endpoint", "status", "-w", "json");
      assertTrue(status.matches("(?s).*\"raftIndex\":90\\d\\d.*"), status);
    }
  }

  @Test
  void otherKeysOfAnUnrenewedLeaseMoveToOneThatNobodyKnows() throws Exception {
    long same = KnownLeases.share(Sha256.begin(), Bytes.of("/short/first/15").toArray());
    known =
        new KnownLeases(
                List.of(
                    new Lease(0x10, 3600, Fate.ALIVE, KnownLeases.ANY_KEYS, 0),
                    new Lease(0x15, 200, Fate.ALIVE, KnownLeases.ANY_KEYS, same),
                    new Lease(0x16, 10, Fate.ALIVE, 11, KnownLeases.ANY_KEYS),
                    new Lease(0x99, 500, Fate.ALIVE, KnownLeases.ANY_KEYS, 11)),
                true,
                false)
            .strictly();
    long found =
        Stream.of("/kept/by-hour", "/kept/moved")
            .mapToLong(key -> KnownLeases.share(Sha256.begin(), Bytes.of(key).toArray()))
            .sum();
    String heir = Long.toHexString(known.heir(0x10, 3600, found).orElseThrow());

    Set<String> contents = new HashSet<>();
    for (RealEtcd member : restored(AGE, "a", "b", "c")) {
      String url = member.clientUrl;
      assertEquals(
          List.of("0000000000000015", heir, "found 2 leases"),
          EtcdTools.etcdctl(url, "lease", "list").lines().sorted().toList());
      String lease = EtcdTools.etcdctl(url, "lease", "timetolive", heir, "--keys");
      assertTrue(
          lease.contains("TTL(3600s)")
              && lease.contains("/kept/by-hour")
              && lease.contains("/kept/moved"),
          lease);
      assertEquals(
          "value\n".repeat(5),
          EtcdTools.etcdctl(url, "get", "/", "--prefix", "--print-value-only"));
      String all = EtcdTools.etcdctl(url, "get", "/", "--prefix", "-w", "json");
      contents.add(EtcdTools.content(url) + all.substring(all.indexOf("kvs")));
    }
    assertEquals(1, contents.size(), contents.toString());
  }

  @Test
  void besideAnEarlierVersionAnUnrenewedLeaseKeepsItsKeys() throws Exception {
    known =
        new KnownLeases(
            List.of(new Lease(0x10, 3600, Fate.ALIVE, KnownLeases.ANY_KEYS, 0)), true, false);

    for (RealEtcd member : restored(AGE, "a", "b")) {
      assertEquals(WITHOUT_SHORT_LEASES, keys(member));
      assertEquals(
          "found 1 leases\n0000000000000010\n",
          EtcdTools.etcdctl(member.clientUrl, "lease", "list"));
    }
  }

  @Test
  void aRecentBackupKeepsItsLeases() throws Exception {
    RealEtcd member = restored(Duration.ofSeconds(9), "a").get(0);
    assertEquals(WITHOUT_SHORT_LEASES.size() + 16, keys(member).size());
  }
}
