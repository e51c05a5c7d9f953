package sh.crit.e2d.etcd.internal.changes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.client.ChannelPool;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges.Change;
import sh.crit.e2d.spi.etcd.EtcdChanges.Delete;
import sh.crit.e2d.spi.etcd.EtcdChanges.Put;
import sh.crit.e2d.spi.etcd.EtcdChanges.Revision;

/** Finds the keys that were changed after a revision. Only deletions need etcd's history. */
public record ChangedKeys(String url, ChannelPool channels) {

  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final int PAGE = 10_000;

  /** See {@link sh.crit.e2d.spi.etcd.EtcdStandby#changedAfter}. */
  public boolean after(long revision, Consumer<Change> each) throws E2dException {
    UnaryCalls calls = new UnaryCalls("etcd.changed", url, channels, DEADLINE);
    RangeRequest.Builder next =
        RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setKeysOnly(true).setLimit(PAGE);
    RangeResponse page = calls.range(next.build());
    long last = page.getHeader().getRevision();
    next.setRevision(last);
    while (true) {
      for (KeyValue key : page.getKvsList()) {
        if (key.getModRevision() > revision && !StandbyKeys.isOwn(bytes(key.getKey()))) {
          RangeRequest whole =
              RangeRequest.newBuilder().setKey(key.getKey()).setRevision(last).build();
          calls.range(whole).getKvsList().forEach(found -> each.accept(put(found)));
        }
        next.setKey(key.getKey().concat(ZERO));
      }
      if (!page.getMore()) {
        return deletions(revision, last, each);
      }
      page = calls.range(next.build());
    }
  }

  private boolean deletions(long after, long last, Consumer<Change> each) throws E2dException {
    Set<ByteString> deleted = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    Set<Bytes> created = new HashSet<>();
    try (WatchFeed feed = WatchFeed.open(url, channels, after + 1, DEADLINE)) {
      for (long reached = after; reached < last; ) {
        Revision revision = feed.require(DEADLINE);
        reached = revision.number();
        revision.changes().forEach(change -> note(change, deleted, created));
      }
    } catch (E2dException e) {
      if (e.code() == ErrorCode.COMPACTED) {
        return false;
      }
      throw e;
    }
    deleted.forEach(key -> each.accept(new Delete(bytes(key))));
    return true;
  }

  /** A key that came and went is no difference. */
  private static void note(Change change, Set<ByteString> deleted, Set<Bytes> created) {
    ByteString key = ByteString.copyFrom(change.key().toArray());
    if (change instanceof Put put) {
      if (!deleted.remove(key) && put.version() == 1) {
        created.add(put.key());
      }
    } else if (!created.remove(change.key()) && !StandbyKeys.isOwn(change.key())) {
      deleted.add(key);
    }
  }

  private static Put put(KeyValue key) {
    return new Put(
        bytes(key.getKey()),
        bytes(key.getValue()),
        key.getLease(),
        key.getCreateRevision(),
        key.getVersion());
  }

  private static Bytes bytes(ByteString string) {
    return Bytes.of(string.toByteArray());
  }
}
