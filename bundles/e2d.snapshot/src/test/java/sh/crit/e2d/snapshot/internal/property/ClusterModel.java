package sh.crit.e2d.snapshot.internal.property;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import sh.crit.e2d.snapshot.internal.property.Gateway.Keys;
import sh.crit.e2d.snapshot.internal.property.Gateway.Users;
import sh.crit.e2d.snapshot.internal.property.Gateway.Value;

/** All that the clients of one cluster have seen, and what a restore of it must therefore have. */
final class ClusterModel {
  /** A lease that runs out so close to a restore may be there or not. */
  private static final Duration DOUBT = Duration.ofSeconds(30);

  final TreeMap<Long, Moment> moments = new TreeMap<>();
  final List<Lease> leases = new ArrayList<>();

  /**
   * The cluster at one revision.
   *
   * @param users all that it had in turn
   */
  record Moment(Keys keys, List<Users> users, Instant begin) {}

  /** One grant. Its ID may be used again after it has ended. */
  static final class Lease {
    final long id;
    final long ttl;
    final long since;
    Instant deadline;
    boolean keptAlive;
    boolean ended;

    Lease(long id, long ttl, long since) {
      this.id = id;
      this.ttl = ttl;
      this.since = since;
    }
  }

  void see(Keys keys, Users users, Instant now) {
    moments
        .computeIfAbsent(keys.revision(), r -> new Moment(keys, new ArrayList<>(), now))
        .users()
        .add(users);
  }

  long revision() {
    return moments.lastKey();
  }

  Users users() {
    List<Users> last = moments.lastEntry().getValue().users();
    return last.get(last.size() - 1);
  }

  List<Lease> living() {
    return leases.stream().filter(lease -> !lease.ended).toList();
  }

  /**
   * Checks the keys and leases of a cluster that was restored to a revision of this one.
   *
   * @param ordered whether the later states were given up on purpose
   */
  void check(long revision, boolean ordered, Instant now, Keys keys, Map<Long, Long> leased) {
    Map<String, Value> expected =
        new TreeMap<>(moments.floorEntry(revision).getValue().keys().values());
    Map<String, Value> found = new TreeMap<>(keys.values());
    Map<Long, Long> restored = new TreeMap<>(leased);
    if (ordered || revision < revision()) {
      undoMoves(expected, found, restored);
    }
    List<Long> used = expected.values().stream().map(Value::lease).toList();
    expected.values().removeIf(value -> value.lease() != 0 && !restored.containsKey(value.lease()));
    assertEquals(expected, found, "the keys");
    for (long id : leases.stream().map(lease -> lease.id).distinct().toList()) {
      List<Lease> grants = leases.stream().filter(lease -> lease.id == id).toList();
      Lease last = grants.get(grants.size() - 1);
      if (revision == revision()) {
        checkLease(
            last,
            last.ended ? Instant.EPOCH : last.deadline,
            last.ended ? Instant.EPOCH : last.deadline,
            now,
            restored);
      } else if (used.contains(id) && last.since < revision) {
        checkEarlier(last, revision, ordered, now, restored);
      }
    }
    assertEquals(
        List.of(),
        restored.keySet().stream()
            .filter(id -> leases.stream().noneMatch(l -> l.id == id))
            .toList());
  }

  /** A lease may have ended after all its keys moved to a new one, which then stands for it. */
  private void undoMoves(
      Map<String, Value> expected, Map<String, Value> found, Map<Long, Long> restored) {
    expected.forEach((key, was) -> {
      long heir = found.getOrDefault(key, was).lease();
      if (was.lease() != 0
          && !restored.containsKey(was.lease())
          && restored.containsKey(heir)
          && leases.stream().noneMatch(lease -> lease.id == heir)) {
        restored.put(was.lease(), restored.remove(heir));
        found.replaceAll(
            (k, now) -> now.lease() == heir ? new Value(now.text(), was.lease()) : now);
      }
    });
  }

  private void checkEarlier(
      Lease lease, long revision, boolean ordered, Instant now, Map<Long, Long> restored) {
    Instant least = lease.deadline;
    Instant most = lease.deadline;
    if (ordered || !keysOf(lease, revision).equals(keysOf(lease, revision()))) {
      least =
          earlier(least, moments.floorEntry(revision).getValue().begin().plusSeconds(lease.ttl));
    }
    if (ordered) {
      most = earlier(most, moments.higherEntry(revision).getValue().begin().plusSeconds(lease.ttl));
    }
    checkLease(lease, least, most, now, restored);
  }

  private List<String> keysOf(Lease lease, long revision) {
    Map<String, Value> values = moments.floorEntry(revision).getValue().keys().values();
    return values.keySet().stream().filter(key -> values.get(key).lease() == lease.id).toList();
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  private static void checkLease(
      Lease lease, Instant least, Instant most, Instant now, Map<Long, Long> restored) {
    String which =
        "lease %d of %d s, which runs out at %s; it is %s"
            .formatted(lease.id, lease.ttl, lease.deadline, now);
    if (least.isAfter(now.plus(DOUBT))) {
      assertNotNull(restored.get(lease.id), "lost: " + which);
      assertEquals(lease.ttl, restored.get(lease.id), which);
    } else if (most.isBefore(now.minus(DOUBT))) {
      assertFalse(restored.containsKey(lease.id), "back: " + which);
    }
  }
}
