package sh.crit.e2d.itests.harness.history;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Repeater;
import sh.crit.e2d.itests.harness.Waits;

/**
 * A client that holds a lock: a key on a lease. Like etcd's client, it renews the lease after a
 * third of its life, and turns to the next member when one does not answer.
 */
final class LockHolder implements AutoCloseable {
  static final ByteString KEY = ByteString.copyFromUtf8(Access.PREFIX + "lock");
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final List<EtcdConnection> endpoints;
  private final Duration life;
  private final long lease;
  private final Repeater renewals;
  private long renewedNanos = System.nanoTime();
  private int at;

  /** Takes the lock through a member that works. */
  LockHolder(List<EtcdConnection> endpoints, EtcdConnection member, Duration life) {
    this.endpoints = endpoints;
    this.life = life;
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(life.toSeconds()).build();
    this.lease =
        member.call(c -> timed(LeaseGrpc.newBlockingStub(c), PATIENCE).leaseGrant(grant)).getID();
    PutRequest put = PutRequest.newBuilder().setKey(KEY).setLease(lease).build();
    member.call(c -> timed(KVGrpc.newBlockingStub(c), PATIENCE).put(put));
    this.renewals = new Repeater(PAUSE, this::renewIfDue);
  }

  private void renewIfDue() {
    if (Waits.since(renewedNanos).compareTo(life.dividedBy(3)) >= 0) {
      try {
        endpoints.get(at % endpoints.size()).call(this::renew);
        renewedNanos = System.nanoTime();
      } catch (StatusRuntimeException e) {
        at++;
      }
    }
  }

  /** A stream with one request and one answer looks to etcd like any other. */
  private LeaseKeepAliveResponse renew(Channel channel) {
    return ClientCalls.blockingUnaryCall(
        channel,
        LeaseGrpc.getLeaseKeepAliveMethod(),
        CallOptions.DEFAULT.withDeadlineAfter(DEADLINE.toNanos(), TimeUnit.NANOSECONDS),
        LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  /** Asks a member that works whether the lock is still held. */
  boolean holds(EtcdConnection member) {
    return member.get(KEY.toStringUtf8(), PATIENCE).getKvsList().stream()
        .anyMatch(key -> key.getLease() == lease);
  }

  @Override
  public void close() {
    renewals.close();
  }
}
