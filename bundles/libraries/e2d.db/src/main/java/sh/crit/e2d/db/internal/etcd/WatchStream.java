package sh.crit.e2d.db.internal.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.internal.key.KeyBytes;

/**
 * Watches a key range on one etcd member until the connection breaks. One thread reads; any thread
 * may close the stream. Unread responses stay on the member, because gRPC requests them one at a
 * time.
 */
public final class WatchStream implements AutoCloseable {
  /**
   * Numbers of the protobuf fields for fragmentation, which jetcd does not know. etcd may split a
   * revision into several responses, and flags all but the last as fragments.
   */
  private static final int ASK_FOR_FRAGMENTS = 8;

  private static final int IS_FRAGMENT = 7;

  private static final Logger LOGGER = LoggerFactory.getLogger(WatchStream.class);

  private final Etcd etcd;
  private final ManagedChannel channel;
  private final BlockingClientCall<WatchRequest, WatchResponse> call;
  private final ByteString from;

  /** The ID of the watch on this stream; negative until the member has assigned it. */
  private long id = -1;

  private final long timeout;
  private long silent;
  private boolean asked = true;

  /**
   * Starts the watch. Its events include the previous values.
   *
   * @param start the first revision to report
   * @param timeout in nanoseconds: after this time without a response, a probe is sent to the
   *     member; if the probe is not answered within the same time, the watch counts as broken
   */
  public WatchStream(Etcd etcd, ByteString from, ByteString to, long start, long timeout)
      throws StreamBrokenException, InterruptedException {
    this.etcd = etcd;
    this.from = from;
    this.timeout = timeout;
    LibraryCheck.requireStreams();
    logIn();
    this.channel = etcd.channel();
    this.call = WatchGrpc.newBlockingV2Stub(channel).withInterceptors(Etcd.REQUIRE_LEADER).watch();
    write(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(from)
                    .setRangeEnd(unique(to))
                    .setStartRevision(start)
                    .setPrevKv(true)
                    .setProgressNotify(true)
                    .setUnknownFields(
                        UnknownFieldSet.newBuilder()
                            .addField(ASK_FOR_FRAGMENTS, Field.newBuilder().addVarint(1).build())
                            .build()))
            .build());
  }

  /**
   * Returns a unique end for a range, which adds only keys that never exist. This stops etcd's gRPC
   * proxy from merging watches of the same range. When the proxy merges watches, it omits the
   * cluster ID. After a compaction or a restore, it also attaches new watches to a stopped one, so
   * that they never get an event.
   */
  private static ByteString unique(ByteString to) {
    return KeyBytes.after(to).concat(ByteString.copyFromUtf8(UUID.randomUUID().toString()));
  }

  private void logIn() throws StreamBrokenException {
    try {
      etcd.logIn(from);
    } catch (E2dbException e) {
      if (e.reason() == E2dbException.Reason.UNAVAILABLE) {
        throw new StreamBrokenException(e.getMessage());
      }
      throw e;
    }
  }

  private void write(WatchRequest request) throws StreamBrokenException, InterruptedException {
    try {
      if (!call.write(request, timeout, TimeUnit.NANOSECONDS)) {
        throw broken(new StreamBrokenException("the member closed the watch"));
      }
    } catch (StatusException e) {
      throw broken(asException(e));
    } catch (TimeoutException e) {
      throw broken(new StreamBrokenException("the member does not accept requests"));
    }
  }

  private StreamBrokenException asException(StatusException failure) {
    CallFailures.refusal(failure.getStatus().asRuntimeException())
        .ifPresent(refusal -> {
          close();
          throw refusal;
        });
    return new StreamBrokenException(failure);
  }

  private StreamBrokenException broken(StreamBrokenException failure) {
    close();
    etcd.switchAwayFrom(channel);
    return failure;
  }

  /**
   * Returns the next response.
   *
   * @param nanos how long to wait for it
   * @return empty if there was none in time
   * @throws StreamBrokenException if the member closed the watch or does not respond; the next
   *     stream goes to another member
   */
  public Optional<WatchResponse> read(long nanos)
      throws StreamBrokenException, InterruptedException {
    long begun = System.nanoTime();
    try {
      WatchResponse answer =
          call.read(Math.max(1, Math.min(nanos, timeout - silent)), TimeUnit.NANOSECONDS);
      if (answer == null) {
        throw broken(new StreamBrokenException("the member closed the watch"));
      }
      silent = 0;
      asked = false;
      return isOurs(answer) ? Optional.of(answer) : Optional.empty();
    } catch (StatusException e) {
      throw broken(asException(e));
    } catch (TimeoutException e) {
      silent += System.nanoTime() - begun;
      if (silent >= timeout) {
        sendProbe();
      }
      return Optional.empty();
    }
  }

  /** Whether the last read received a response. The response to a probe also counts. */
  public boolean hasAnswered() {
    return !asked && silent == 0;
  }

  /**
   * Probes the member by creating a second watch that never reports an event. All versions of etcd
   * confirm a new watch at once, whereas they may answer a progress request too early, or not at
   * all.
   */
  private void sendProbe() throws StreamBrokenException, InterruptedException {
    if (asked) {
      throw broken(new StreamBrokenException("the member does not respond", true));
    }
    asked = true;
    silent = 0;
    write(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(from)
                    .addFilters(FilterType.NOPUT)
                    .addFilters(FilterType.NODELETE))
            .build());
  }

  /**
   * Whether a response belongs to the real watch rather than to a probe. Cancels a probe's watch
   * when its confirmation arrives.
   */
  private boolean isOurs(WatchResponse answer) throws StreamBrokenException, InterruptedException {
    if (id < 0) {
      id = Math.max(0, answer.getWatchId());
    }
    boolean other = answer.getWatchId() > id;
    if (other && answer.getCreated()) {
      write(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(answer.getWatchId()))
              .build());
    }
    return !other;
  }

  /** Whether a response is a fragment, so that the next one may continue its last revision. */
  public static boolean isFragment(WatchResponse answer) {
    return answer.getUnknownFields().hasField(IS_FRAGMENT);
  }

  @Override
  public void close() {
    try {
      call.cancel("no longer needed", null);
    } catch (RejectedExecutionException e) {
      // The connection is already closed, which has also closed the watch.
      LOGGER.debug("a watch ended with its connection", e);
    }
  }
}
