package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.StreamedCall;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Finds the keys that were changed after a revision. etcd's history is needed only to find the
 * deleted keys. Keys are read in pages, so there may be any number of them.
 */
public record ChangedKeys(String url, ChannelPool channels) {

  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final int PAGE = 10_000;
  private static final int PAGE_BYTES = 4 << 20;

  /** See {@link sh.crit.e2d.internal.etcd.client.EtcdStandby#changedAfter}. */
  public boolean after(long revision, Consumer<Change> each) throws E2dException {
    UnaryCalls calls = new UnaryCalls("etcd.changed", url, channels, DEADLINE);
    long last = calls.standbyKeys().getHeader().getRevision();
    for (Keys now = new Keys(calls, last); now.hasNext(); ) {
      KeyValue key = now.next();
      if (key.getModRevision() > revision && !StandbyKeys.isOwn(WatchCall.bytes(key.getKey()))) {
        for (var whole : calls.get(key.getKey(), GetOption.builder().withRevision(last)).getKvs()) {
          each.accept(
              new Put(
                  WatchCall.bytes(key.getKey()),
                  Bytes.of(whole.getValue().getBytes()),
                  whole.getLease(),
                  whole.getCreateRevision(),
                  whole.getVersion()));
        }
      }
    }
    try {
      if (revision < last) {
        deletions(new Keys(calls, Math.max(revision, 1)), new Keys(calls, last), each);
      }
      return true;
    } catch (E2dException e) {
      // NOT_FOUND means that etcd has compacted the requested revision.
      if (e.code() == ErrorCode.NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }

  private static void deletions(Keys then, Keys now, Consumer<Change> each) throws E2dException {
    ByteString present = ByteString.EMPTY;
    while (then.hasNext()) {
      ByteString key = then.next().getKey();
      while (RevisionEncoder.ORDER.compare(present, key) < 0 && now.hasNext()) {
        present = now.next().getKey();
      }
      if (!present.equals(key) && !StandbyKeys.isOwn(WatchCall.bytes(key))) {
        each.accept(new Delete(WatchCall.bytes(key)));
      }
    }
  }

  /** Iterates in order over all keys that exist at a revision, without their values. */
  private static final class Keys {
    private final UnaryCalls calls;
    private final RangeRequest.Builder request;
    private final Deque<KeyValue> page = new ArrayDeque<>();
    private boolean more = true;

    Keys(UnaryCalls calls, long revision) {
      this.calls = calls;
      this.request =
          RangeRequest.newBuilder()
              .setKey(RevisionEncoder.ZERO)
              .setRangeEnd(RevisionEncoder.ZERO)
              .setKeysOnly(true)
              .setRevision(revision)
              .setLimit(PAGE);
    }

    boolean hasNext() throws E2dException {
      if (page.isEmpty() && more) {
        read();
      }
      return !page.isEmpty();
    }

    KeyValue next() {
      return page.remove();
    }

    /** Reads the next page, or only its first part if the keys are long. */
    private void read() throws E2dException {
      long bytes = 0;
      more = false;
      try (StreamedCall call = calls.streamed(KVGrpc.getRangeMethod(), request.build())) {
        for (int tag = call.nextTag(); tag != 0 && !more; tag = call.nextTag()) {
          switch (WireFormat.getTagFieldNumber(tag)) {
            case RangeResponse.KVS_FIELD_NUMBER -> {
              page.add(
                  call.read(in ->
                      in.readMessage(KeyValue.parser(), ExtensionRegistryLite.getEmptyRegistry())));
              bytes += page.getLast().getSerializedSize();
              more = bytes > PAGE_BYTES;
            }
            case RangeResponse.MORE_FIELD_NUMBER -> more = call.read(CodedInputStream::readBool);
            default -> call.skip(tag);
          }
        }
      }
      if (!page.isEmpty()) {
        request.setKey(page.getLast().getKey().concat(RevisionEncoder.ZERO));
        request.setLimit(Math.min(PAGE, 2 * page.size()));
      }
    }
  }
}
