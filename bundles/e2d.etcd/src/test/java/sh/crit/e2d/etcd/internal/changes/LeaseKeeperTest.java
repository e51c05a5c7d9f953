package sh.crit.e2d.etcd.internal.changes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Keeps very many leases alive without unnecessary messages. */
class LeaseKeeperTest {
  private static final long SHORT = 2;
  private static final long LONG = 3600;

  private final Line line = new Line();

  @Test
  void leasesAreRenewedInTime() {
    try (LeaseKeeper keeper = new LeaseKeeper(line, () -> {})) {
      long begin = System.nanoTime();
      keeper.add(LONG);
      keeper.add(SHORT);
      await().until(() -> Collections.frequency(line.asked, SHORT) >= 4);
      assertTrue(System.nanoTime() - begin > 1_500_000_000L, "not more often than needed");
      assertEquals(1, Collections.frequency(line.asked, LONG));
    }
  }

  @Test
  void eachCallHasOneRenewalUnderWay() {
    line.waits = true;
    try (LeaseKeeper keeper = new LeaseKeeper(line, () -> {})) {
      for (long lease = 1; lease <= 100; lease++) {
        keeper.add(LONG + lease);
      }
      await().until(() -> line.asked.size() >= LeaseKeeper.CALLS);
      assertEquals(LeaseKeeper.CALLS, line.asked.size());
      line.waits = false;
      line.answers.forEach(Runnable::run);
      await().until(() -> line.asked.size() == 100);
    }
  }

  /** An etcd without a network. The ID of each lease is also its time to live. */
  private static final class Line extends Channel {
    final List<Long> asked = new CopyOnWriteArrayList<>();
    final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();
    volatile boolean waits;

    @Override
    public String authority() {
      return "etcd";
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      return new ClientCall<>() {
        private Listener<A> listener;

        @Override
        public void start(Listener<A> caller, Metadata headers) {
          listener = caller;
        }

        @Override
        public void sendMessage(Q message) {
          long lease = ((LeaseKeepAliveRequest) message).getID();
          Runnable answer =
              () ->
                  listener.onMessage(
                      method.parseResponse(
                          LeaseKeepAliveResponse.newBuilder()
                              .setID(lease)
                              .setTTL(lease)
                              .build()
                              .toByteString()
                              .newInput()));
          if (waits) {
            answers.add(answer);
          } else {
            answer.run();
          }
          asked.add(lease);
        }

        @Override
        public void request(int messages) {}

        @Override
        public void halfClose() {}

        @Override
        public void cancel(String message, Throwable cause) {}
      };
    }
  }
}
