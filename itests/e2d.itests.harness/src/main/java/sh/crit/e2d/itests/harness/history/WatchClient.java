package sh.crit.e2d.itests.harness.history;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Repeater;
import sh.crit.e2d.itests.harness.Waits;

/**
 * A client that watches the keys of the others. When its stream ends or falls silent while others
 * write, it resumes at the next member after the last revision that it has got.
 */
final class WatchClient implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final History history;
  private final List<EtcdConnection> endpoints;
  private final WatchedEvents events;
  private final Repeater keeper;
  private volatile long lastSeenNanos;
  private WatchStream stream;
  private int at;

  /** Watches the changes after a revision. */
  WatchClient(History history, List<EtcdConnection> endpoints, long after) {
    this.history = history;
    this.endpoints = endpoints;
    this.events = new WatchedEvents(history, after);
    this.keeper = new Repeater(PAUSE, this::keep);
  }

  private void keep() {
    boolean stalled = isBehind() && Waits.since(lastSeenNanos).compareTo(SILENCE) > 0;
    if (stream != null && !stream.ended && !stalled) {
      return;
    }
    if (stream != null) {
      stream.end();
    }
    lastSeenNanos = System.nanoTime();
    EtcdConnection member = endpoints.get(at++ % endpoints.size());
    try {
      stream = member.call(channel -> new WatchStream(member, channel));
    } catch (StatusRuntimeException e) {
      stream = null;
    }
  }

  private boolean isBehind() {
    return events.last() < history.lastWritten();
  }

  /** Checks that the watch gets all writes that have been acknowledged so far. */
  void check(Duration patience) {
    long written = history.lastWritten();
    if (!Waits.within(patience, () -> events.last() >= written)) {
      history.violate("the watch stays at revision %d of %d".formatted(events.last(), written));
    }
    events.checkComplete();
  }

  @Override
  public void close() {
    keeper.close();
    if (stream != null) {
      stream.end();
    }
  }

  private final class WatchStream extends ClientCall.Listener<WatchResponse> {
    private final EtcdConnection member;
    private final ClientCall<WatchRequest, WatchResponse> call;
    private volatile boolean ended;

    WatchStream(EtcdConnection member, Channel channel) {
      this.member = member;
      this.call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder()
              .setKey(Access.FIRST)
              .setRangeEnd(Access.BEHIND)
              .setStartRevision(events.last() + 1);
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE);
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    @Override
    public synchronized void onMessage(WatchResponse response) {
      if (ended) {
        return;
      }
      lastSeenNanos = System.nanoTime();
      for (Event event : response.getEventsList()) {
        events.add(event.getKv().getKey().toStringUtf8(), event.getKv().getModRevision());
      }
      if (response.getCanceled()) {
        member.forgetsTokenAfter(response.getCancelReason());
        ended = true;
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended = true;
    }

    synchronized void end() {
      ended = true;
      call.cancel("the client turns to another member", null);
    }
  }
}
