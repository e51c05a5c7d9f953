package sh.crit.e2d.etcd.restore.internal.writer;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Sends random requests of every kind that changes keys or leases. */
final class RandomClient {
  /** No lease runs out during a test. */
  static final long SHORT_SECONDS = 10_000;

  private static final Gson GSON = new Gson();
  private static final int KEYS = 400;

  /** The seconds of every lease that was ever granted. */
  final Map<Long, Long> seconds = new HashMap<>();

  private final List<Long> leases = new ArrayList<>();
  private final Random random;

  RandomClient(Random random) {
    this.random = random;
  }

  static JsonObject call(RealEtcd etcd, String method, Map<String, ?> request) {
    return etcd.call(method, GSON.toJson(request));
  }

  void play(RealEtcd etcd, int requests) {
    for (int i = 0; i < requests; i++) {
      int key = random.nextInt(KEYS);
      switch (random.nextInt(12)) {
        case 0, 1 -> grant(etcd);
        case 2 -> revoke(etcd);
        case 3, 4 -> call(etcd, "kv/deleterange", range(key, key(key + 1 + random.nextInt(30))));
        case 5, 6, 7 -> call(etcd, "kv/txn", Map.of("success", mixed(key)));
        case 8 -> call(etcd, "kv/txn", Map.of("success", oneKeyAgain()));
        default -> call(etcd, "kv/put", put(key));
      }
    }
  }

  private void grant(RealEtcd etcd) {
    long id = (random.nextLong() >> random.nextInt(40)) | 1;
    seconds.put(id, SHORT_SECONDS + random.nextInt(2));
    leases.add(id);
    call(etcd, "lease/grant", Map.of("ID", "" + id, "TTL", seconds.get(id)));
  }

  private void revoke(RealEtcd etcd) {
    if (!leases.isEmpty()) {
      call(etcd, "lease/revoke", Map.of("ID", "" + leases.remove(random.nextInt(leases.size()))));
    }
  }

  private List<Object> mixed(int first) {
    List<Object> operations = new ArrayList<>();
    for (int key = Math.min(KEYS, first + random.nextInt(100)); key >= first; key--) {
      operations.add(
          random.nextInt(operations.size() + 1),
          random.nextInt(5) == 0
              ? Map.of("request_delete_range", range(key, ""))
              : Map.of("request_put", put(key)));
    }
    return operations;
  }

  /** etcd lets a transaction change a key twice if the range that deletes it has no end. */
  private List<Object> oneKeyAgain() {
    Object delete = Map.of("request_delete_range", range(KEYS - 5, "AA=="));
    return List.of(delete, Map.of("request_put", put(KEYS - 2)), delete)
        .subList(0, 2 + random.nextInt(2));
  }

  private Map<String, String> put(int key) {
    byte[] value = new byte[random.nextInt(1 << random.nextInt(random.nextInt(50) == 0 ? 19 : 14))];
    random.nextBytes(value);
    long lease =
        leases.isEmpty() || random.nextInt(3) > 0 ? 0 : leases.get(random.nextInt(leases.size()));
    return Map.of(
        "key", key(key), "value", Base64.getEncoder().encodeToString(value), "lease", "" + lease);
  }

  private static Map<String, String> range(int key, String end) {
    return Map.of("key", key(key), "range_end", end);
  }

  /** The keys ascend with their numbers. Neighbours differ only in how many zeros they end with. */
  private static String key(int number) {
    byte[] start = {(byte) (1 + number / 4 * 2)};
    return Base64.getEncoder().encodeToString(Arrays.copyOf(start, 1 << (number % 4 * 5 / 2)));
  }
}
