package sh.crit.e2d.itests.harness.history;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;

/** Checks after all faults that every member has all acknowledged writes. */
public final class Audit {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final int PAGE = 5000;
  private static final ByteString NEXT = ByteString.copyFrom(new byte[1]);

  private Audit() {}

  /**
   * Adds violations to the history.
   *
   * @return how many acknowledged writes are missing on some member
   */
  public static long of(History history, List<EtcdConnection> members) {
    List<Ack> acks = history.acks();
    long revision = members.get(0).get("audit", DEADLINE).getHeader().getRevision();
    TreeSet<String> lost = new TreeSet<>();
    TreeSet<Integer> hashes = new TreeSet<>();
    for (EtcdConnection member : members) {
      Map<String, Long> held = read(member, revision);
      for (Ack ack : acks) {
        Long at = held.get(ack.key());
        if (at == null || at != ack.revision()) {
          lost.add(ack.key());
          history.violate(
              "%s has %s at revision %s, acknowledged at %d"
                  .formatted(member, ack.key(), at, ack.revision()));
        }
      }
      hashes.add(member.hash(revision, DEADLINE).getHash());
    }
    if (hashes.size() > 1) {
      history.violate("the members differ at revision " + revision + ": " + hashes);
    }
    return lost.size();
  }

  /**
   * Finds the end of the copy with which the cluster continued, after data was lost or restored.
   *
   * @param safe how many of the first acknowledged writes that copy certainly had
   */
  public static void afterLoss(History history, EtcdConnection member, long safe) {
    long revision = member.get("audit", DEADLINE).getHeader().getRevision();
    history.resume(read(member, revision), safe);
  }

  /**
   * Checks that a restored copy has the acknowledged writes up to a revision, and nothing else that
   * the original did not have then.
   *
   * @param original a member of the cluster, unless that is lost
   * @return the number of its keys
   */
  public static int ofCopy(
      History history, EtcdConnection copy, long revision, Optional<EtcdConnection> original) {
    Map<String, Long> held = read(copy, 0);
    Map<String, Long> expected = new HashMap<>();
    original.ifPresent(member -> expected.putAll(read(member, revision)));
    history.acks().stream()
        .filter(ack -> ack.revision() <= revision)
        .forEach(ack -> expected.put(ack.key(), ack.revision()));
    TreeSet<String> keys = new TreeSet<>(expected.keySet());
    held.keySet().stream()
        .filter(key -> original.isPresent() || held.get(key) > revision)
        .forEach(keys::add);
    // Its lease may have run out in the copy.
    keys.remove(LockHolder.KEY.toStringUtf8());
    for (String key : keys) {
      if (!Objects.equals(held.get(key), expected.get(key))) {
        history.violate(
            "the copy of revision %d has %s at revision %s instead of %s"
                .formatted(revision, key, held.get(key), expected.get(key)));
      }
    }
    return held.size();
  }

  /** Returns the revision of the last write of the clients that a member has. */
  public static long lastWrite(EtcdConnection member) {
    return read(member, 0).values().stream().reduce(0L, Math::max);
  }

  private static Map<String, Long> read(EtcdConnection member, long revision) {
    Map<String, Long> held = new HashMap<>();
    ByteString from = Access.FIRST;
    while (true) {
      RangeRequest request =
          RangeRequest.newBuilder()
              .setKey(from)
              .setRangeEnd(Access.BEHIND)
              .setRevision(revision)
              .setLimit(PAGE)
              .setKeysOnly(true)
              .build();
      RangeResponse page = member.range(request, DEADLINE);
      for (KeyValue kv : page.getKvsList()) {
        held.put(kv.getKey().toStringUtf8(), kv.getModRevision());
        from = kv.getKey().concat(NEXT);
      }
      if (!page.getMore()) {
        return held;
      }
    }
  }
}
