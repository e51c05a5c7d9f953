package sh.crit.e2d.keyspace.internal.follow;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Extent;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Value;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.keyspace.internal.follow.RecordListener.Round;

/** Hands the new records of a database to listeners. One thread at a time may use it. */
public final class RecordFollower {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFollower.class);

  private final DatabaseRecords records;
  private final InstantSource clock;
  private long revision = Long.MAX_VALUE;
  private Instant looked;

  /** The listeners that have received every record of the last round. */
  private List<RecordListener> inStep = List.of();

  public RecordFollower(DatabaseRecords records, InstantSource clock) {
    this.records = records;
    this.clock = clock;
    this.looked = clock.instant();
  }

  /** Delivers the records written since the last poll, as one round. The first round is empty. */
  public void poll(List<RecordListener> listeners) {
    List<RecordListener> before = inStep;
    inStep = List.of();
    try {
      Extent extent = records.extent();
      long last = extent.revision();
      long known = Math.min(last, Math.max(revision, extent.compacted()));
      Instant now = clock.instant();
      List<Delivery> deliveries = new ArrayList<>();
      for (RecordListener listener : listeners) {
        boolean continuous = known == revision && before.contains(listener);
        deliveries.add(new Delivery(listener, new Round(looked, now, known + 1, last, continuous)));
      }
      // Advance before delivering, so that an unreadable record cannot block the follower forever.
      revision = last;
      looked = now;
      deliveries.forEach(each -> each.listener.begin(each.round));
      boolean whole = known == last || deliver(known + 1, last, deliveries);
      deliveries.removeIf(each -> !each.ends());
      inStep = whole ? deliveries.stream().map(Delivery::listener).toList() : List.of();
    } catch (E2dException e) {
      // No warning is needed: a spare node has no database, and the data comparison between members
      // reports a damaged one.
      LOG.debug("the new records cannot be read: {}", e.getMessage());
    }
  }

  /**
   * Delivers the records. Returns false if a compaction may have removed some of them meanwhile.
   */
  private boolean deliver(long first, long last, List<Delivery> deliveries) throws E2dException {
    records.oldestFirst(
        first,
        last,
        (record, value) -> {
          deliveries.removeIf(each -> !each.takes(record, value));
          return !deliveries.isEmpty();
        });
    return records.extent().compacted() < first;
  }

  /** The delivery of one round to one listener. If it fails, other listeners are not affected. */
  private record Delivery(RecordListener listener, Round round) {
    boolean takes(KeyRecord record, Value value) {
      try {
        listener.take(record, value);
        return true;
      } catch (E2dException e) {
        LOG.debug("a listener has not taken a record: {}", KeyNames.hide(e.getMessage()));
        return false;
      }
    }

    boolean ends() {
      try {
        listener.end(round);
        return true;
      } catch (E2dException e) {
        LOG.debug("a listener has not ended its round: {}", KeyNames.hide(e.getMessage()));
        return false;
      }
    }
  }
}
