package sh.crit.e2d.db.internal.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Renews leases without retrying, so that a lease's holder notices in time that no member answers.
 */
public final class KeepAlive {
  private static final String DONE = "answered";

  private KeepAlive() {}

  /**
   * Renews a lease, and checks that its key still exists.
   *
   * @param key a key bound to the lease, which no other client writes
   * @param createRevision the revision at which the key was created
   * @return the lease's TTL in seconds, counted from when the request was sent; 0 if the lease or
   *     the key no longer exists
   * @throws StreamBrokenException if the current member did not answer in time; the next attempt
   *     goes to another member
   */
  public static long renewAndCheckKey(
      Etcd etcd, long lease, ByteString key, long createRevision, long timeoutMillis)
      throws StreamBrokenException, InterruptedException {
    LibraryCheck.requireStreams();
    ManagedChannel channel = etcd.channel();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    try {
      long seconds = renew(channel, lease, end);
      // Somebody may have deleted the key, while its lease still exists.
      return seconds > 0 && isThere(etcd, channel, key, createRevision, end) ? seconds : 0;
    } catch (StatusException e) {
      etcd.switchAwayFrom(channel);
      throw new StreamBrokenException(e);
    } catch (StatusRuntimeException e) {
      etcd.switchAwayFrom(channel);
      throw new StreamBrokenException(e.getStatus().asException());
    } catch (TimeoutException e) {
      etcd.switchAwayFrom(channel);
      throw new StreamBrokenException("no answer within " + timeoutMillis + " ms");
    }
  }

  private static long renew(ManagedChannel channel, long lease, long end)
      throws StatusException, TimeoutException, InterruptedException {
    BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
        LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    try {
      LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
      LeaseKeepAliveResponse answer =
          call.write(request, left(end), TimeUnit.NANOSECONDS)
              ? call.read(left(end), TimeUnit.NANOSECONDS)
              : null;
      if (answer == null) {
        throw new TimeoutException();
      }
      return answer.getTTL();
    } finally {
      call.cancel(DONE, null);
    }
  }

  private static boolean isThere(
      Etcd etcd, ManagedChannel channel, ByteString key, long createRevision, long end) {
    RangeRequest request = RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build();
    List<KeyValue> found =
        etcd.asUser(
                channel,
                () -> Etcd.kv(channel, TimeUnit.NANOSECONDS.toMillis(left(end)) + 1).range(request))
            .getKvsList();
    return !found.isEmpty() && found.get(0).getCreateRevision() == createRevision;
  }

  private static long left(long end) {
    return Math.max(1, end - System.nanoTime());
  }
}
