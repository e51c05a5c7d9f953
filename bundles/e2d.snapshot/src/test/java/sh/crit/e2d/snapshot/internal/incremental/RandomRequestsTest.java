package sh.crit.e2d.snapshot.internal.incremental;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.snapshot.internal.incremental.ChangePath.delete;
import static sh.crit.e2d.snapshot.internal.incremental.ChangePath.nested;
import static sh.crit.e2d.snapshot.internal.incremental.ChangePath.put;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.Replication.Changes;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;

/**
 * Whatever etcd accepts is restored and reaches a standby. Other requests are tried with {@code
 * -De2d.requests.seed} and {@code -De2d.requests.count}.
 */
@Tag("long")
class RandomRequestsTest {
  private static final long SEED = Long.getLong("e2d.requests.seed", 1);
  private static final int COUNT = Integer.getInteger("e2d.requests.count", 600);

  /** They lie before, among and after the keys of e2d. */
  private static final List<String> KEYS =
      List.of("\0", "!", "/", "/_e2d/own", "/_e2e", "a", "a\0", "b", "c", "d", "\u00ff");

  private final Random random = new Random(SEED);
  private final List<Long> leases = new ArrayList<>();
  private final Set<String> forms = new HashSet<>();

  @Test
  void aRestoreAndAStandbyEqualTheEtcdThatTookThem(@TempDir Path dir) throws Exception {
    try (ChangePath path = new ChangePath(dir)) {
      path.send(put("a", "0", 0));
      path.send(delete("\0", "\0"), put("a", "1", 0));
      for (int i = 0; i < COUNT; i++) {
        request(path);
      }
      path.record();

      path.assertRestored("seed " + SEED);
      for (Chunk chunk : path.chain().chunks()) {
        mirror(path, path.read(chunk));
      }
      assertEquals(Optional.empty(), path.mirror.localChange(path.state()));
      assertTrue(forms.containsAll(Set.of("DP", "PD", "DPD", "large")), forms::toString);
    }
  }

  private void mirror(ChangePath path, Changes changes) throws E2dException {
    List<Revision> all = changes.revisions();
    all.forEach(this::noteForms);
    for (int begin = 0, end; begin < all.size(); begin = end) {
      end = Math.min(all.size(), begin + (random.nextInt(10) == 0 ? 20 : 1 + random.nextInt(2)));
      path.mirror.apply(path.state(), all.subList(begin, end), changes.ttls());
      path.assertMirrored(all.get(end - 1).number(), "seed " + SEED);
    }
  }

  private void noteForms(Revision revision) {
    Map<Bytes, String> byKey = new HashMap<>();
    for (Change change : revision.changes()) {
      byKey.merge(change.key(), change instanceof Put ? "P" : "D", String::concat);
    }
    forms.addAll(byKey.values());
    if (byKey.size() > 256) {
      forms.add("large");
    }
  }

  private void request(ChangePath path) throws E2dException {
    int kind = random.nextInt(20);
    if (leases.size() < 2) {
      leases.add(path.bench.etcd.grant(3600));
    } else if (kind == 0) {
      path.bench.etcd.revoke(leases.remove(random.nextInt(leases.size())));
    } else if (kind == 1) {
      send(path, List.of(many()));
    } else if (kind == 2) {
      send(path, List.of(operation(1), many(), nested(operations(1))));
    } else if (kind == 3) {
      String key = key();
      send(
          path,
          List.of(
              delete(key(), "\0"),
              nested(List.of(put(key, "", 0))),
              nested(List.of(delete(key, "")))));
    } else {
      send(path, operations(2));
    }
  }

  private static void send(ChangePath path, List<RequestOp> operations) throws E2dException {
    try {
      path.send(operations.toArray(RequestOp[]::new));
    } catch (StatusRuntimeException e) {
      // Many of them have a duplicate key, or keep the value of a key that does not exist.
      assertEquals(Status.Code.INVALID_ARGUMENT, e.getStatus().getCode(), e::toString);
    }
  }

  /** Puts so many keys that ranges and kept values are used to apply them. */
  private RequestOp many() {
    String prefix = random.nextBoolean() ? "!" : "b";
    long lease = lease();
    int step = 1 + random.nextInt(2);
    return nested(
        IntStream.range(0, 300)
            .mapToObj(i -> put(prefix + i * step, value(), random.nextInt(9) == 0 ? 0 : lease))
            .toList());
  }

  private List<RequestOp> operations(int depth) {
    return Stream.generate(() -> operation(depth)).limit(1 + random.nextInt(3)).toList();
  }

  private RequestOp operation(int depth) {
    return switch (random.nextInt(depth > 0 ? 12 : 8)) {
      case 0 -> delete(key(), "");
      case 1 -> delete(key(), key());
      case 2 -> delete(key(), "\0");
      case 3 -> keeping();
      case 4, 5, 6, 7 -> put(key(), value(), lease());
      default -> conditional(depth - 1);
    };
  }

  private RequestOp keeping() {
    PutRequest.Builder put = LiveEtcd.putting(key(), value(), lease()).toBuilder();
    int kept = 1 + random.nextInt(3);
    if ((kept & 1) != 0) {
      put.clearValue().setIgnoreValue(true);
    }
    if ((kept & 2) != 0) {
      put.clearLease().setIgnoreLease(true);
    }
    return put(put);
  }

  private RequestOp conditional(int depth) {
    Compare.Builder missing =
        Compare.newBuilder().setKey(ByteString.copyFromUtf8(key())).setVersion(0);
    return RequestOp.newBuilder()
        .setRequestTxn(
            TxnRequest.newBuilder()
                .addCompare(missing)
                .addAllSuccess(operations(depth))
                .addAllFailure(operations(depth)))
        .build();
  }

  private String key() {
    return random.nextInt(6) == 0
        ? (random.nextBoolean() ? "!" : "b") + random.nextInt(300)
        : KEYS.get(random.nextInt(KEYS.size()));
  }

  private String value() {
    return Integer.toString(random.nextInt(2)).repeat(random.nextInt(3) * 20);
  }

  private long lease() {
    return random.nextBoolean() ? 0 : leases.get(random.nextInt(leases.size()));
  }
}
