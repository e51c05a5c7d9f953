package sh.crit.e2d.itests.chaos.history;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import sh.crit.e2d.itests.chaos.cluster.Access;
import sh.crit.e2d.itests.chaos.cluster.EtcdConnection;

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
