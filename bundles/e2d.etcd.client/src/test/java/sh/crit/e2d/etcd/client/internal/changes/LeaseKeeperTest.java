package sh.crit.e2d.etcd.client.internal.changes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Keeps very many leases alive without unnecessary messages. */
class LeaseKeeperTest {
  private static final long SHORT = 2;
  private static final long LONG = 3600;

  private final Line line = new Line();
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void leasesAreRenewedInTime() {
    try (LeaseKeeper keeper = new LeaseKeeper(line, () -> {}, nanos::get)) {
      keeper.add(LONG);
      keeper.add(SHORT);
      await().until(() -> line.asked.size() == 2);
      for (int round = 1; round <= 3; round++) {
        nanos.addAndGet(Duration.ofSeconds(SHORT).toNanos() / 3 - 1);
        // A new lease is renewed at once, which shows that the keeper has seen the time.
        long witness = LONG + round;
        keeper.add(witness);
        await().until(() -> line.asked.contains(witness));
        assertEquals(round, Collections.frequency(line.asked, SHORT), "not more often than needed");

        nanos.incrementAndGet();
        int renewals = round + 1;
        await().until(() -> Collections.frequency(line.asked, SHORT) == renewals);
      }
      assertEquals(1, Collections.frequency(line.asked, LONG));
    }
  }

  @Test
  void eachCallHasOneRenewalUnderWay() {
    line.waits = true;
    try (LeaseKeeper keeper = new LeaseKeeper(line, () -> {}, nanos::get)) {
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
