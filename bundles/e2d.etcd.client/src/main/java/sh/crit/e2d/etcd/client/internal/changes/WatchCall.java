package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.StreamedCall;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * A watch of all keys that is read change by change, so it holds only one change in memory, however
 * large a revision is. Not thread-safe.
 *
 * <p>The watch normally does not let etcd split responses into fragments. etcd recomputes a
 * fragment's size for each event that it adds, which takes minutes for a few hundred thousand
 * deletions. Only a response that exceeds etcd's limit of 2 GiB is requested again in fragments.
 */
final class WatchCall implements AutoCloseable {
  static final String OPERATION = "etcd.watch";

  /** etcd reads this as "all keys" when it is both the start and the end of a range. */
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

  /**
   * The numbers of the {@code fragment} fields in the watch request and response. jetcd's protocol
   * file is too old to contain them.
   */
  private static final int FRAGMENT_WANTED = 8;

  private static final int FRAGMENT = 7;

  private final String url;
  private final ChannelPool channels;
  private final Duration silence;
  private StreamedCall call;
  private boolean patient;
  private boolean fragmented;
  private boolean created;
  private boolean continued;
  private boolean cancelled;
  private String reason = "";
  private long compacted;
  private long revision;
  private Event ahead;

  private WatchCall(String url, ChannelPool channels, long from, Duration silence) {
    this.url = url;
    this.channels = channels;
    this.silence = silence;
    this.revision = from - 1;
  }

  /**
   * Opens a watch; returns when the member has confirmed it.
   *
   * @param silence how long this call and each later read may wait for data
   */
  static WatchCall open(String url, ChannelPool channels, long from, Duration silence)
      throws E2dException {
    WatchCall watch = new WatchCall(url, channels, from, silence);
    watch.connect(false);
    return watch;
  }

  /** Opens or reopens the watch, starting at the revision after the current one. */
  void connect(boolean inFragments) throws E2dException {
    close();
    fragmented = inFragments;
    created = false;
    call =
        StreamedCall.open(OPERATION, url, channels, WatchGrpc.getWatchMethod(), request(), silence);
    try {
      while (!created || call.inMessage()) {
        readField();
      }
      if (patient) {
        call.waitForEver();
      }
    } catch (E2dException e) {
      close();
      throw e;
    }
  }

  private WatchRequest request() {
    UnknownFieldSet.Field wanted =
        UnknownFieldSet.Field.newBuilder().addVarint(fragmented ? 1 : 0).build();
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(EVERYTHING)
                .setRangeEnd(EVERYTHING)
                .setStartRevision(revision + 1)
                .setProgressNotify(true)
                .setUnknownFields(
                    UnknownFieldSet.newBuilder().addField(FRAGMENT_WANTED, wanted).build()))
        .build();
  }

  /** Removes the timeout for all further revisions. */
  void waitForEver() {
    patient = true;
    call.waitForEver();
  }

  /**
   * Waits for the next revision, and returns its number. The caller must first have read all
   * changes of the current revision.
   */
  long nextRevision() throws E2dException {
    while (ahead == null) {
      try {
        readField();
      } catch (E2dException e) {
        if (fragmented || Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
          throw e;
        }
        connect(true);
      }
    }
    revision = ahead.getKv().getModRevision();
    return revision;
  }

  /**
   * Returns the next change of the current revision; empty if there are no more. A revision ends
   * where the next one begins, or at the end of a response that no further fragment follows.
   */
  Optional<Change> nextChange() throws E2dException {
    while (ahead == null && (call.inMessage() || continued)) {
      readField();
    }
    if (ahead == null && fragmented) {
      connect(false);
    }
    if (ahead == null || ahead.getKv().getModRevision() != revision) {
      return Optional.empty();
    }
    Event event = ahead;
    ahead = null;
    KeyValue kv = event.getKv();
    return Optional.of(
        event.getType() == Event.EventType.DELETE ? new Delete(bytes(kv.getKey())) : put(kv));
  }

  static Put put(KeyValue kv) {
    return new Put(
        bytes(kv.getKey()),
        bytes(kv.getValue()),
        kv.getLease(),
        kv.getCreateRevision(),
        kv.getVersion());
  }

  static Bytes bytes(ByteString string) {
    return Bytes.of(string.toByteArray());
  }

  /** Returns etcd's compaction revision, once the watch has failed with COMPACTED. */
  long compacted() {
    return compacted;
  }

  private void readField() throws E2dException {
    continued &= call.inMessage();
    int tag = call.nextTag();
    switch (WireFormat.getTagFieldNumber(tag)) {
      case 0 -> requireAlive();
      case WatchResponse.EVENTS_FIELD_NUMBER ->
          ahead =
              call.read(
                  in -> in.readMessage(Event.parser(), ExtensionRegistryLite.getEmptyRegistry()));
      case WatchResponse.CREATED_FIELD_NUMBER -> created |= call.read(CodedInputStream::readBool);
      case WatchResponse.CANCELED_FIELD_NUMBER -> cancelled = call.read(CodedInputStream::readBool);
      case WatchResponse.CANCEL_REASON_FIELD_NUMBER ->
          reason = call.read(CodedInputStream::readString);
      case WatchResponse.COMPACT_REVISION_FIELD_NUMBER ->
          compacted = call.read(CodedInputStream::readInt64);
      case FRAGMENT -> continued = call.read(CodedInputStream::readBool);
      default -> call.skip(tag);
    }
  }

  private void requireAlive() throws E2dException {
    if (compacted > 0) {
      throw failure(
          ErrorCode.COMPACTED, "changes up to revision " + compacted + " have been compacted");
    }
    if (cancelled) {
      throw failure(ErrorCode.UNREACHABLE, "the watch was cancelled: " + reason);
    }
  }

  private E2dException failure(ErrorCode code, String what) {
    return new E2dException(code, OPERATION, url, url + ": " + what);
  }

  @Override
  public void close() {
    if (call != null) {
      call.close();
    }
  }
}
