package sh.crit.e2d.keyspace.internal.past;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.past.ChangesView.Kind;

/** A query that lists every change of the selected keys between two revisions. */
record HistoryQuery(PastReading past, KeyHistory.Question question) {
  /**
   * The default time span of a query. It is short, because a week of changes takes minutes to read.
   */
  private static final Duration USUAL = Duration.ofDays(1);

  ChangesView answer() throws E2dException {
    KeySelection keys =
        KeySelection.parse(
            question.key(),
            question.prefix(),
            question.namespace(),
            question.resource(),
            question.all(),
            past::usualRoot);
    long to = question.to().isEmpty() ? past.latest() : past.revision(question.to());
    long from = question.from().isEmpty() ? usualStart(to) : past.revision(question.from());
    requireOrder(from, to);
    ChangeList list = new ChangeList(question.limit());
    List<Past.Gap> gaps =
        past.changes(
            keys::matches,
            from,
            to,
            (revision, change) -> list.addKeepingLast(row(revision, change)));
    if (list.isFull()) {
      past.sources()
          .note("only the newest changes are listed; see others with --limit, --to or fewer keys");
    }
    return list.view(past, keys, from, to, gaps);
  }

  static void requireOrder(long from, long to) throws E2dException {
    if (from > to) {
      throw new E2dException(
          ErrorCode.BAD_USAGE,
          "past.time",
          "",
          "--from is revision %s, which is later than --to, revision %s".formatted(from, to));
    }
  }

  /**
   * Returns the default start revision. The member's own history is always included, because it is
   * cheap to read.
   */
  private long usualStart(long to) throws E2dException {
    RevisionTimes times = past.times();
    Instant end = times.time(to).latest().orElse(times.now());
    long oldest = past.oldest();
    long start =
        Math.max(oldest, Math.min(past.sources().compacted(), times.knownAt(end.minus(USUAL))));
    if (start > oldest) {
      past.sources()
          .note("with --from, the history reaches back to " + times.moment(oldest).text());
    }
    return Math.min(start, to);
  }

  private ChangeList.Row row(long revision, EtcdChanges.Change change) {
    if (change instanceof EtcdChanges.Put put) {
      Kind kind = put.version() == 1 ? Kind.CREATED : Kind.CHANGED;
      Optional<Bytes> value = question.values() ? Optional.of(put.value()) : Optional.empty();
      return new ChangeList.Row(
          kind, put.key(), revision, put.value().size(), put.lease(), value, Optional.empty());
    }
    return new ChangeList.Row(
        Kind.DELETED, change.key(), revision, 0, 0, Optional.empty(), Optional.empty());
  }
}
