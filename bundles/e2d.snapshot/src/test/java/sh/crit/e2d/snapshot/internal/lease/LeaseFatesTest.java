package sh.crit.e2d.snapshot.internal.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.LiveLease;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.snapshot.Backups.Basis;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Moment;

/** From the looks at a cluster's leases to those of a restored state. Times are seconds. */
class LeaseFatesTest {
  private final Map<Long, LiveLease> etcd = new HashMap<>();
  private final Map<Long, Long> paces = new HashMap<>();
  private final List<LeaseRecord> records = new ArrayList<>();
  private LeaseTracker tracker = new LeaseTracker(1, Optional.empty());
  private Optional<LeaseRecord> successor = Optional.empty();
  private long now;
  private long revision = 5;

  private void grant(long id, long ttl) {
    etcd.put(id, new LiveLease(id, ttl, Instant.ofEpochSecond(now + ttl)));
  }

  private void keepAlive(long id, long ttl, long pace) {
    grant(id, ttl);
    paces.put(id, pace);
  }

  /** Lets clients renew, leases run out, and the tracker look every ten seconds. */
  private void pass(long seconds) {
    for (long end = now + seconds; now < end; ) {
      now++;
      paces.forEach((id, pace) -> {
        if (now % pace == 0) {
          grant(id, etcd.get(id).ttlSeconds());
        }
      });
      etcd.values().removeIf(lease -> lease.deadline().getEpochSecond() <= now);
      if (now % 10 == 0) {
        records.add(
            tracker.recordPoll(List.copyOf(etcd.values()), new Moment(revision, now * 1000)));
      }
    }
  }

  private LeaseRecord last() {
    return records.get(records.size() - 1);
  }

  private Basis restore(long state, long lastWrite, long outage, boolean rewinds) {
    return new LeaseFates(state, lastWrite * 1000, (now + outage) * 1000, rewinds)
        .of(last(), successor, 0);
  }

  private long ttl(Basis basis, long id, long ttl, boolean hasKeys, long outage) {
    long age = now + outage - basis.asOf().orElseThrow().getEpochSecond();
    return basis.leases().strictly().restoredTtl(id, ttl, hasKeys ? 11 : 0, age);
  }

  private boolean isBack(long id, long ttl, long outage) {
    return ttl(restore(revision, 0, outage, false), id, ttl, true, outage) == ttl;
  }

  /** The cluster is lost at every second of several rounds of renewals. */
  @ParameterizedTest
  @CsvSource({"15,5", "10,3", "60,20", "120,40", "30,1", "300,100", "20,7"})
  void aLeaseThatIsKeptAliveIsBackForAsLongAsItWouldHaveLived(long ttl, long pace) {
    keepAlive(7, ttl, pace);
    pass(3 * ttl);

    for (int i = 0; i < 3 * pace + 20; i++) {
      pass(1);
      long left = etcd.get(7L).deadline().getEpochSecond() - now;
      assertTrue(isBack(7, ttl, left - 1), "lost at " + now);
      assertFalse(isBack(7, ttl, ttl + 10), "lost at " + now);
    }
  }

  @Test
  void aLeaseThatNobodyRenewsHasOnlyWhatWasLeftOfIt() {
    grant(7, 300);
    pass(280);

    assertEquals(300, ttl(restore(revision, 279, 19, false), 7, 300, true, 19));
    assertEquals(0, ttl(restore(revision, 279, 20, false), 7, 300, true, 20));
    assertEquals(
        Set.of(last().leases()),
        Set.copyOf(records.stream().map(LeaseRecord::leases).toList()),
        "no news");
  }

  @Test
  void aLeaseWhoseClientHasDiedIsNoLongerExpectedToBeRenewed() {
    keepAlive(7, 300, 100);
    pass(300);
    paces.clear();
    pass(200);

    assertTrue(isBack(7, 300, 99));
    assertFalse(isBack(7, 300, 100));
  }

  @Test
  void anElectionIsNoSignOfAClient() {
    grant(7, 300);
    pass(20);
    tracker = new LeaseTracker(1, Optional.of(last()));
    grant(7, 300);
    pass(20);

    assertFalse(isBack(7, 300, 280));
  }

  @Test
  void aRevokedLeaseReturnsOnlyWithAStateThatHasItsKeys() {
    grant(7, 300);
    pass(100);
    etcd.clear();
    revision++;
    pass(10);

    assertEquals(0, ttl(restore(6, 105, 5, false), 7, 300, false, 5));
    assertEquals(300, ttl(restore(5, 99, 5, true), 7, 300, true, 5));
    assertEquals(0, ttl(restore(5, 99, 200, true), 7, 300, true, 200), "it would have run out");
  }

  @Test
  void anIdThatIsUsedAgainIsAnotherLease() {
    grant(7, 20);
    grant(8, 20);
    pass(10);
    etcd.remove(8L);
    pass(10);

    Basis later = restore(9, 25, 30, false);
    assertEquals(900, ttl(later, 7, 900, true, 30));
    assertEquals(900, ttl(later, 8, 900, true, 30));
  }

  @Test
  void aLeaseWithoutKeysIsGrantedUnlessItsKeysMayBeAmongTheLostWrites() {
    grant(7, 300);
    pass(10);
    revision++;
    grant(8, 300);
    pass(10);

    assertEquals(Set.of(7L, 8L), alive(restore(6, 0, 5, false)));
    assertEquals(Set.of(7L), alive(restore(5, 0, 5, false)));
    assertEquals(300, ttl(restore(5, 0, 5, false), 8, 300, false, 5), "the backup has it");
  }

  private static Set<Long> alive(Basis basis) {
    return new TreeSet<>(basis.leases().alive().stream().map(KnownLeases.Lease::id).toList());
  }

  @Test
  void goingBackOnPurposeGivesNoLockToAPreviousHolder() {
    keepAlive(7, 60, 20);
    pass(300);
    revision++;
    pass(10);
    assertEquals(60, ttl(restore(5, 0, 5, true), 7, 60, true, 5), "the state held until just now");

    pass(100);
    assertEquals(0, ttl(restore(5, 0, 5, true), 7, 60, true, 5));
    assertEquals(60, ttl(restore(5, 0, 5, false), 7, 60, true, 5));
  }

  @Test
  void aLockThatWasReleasedInTheLostWritesDoesNotReturn() {
    keepAlive(7, 30, 10);
    keepAlive(8, 30, 10);
    keepAlive(9, 9000, 10);
    pass(100);
    assertEquals(Set.of(7L, 8L, 9L), Set.copyOf(tracker.locks(now * 1000)));
    records.add(
        tracker.withKeys(last(), Map.of(7L, 0L, 8L, 11L, 9L, 0L), new Moment(6, now * 1000)));

    assertFalse(isBackAt5(7, 30));
    assertTrue(isBackAt5(8, 30), "it has the keys that it had");
    assertFalse(isBackAt5(9, 9000));
    assertEquals(
        9000,
        restore(5, 0, 5, false).leases().restoredTtl(9, 9000, 11, 105),
        "as earlier versions do");
    assertEquals(Set.of(7L, 9L), alive(restore(5, 0, 5, false)), "their sessions go on");
  }

  @Test
  void aLockWhoseSessionWasClosedInTheLostWritesDoesNotReturn() {
    keepAlive(7, 300, 10);
    pass(30);
    paces.clear();
    etcd.clear();
    revision++;
    pass(10);
    assertFalse(isBackAt5(7, 300));
  }

  @Test
  void aLockThatWasReleasedAfterARestoreDoesNotReturnWithTheNext() {
    keepAlive(7, 300, 10);
    pass(30);
    assertTrue(isBackAt5(7, 300));
    successor = Optional.of(tracker.withKeys(last(), Map.of(7L, 0L), new Moment(9000, now * 1000)));
    assertFalse(isBackAt5(7, 300));
  }

  @Test
  void otherKeysOfALeaseThatNobodyRenewsMoveToAnHeir() {
    seeUnrenewed(Map.of(7L, 0L, 8L, 11L, 9L, 13L));

    for (boolean rewinds : List.of(false, true)) {
      Basis basis = restore(5, 0, 5, rewinds);
      KnownLeases known = KnownLeases.of(basis.leases().toBytes());
      assertEquals(basis.leases(), known);
      for (long id = 7; id <= 9; id++) {
        assertEquals(300, ttl(basis, id, 300, true, 5));
        assertEquals(id != 8, known.strictly().heir(id, 300, 11).isPresent());
        assertEquals(OptionalLong.empty(), known.heir(id, 300, 11), "as earlier versions do");
      }
      assertEquals(0, ttl(basis, 9, 300, false, 5), "its client must notice the loss");
      assertEquals(
          List.of(7L), known.strictly().alive().stream().map(KnownLeases.Lease::id).toList());
      assertEquals(3, known.alive().size(), "as earlier versions do");
    }
    assertEquals(
        OptionalLong.empty(),
        restore(6, 0, 5, false).leases().strictly().heir(7, 300, 11),
        "nothing is lost");
  }

  private void seeUnrenewed(Map<Long, Long> keys) {
    keys.keySet().forEach(id -> grant(id, 300));
    pass(10);
    records.add(tracker.withUnrenewedKeys(last(), keys, new Moment(++revision, now * 1000)));
  }

  @Test
  void theNextLeaderTakesAnUnrenewedLeaseForNoSession() throws IOException {
    seeUnrenewed(Map.of(7L, 13L));
    LeaseRecord read =
        LeaseRecord.readFrom(new DataInputStream(new ByteArrayInputStream(stored())));
    assertEquals(last(), read);

    tracker = new LeaseTracker(1, Optional.of(read));
    pass(10);

    assertEquals(List.of(), tracker.locks(now * 1000));
    assertTrue(restore(5, 0, 5, false).leases().strictly().heir(7, 300, 11).isPresent());
  }

  private byte[] stored() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    last().writeTo(new DataOutputStream(bytes));
    return bytes.toByteArray();
  }

  /** They would delete the keys of a living lease with another fingerprint. */
  @Test
  void earlierVersionsSeeNoFingerprintOfAnUnrenewedLease() throws IOException {
    seeUnrenewed(Map.of(7L, 13L));
    byte[] stored = stored();
    long[] entries = new long[12];
    ByteBuffer.wrap(stored, stored.length - 96, 96).asLongBuffer().get(entries);

    assertEquals(List.of(7L, -1L, 13L), List.of(entries[0], entries[4], entries[5]));
    assertEquals(
        List.of(7L, 0L, KnownLeases.ANY_KEYS), List.of(entries[6], entries[10], entries[11]));
    ByteBuffer sent = ByteBuffer.wrap(restore(5, 0, 5, false).leases().toBytes());
    assertEquals(
        List.of(0L, 7L, KnownLeases.ANY_KEYS),
        List.of(sent.getLong(1), sent.getLong(26), sent.getLong(43)));
  }

  @Test
  void aSessionIsStillOneBeforeItsFirstRenewalAfterARestore() {
    seeUnrenewed(Map.of(7L, 0L));
    successor = Optional.of(last());
    records.add(tracker.withKeys(last(), Map.of(7L, 11L), new Moment(6, now * 1000)));

    assertFalse(isBackAt5(7, 300));
  }

  private boolean isBackAt5(long id, long ttl) {
    return ttl(restore(5, 0, 5, false), id, ttl, true, 5) == ttl;
  }

  @Test
  void aRecordThatWasNotKeptUpEndsNoLeaseEarlierThanTheWritesDo() {
    grant(7, 600);
    pass(10);

    assertEquals(600, ttl(restore(9, 500, 700, false), 7, 600, true, 700));
    assertEquals(0, ttl(restore(9, 20, 600, false), 7, 600, true, 600), "it is current");
  }

  @Test
  void manyLeasesAreLookedAtLessOftenAndKeptForThatMuchLonger() {
    for (long id = 1; id <= 5000; id++) {
      grant(id, 30);
    }
    pass(10);

    assertEquals(Duration.ofSeconds(100), last().period());
    assertTrue(isBack(7, 30, 100));
    assertFalse(isBack(7, 30, 130));
  }
}
