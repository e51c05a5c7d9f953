package sh.crit.e2d.etcd.client.internal.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.client.internal.TestClients;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.LocalChange;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.testkit.etcd.Etcdctl;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Fences a real etcd, and applies the changes of a primary to it. */
@Tag("long")
class StandbyCallsTest {

  private static final long BEGIN = 1;
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  @TempDir Path dir;
  private RealEtcd etcd;
  private EtcdClient client;
  private EtcdStandby standby;
  private String url;

  @BeforeEach
  void start() throws E2dException {
    etcd = new RealEtcd("n1", dir, "http");
    etcd.start("new", etcd.initialMember()).awaitServing();
    url = etcd.clientUrl;
    client = TestClients.of(PemFiles.NONE);
    standby = client.standby(DEADLINE);
    assertTrue(standby.setRole(url, state(), "standby", Optional.of(new Position(BEGIN, 0))));
  }

  @AfterEach
  void stop() {
    client.close();
    etcd.kill();
  }

  private State state() throws E2dException {
    return standby.read(List.of(url));
  }

  private String etcdctl(String... arguments) throws Exception {
    return Etcdctl.run(url, arguments).strip();
  }

  private static Revision revision(long after, Change change) {
    return new Revision(BEGIN + after, Instant.ofEpochMilli(after), List.of(change));
  }

  private static Put put(String key, long version, long lease) {
    return new Put(Bytes.of(key), Bytes.of("v" + version), lease, 0, version);
  }

  @Test
  void twoNodesApplyEachRevisionOnceAndInOrder() throws Exception {
    List<Revision> all =
        IntStream.rangeClosed(1, 600).mapToObj(i -> revision(i, put("key", i, 0))).toList();
    State before = state();
    FutureTask<Boolean> other =
        new FutureTask<>(() -> {
          standby.mirror(url).apply(before, all, Map.of());
          return true;
        });
    new Thread(other).start();
    EtcdStandby.Mirror mirror = standby.mirror(url);

    mirror.apply(before, all, Map.of());

    assertTrue(other.get());
    assertEquals(new Position(BEGIN + 600, 600), state().position());
    assertEquals(before.revision() + 600, state().revision());
    assertEquals("v600", etcdctl("get", "key", "--print-value-only"));
    assertEquals(Optional.empty(), mirror.localChange(state()));
  }

  @Test
  void revisionsShareATransactionUnlessThatChangesVersionsOrQueues() throws Exception {
    List<Revision> all =
        List.of(
            revision(1, put("a", 1, 0)),
            revision(2, put("lock/1", 1, 7)),
            revision(3, put("b", 1, 0)),
            revision(4, put("lock/2", 1, 8)),
            revision(5, put("a", 2, 0)),
            revision(6, new Delete(Bytes.of("a"))));

    assertEquals(all.subList(0, 2), LiveMirror.shared(all, 2));
    assertEquals(all.subList(0, 3), LiveMirror.shared(all, 9));
    assertEquals(all.subList(3, 5), LiveMirror.shared(all.subList(3, 6), 9));
  }

  @Test
  void appliesNothingThatDoesNotFitOrComesAfterAChangeOfTheRole() throws Exception {
    State before = state();
    EtcdStandby.Mirror mirror = standby.mirror(url);

    E2dException misfit =
        assertThrows(
            E2dException.class,
            () -> mirror.apply(before, List.of(revision(1, put("key", 2, 0))), Map.of()));
    assertTrue(standby.setRole(url, before, "primary", Optional.empty()));
    mirror.apply(before, List.of(revision(1, put("key", 1, 0))), Map.of());

    assertEquals(ErrorCode.PRECONDITION_FAILED, misfit.code());
    assertFalse(standby.setRole(url, before, "another", Optional.empty()));
    assertEquals("", etcdctl("get", "key"));
  }

  @Test
  void tellsAWriteFromALeaseThatRanOut() throws Exception {
    standby.mirror(url).apply(state(), List.of(revision(1, put("lock", 1, 7))), Map.of(7L, 600L));
    etcdctl("put", "/_e2d/lock/orders", "of this cluster");
    assertEquals(Optional.empty(), standby.mirror(url).localChange(state()));

    standby.expireLeases(url, state(), Duration.ofSeconds(599));
    assertEquals(Optional.empty(), standby.mirror(url).localChange(state()));
    standby.expireLeases(url, state(), Duration.ofMinutes(10));
    assertTrue(standby.mirror(url).localChange(state()).orElseThrow().expired());

    standby.mirror(url).apply(state(), List.of(revision(2, put("next", 1, 0))), Map.of());
    etcdctl("del", "next");
    assertEquals(
        Optional.of(new LocalChange(Bytes.of("next"), state().revision(), false)),
        standby.mirror(url).localChange(state()));
  }

  @Test
  void aFailoverFreesOnlyTheLocksThatWereReleasedInTheLostWrites() throws Exception {
    List<Revision> locks =
        List.of(revision(1, put("released", 1, 7)), revision(2, put("held", 1, 8)));
    standby.mirror(url).apply(state(), locks, Map.of(7L, 600L, 8L, 600L));
    long held = KnownLeases.share(Sha256.begin(), Bytes.of("held").toArray());
    List<KnownLeases.Lease> last =
        List.of(
            new KnownLeases.Lease(7, 600, KnownLeases.Fate.ALIVE, 0, KnownLeases.ANY_KEYS),
            new KnownLeases.Lease(8, 600, KnownLeases.Fate.ALIVE, held, KnownLeases.ANY_KEYS),
            new KnownLeases.Lease(9, 600, KnownLeases.Fate.ALIVE, 11, KnownLeases.ANY_KEYS));
    long reached = state().position().revision();

    standby.releaseLocks(url, state(), new LastSessions(reached, last));
    assertTrue(etcdctl("get", "released").contains("released"));
    standby.releaseLocks(url, state(), new LastSessions(reached + 1, last));

    assertEquals("", etcdctl("get", "released"));
    assertTrue(etcdctl("get", "held").contains("held"));
    assertTrue(etcdctl("lease", "timetolive", "7").contains("TTL(600s)"));
  }

  @Test
  void aFailoverMovesOtherKeysOfAnUnrenewedLease() throws Exception {
    standby
        .mirror(url)
        .apply(state(), List.of(revision(1, put("doubtful", 1, 7))), Map.of(7L, 600L));
    String before = etcdctl("get", "doubtful");
    KnownLeases.Lease last =
        new KnownLeases.Lease(7, 600, KnownLeases.Fate.ALIVE, KnownLeases.ANY_KEYS, 0);

    standby.releaseLocks(url, state(), new LastSessions(Long.MAX_VALUE, List.of(last)));

    String heir =
        Long.toHexString(
            last.heir(KnownLeases.share(Sha256.begin(), Bytes.of("doubtful").toArray())));
    assertEquals(before, etcdctl("get", "doubtful"));
    assertEquals(List.of("found 1 leases", heir), etcdctl("lease", "list").lines().toList());
    assertTrue(
        etcdctl("lease", "timetolive", heir, "--keys").matches("(?s).*TTL.600s.*doubtful.*"));
  }

  @Test
  void aFenceStopsAllWritesUntilTheLastIsLifted() throws Exception {
    etcdctl("put", "key", "kept");
    assertInstanceOf(EtcdLock.Answer.Taken.class, takeLock());
    standby.fence(url, 1);
    standby.fence(url, EtcdStandby.HIGHEST_FENCE);
    standby.lift(url, 1);

    assertEquals(Set.of(EtcdStandby.HIGHEST_FENCE), state().fences());
    for (String call : List.of("put key lost", "del key", "lease grant 60")) {
      assertThrows(AssertionError.class, () -> etcdctl(call.split(" ", -1)), call);
    }
    assertEquals("kept", etcdctl("get", "key", "--print-value-only"));
    assertInstanceOf(EtcdLock.Answer.Full.class, takeLock());
    assertThrows(E2dException.class, () -> client.cluster().acceptWrites(List.of(url), DEADLINE));

    standby.lift(url, EtcdStandby.HIGHEST_FENCE);
    assertEquals("1", etcdctl("del", "key"));
  }

  private EtcdLock.Answer takeLock() throws E2dException {
    return TestClients.lock(client).take(List.of(url), "test", Duration.ofMinutes(5), DEADLINE);
  }

  @Test
  void listsChangedKeysAlsoAfterACompaction() throws Exception {
    etcdctl("put", "same", "v");
    etcdctl("put", "gone", "v");
    long since = state().revision();
    for (String call : List.of("put new v", "put passing v", "del passing", "del gone")) {
      etcdctl(call.split(" ", -1));
    }
    List<Change> changed = new ArrayList<>();

    assertTrue(standby.changedAfter(url, since, changed::add));
    assertEquals(
        List.of(Bytes.of("new"), Bytes.of("gone")), changed.stream().map(Change::key).toList());
    assertInstanceOf(Delete.class, changed.get(1));

    etcdctl("compact", Long.toString(state().revision()));
    changed.clear();
    assertFalse(standby.changedAfter(url, since, changed::add));
    assertEquals(List.of(Bytes.of("new")), changed.stream().map(Change::key).toList());
  }
}
