package sh.crit.e2d.itests.benchmarks.backup;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.Future;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.Deadline;
import sh.crit.e2d.etcd.internal.tls.PemFiles;

/** The client of {@code itests/benchmarks/restore}. */
final class RestoreLoad {
  private static final int VALUE_BYTES = 1000;
  private static final int PUTS = 100;
  private static final int KEYS_IN_A_RANGE = 2000;

  private final KVGrpc.KVFutureStub kv;
  private final int keys;
  private final Random random = new Random(1);
  private final Deque<Future<?>> underWay = new ArrayDeque<>();

  private RestoreLoad(KVGrpc.KVFutureStub kv, int keys) {
    this.kv = kv;
    this.keys = keys;
  }

  /**
   * {@code fill URL KEYS}; {@code change URL KEYS}, which reads a number from each line of its
   * input, makes so many revisions, and repeats the line; {@code digest URL KEYS}, which prints a
   * hash of the keys with their values, versions and revisions.
   */
  public static void main(String[] args) throws Exception {
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      var channel = channels.open(args[1], Deadline.after(Duration.ofMinutes(1))).channel();
      RestoreLoad load = new RestoreLoad(KVGrpc.newFutureStub(channel), Integer.parseInt(args[2]));
      switch (args[0]) {
        case "fill" -> load.fill();
        case "change" -> load.change();
        case "digest" -> System.out.println(load.digest());
        default -> throw new IllegalArgumentException(args[0]);
      }
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("/registry/pods/worker-" + (1_000_000_000 + number));
  }

  private PutRequest put(int number) {
    byte[] value = BackupBench.value(random, number, VALUE_BYTES);
    return PutRequest.newBuilder()
        .setKey(key(number))
        .setValue(ByteString.copyFrom(value, 0, VALUE_BYTES))
        .build();
  }

  private void awaitAllBut(int calls) throws Exception {
    while (underWay.size() > calls) {
      underWay.remove().get();
    }
  }

  private void fill() throws Exception {
    for (int first = 0; first < keys; first += PUTS) {
      TxnRequest.Builder all = TxnRequest.newBuilder();
      for (int number = first; number < Math.min(keys, first + PUTS); number++) {
        all.addSuccessBuilder().setRequestPut(put(number));
      }
      underWay.add(kv.txn(all.build()));
      awaitAllBut(8);
    }
    awaitAllBut(0);
  }

  private void change() throws Exception {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    random.setSeed(2);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      for (int left = Integer.parseInt(line); left > 0; left--) {
        underWay.add(kv.put(put(random.nextInt(keys))));
        awaitAllBut(500);
      }
      awaitAllBut(0);
      System.out.println(line);
    }
  }

  private String digest() throws Exception {
    MessageDigest sha256 = Sha256.begin();
    long found = 0;
    for (int first = 0; first < keys; first += KEYS_IN_A_RANGE) {
      RangeRequest range =
          RangeRequest.newBuilder()
              .setKey(key(first))
              .setRangeEnd(key(first + KEYS_IN_A_RANGE))
              .build();
      for (KeyValue each : kv.range(range).get().getKvsList()) {
        sha256.update(each.toByteArray());
        found++;
      }
    }
    return found + " keys with the hash " + Sha256.hex(sha256.digest());
  }
}
