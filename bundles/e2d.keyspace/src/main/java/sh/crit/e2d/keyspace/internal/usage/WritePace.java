package sh.crit.e2d.keyspace.internal.usage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Value;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.keyspace.internal.follow.RecordListener;

/**
 * Remembers which revisions were written in the last minute, and how many records and bytes they
 * had. Keys are not stored: to get exact rates for a prefix, a caller reads these revisions again
 * from the database.
 */
final class WritePace implements RecordListener {
  static final Duration WINDOW = Duration.ofMinutes(1);

  private final LongSupplier nanos;
  private final KeyGroup written = new KeyGroup("");
  private volatile List<Sample> marks = List.of();
  private long begunNanos;

  /** One poll of the database file, with the totals of all records read up to that poll. */
  record Sample(long nanos, long revision, long records, long bytes, long newKeys) {}

  /** The time between two polls. */
  record Period(Sample from, Sample to) {
    double seconds() {
      return (to.nanos - from.nanos) / 1e9;
    }

    double bytesPerSecond() {
      return (to.bytes - from.bytes) / seconds();
    }

    /** Returns the net number of keys added per record written. */
    double lasting() {
      return (double) (to.newKeys - from.newKeys) / Math.max(1, to.records - from.records);
    }
  }

  WritePace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  @Override
  public void begin(Round round) {
    begunNanos = nanos.getAsLong();
  }

  @Override
  public void take(KeyRecord record, Value value) {
    written.add(record, false);
  }

  @Override
  public void end(Round round) {
    List<Sample> next = new ArrayList<>(round.continuous() ? marks : List.of());
    next.add(new Sample(begunNanos, round.last(), written.records, written.bytes, written.newKeys));
    while (next.size() > 2 && begunNanos - next.get(1).nanos >= WINDOW.toNanos()) {
      next.remove(0);
    }
    marks = next;
  }

  Optional<Sample> latest() {
    return current().stream().reduce((earlier, later) -> later);
  }

  /**
   * Returns the most recent period of the given length. It is shorter if the earlier revisions are
   * unknown or have been compacted.
   */
  Optional<Period> last(Duration length, long compacted) {
    List<Sample> kept = current().stream().filter(mark -> mark.revision >= compacted).toList();
    return kept.size() < 2
        ? Optional.empty()
        : Optional.of(
            periods(kept, length).stream()
                .findFirst()
                .orElse(new Period(kept.get(0), kept.get(kept.size() - 1))));
  }

  /** Returns consecutive periods of at least the given length, newest first. */
  List<Period> periods(Duration length) {
    return periods(current(), length);
  }

  private static List<Period> periods(List<Sample> marks, Duration length) {
    List<Period> periods = new ArrayList<>();
    int to = marks.size() - 1;
    for (int from = to - 1; from >= 0; from--) {
      if (marks.get(to).nanos - marks.get(from).nanos >= length.toNanos()) {
        periods.add(new Period(marks.get(from), marks.get(to)));
        to = from;
      }
    }
    return periods;
  }

  /** Returns the samples, or none if polling has stalled and they are therefore outdated. */
  private List<Sample> current() {
    List<Sample> all = marks;
    boolean stale =
        all.isEmpty() || nanos.getAsLong() - all.get(all.size() - 1).nanos > WINDOW.toNanos();
    return stale ? List.of() : all;
  }
}
