package sh.crit.e2d.itests.appliance;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The writer of {@code itests/benchmarks/usage}. Each line of its input has a prefix, the number of
 * the first key, the number of keys, and the size of a key with its value. The keys are spread over
 * 5,000 namespaces.
 */
public final class UsageLoad {
  private static final int NAMESPACES = 5000;
  private static final int TRANSACTION_BYTES = 1_000_000;

  private UsageLoad() {}

  /** Takes the host and the port of a member. */
  public static void main(String[] arguments) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(arguments[0], Integer.parseInt(arguments[1]))
            .usePlaintext()
            .build();
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ", -1);
        int first = Integer.parseInt(words[1]);
        write(
            channel,
            words[0],
            first,
            first + Integer.parseInt(words[2]),
            Integer.parseInt(words[3]));
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private static void write(ManagedChannel channel, String prefix, int first, int end, int size) {
    byte[] value = new byte[size];
    new Random(1).nextBytes(value);
    TxnRequest.Builder all = TxnRequest.newBuilder();
    for (int i = first; i < end; i++) {
      ByteString key = ByteString.copyFromUtf8(prefix + "team-" + i % NAMESPACES + "/object-" + i);
      all.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(
                  PutRequest.newBuilder()
                      .setKey(key)
                      .setValue(ByteString.copyFrom(value, 0, size - key.size()))));
      if (i == end - 1 || all.getSuccessCount() >= TRANSACTION_BYTES / size) {
        var _ =
            KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES).txn(all.build());
        all.clear();
      }
    }
  }
}
