package sh.crit.e2d.etcd.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.client.ChannelPool;
import sh.crit.e2d.etcd.internal.client.EtcdErrors;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges.Change;
import sh.crit.e2d.spi.etcd.EtcdChanges.Delete;
import sh.crit.e2d.spi.etcd.EtcdChanges.Feed;
import sh.crit.e2d.spi.etcd.EtcdChanges.Put;
import sh.crit.e2d.spi.etcd.EtcdChanges.Revision;

/** A watch of all keys, read by the thread that asks for the next revision. */
final class WatchFeed implements Feed {
  private static final Logger LOGGER = LoggerFactory.getLogger(WatchFeed.class);
  private static final String OPERATION = "etcd.watch";

  /** As begin and end of a range, this means all keys to etcd. */
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

  /** Fields that jetcd's protocol file is too old to contain. */
  private static final int FRAGMENT_WANTED = 8;

  private static final int FRAGMENT = 7;

  private final String url;
  private final ChannelPool channels;
  private final ManagedChannel channel;
  private final WatchCall call;
  private final Assembler assembler = new Assembler();
  private final Deque<Revision> ready = new ArrayDeque<>();
  private Optional<E2dException> ended = Optional.empty();
  private boolean created;
  private long compacted;

  private WatchFeed(String url, ChannelPool channels, ManagedChannel channel, WatchCall call) {
    this.url = url;
    this.channels = channels;
    this.channel = channel;
    this.call = call;
  }

  /** Opens a watch; returns when the member has confirmed it. */
  static WatchFeed open(String url, ChannelPool channels, long from, Duration timeout)
      throws E2dException {
    String unused = channels.logIn(url, timeout);
    ManagedChannel channel = channels.get(url);
    WatchRequest request = WatchRequest.newBuilder().setCreateRequest(everything(from)).build();
    WatchCall call = channels.call(url, () -> new WatchCall(channel, request));
    WatchFeed feed = new WatchFeed(url, channels, channel, call);
    try {
      long end = System.nanoTime() + timeout.toNanos();
      while (!feed.created) {
        if (!feed.advance(end - System.nanoTime())) {
          throw failure(ErrorCode.UNREACHABLE, url, "no answer in time");
        }
      }
      return feed;
    } catch (E2dException e) {
      feed.close();
      throw e;
    }
  }

  private static WatchCreateRequest everything(long from) {
    return WatchCreateRequest.newBuilder()
        .setKey(EVERYTHING)
        .setRangeEnd(EVERYTHING)
        .setStartRevision(from)
        .setProgressNotify(true)
        .setUnknownFields(
            UnknownFieldSet.newBuilder()
                .addField(FRAGMENT_WANTED, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build())
        .build();
  }

  @Override
  public Optional<Revision> next(Duration wait) throws E2dException {
    long end = System.nanoTime() + wait.toNanos();
    while (ready.isEmpty()) {
      if (!advance(end - System.nanoTime())) {
        return Optional.empty();
      }
    }
    return Optional.of(ready.remove());
  }

  /** The next revision, which is known to exist. */
  Revision require(Duration wait) throws E2dException {
    return next(wait).orElseThrow(() -> failure(ErrorCode.UNREACHABLE, url, "no answer in time"));
  }

  /** The last compacted revision, after the feed has failed for that reason. */
  long compacted() {
    return compacted;
  }

  /** Waits for the next message and handles it; returns false when none arrived in time. */
  private boolean advance(long nanos) throws E2dException {
    if (ended.isPresent()) {
      throw ended.get();
    }
    Optional<WatchCall.Arrival> arrival = await(nanos);
    if (arrival.isEmpty()) {
      return false;
    }
    try {
      if (arrival.get().message().isPresent()) {
        take(arrival.get(), arrival.get().message().get());
      } else {
        throw closed(arrival.get().end());
      }
    } catch (E2dException e) {
      ended = Optional.of(e);
      throw e;
    }
    return true;
  }

  private Optional<WatchCall.Arrival> await(long nanos) throws E2dException {
    // Not through the channels: closing them would wait for this call, although it ends the call
    // anyway.
    try {
      return call.next(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(ErrorCode.CANCELLED, OPERATION, url, url + ": interrupted", e);
    }
  }

  private void take(WatchCall.Arrival arrival, WatchResponse message) throws E2dException {
    compacted = message.getCompactRevision();
    if (compacted > 0) {
      throw failure(
          ErrorCode.COMPACTED, url, "changes up to revision " + compacted + " have been compacted");
    }
    if (message.getCanceled()) {
      throw failure(
          ErrorCode.UNREACHABLE, url, "the watch was cancelled: " + message.getCancelReason());
    }
    created |= message.getCreated();
    boolean more =
        message.getUnknownFields().getField(FRAGMENT).getVarintList().stream().anyMatch(v -> v > 0);
    ready.addAll(assembler.add(message.getEventsList(), arrival.at(), more));
  }

  private E2dException closed(Status status) {
    if (status.isOk()) {
      return failure(ErrorCode.UNREACHABLE, url, "the watch has ended");
    }
    E2dException failure =
        EtcdErrors.of(OPERATION, url, status.asRuntimeException(), ErrorCode.UNREACHABLE);
    if (failure.code() == ErrorCode.UNREACHABLE) {
      channels.forget(url, channel);
    }
    return failure;
  }

  @Override
  public void close() {
    try {
      channels.call(
          url,
          () -> {
            call.cancel();
            return url;
          });
    } catch (E2dException e) {
      LOGGER.debug("the watch has ended with its connection: {}", e.getMessage());
    }
  }

  private static E2dException failure(ErrorCode code, String url, String what) {
    return new E2dException(code, OPERATION, url, url + ": " + what);
  }

  /**
   * Assembles revisions. etcd sends a large one in fragments and marks all but the last. A revision
   * is complete when the next one begins, or after a message that is no fragment, even a progress
   * notification.
   */
  private static final class Assembler {
    private long number;
    private Instant observed = Instant.EPOCH;
    private List<Change> changes = new ArrayList<>();

    /**
     * Handles the events of a message.
     *
     * @param more whether the next message may continue its last revision
     * @return the revisions that are now complete
     */
    List<Revision> add(List<Event> events, Instant at, boolean more) {
      List<Revision> whole = new ArrayList<>();
      for (Event event : events) {
        if (event.getKv().getModRevision() != number) {
          finish(whole);
          number = event.getKv().getModRevision();
          observed = at;
        }
        changes.add(change(event));
      }
      if (!more) {
        finish(whole);
      }
      return whole;
    }

    private void finish(List<Revision> whole) {
      if (!changes.isEmpty()) {
        whole.add(new Revision(number, observed, changes));
        changes = new ArrayList<>();
      }
    }

    private static Change change(Event event) {
      KeyValue kv = event.getKv();
      Bytes key = Bytes.of(kv.getKey().toByteArray());
      return event.getType() == Event.EventType.DELETE
          ? new Delete(key)
          : new Put(
              key,
              Bytes.of(kv.getValue().toByteArray()),
              kv.getLease(),
              kv.getCreateRevision(),
              kv.getVersion());
    }
  }
}
