package sh.crit.e2d.keyspace.internal.past;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.text.RecordingPause;
import sh.crit.e2d.common.text.TypedTime;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.internal.snapshot.StoredHistory.FullBackup;
import sh.crit.e2d.keyspace.internal.past.Past.WriteTime;
import sh.crit.e2d.keyspace.internal.past.RevisionSamples.Sample;

/**
 * Converts between revisions and times. A change that was recorded in the backup store has a
 * timestamp. The time of any other revision is bounded by two backups, or by two samples, in which
 * this node noted its member's revision.
 *
 * <p>A time that an operator enters means the last revision known to have existed by then, and a
 * note says if a later one may have existed too. Samples are 5 seconds apart; older ones may be up
 * to 1 % of their age apart. Times are late if changes arrived late, because the recording node was
 * catching up or the member was cut off.
 */
final class RevisionTimes {
  /** How far the member's file lags behind what etcd serves. */
  private static final long FILE_LAG_MILLIS = 100;

  private final PastSources sources;
  private final List<Sample> own;
  private final ZonedDateTime now;
  private final List<Sample> samples = new ArrayList<>();

  RevisionTimes(PastSources sources, List<Sample> own, ZonedDateTime now) {
    this.sources = sources;
    this.own = sources.follows() ? List.of() : own;
    this.now = now;
  }

  private List<Sample> samples() throws E2dException {
    if (samples.isEmpty()) {
      for (FullBackup backup : sources.backups()) {
        long second = backup.time().toEpochMilli();
        samples.add(new Sample(backup.revision(), second + 1000, second));
      }
      own.forEach(each ->
          samples.add(new Sample(each.revision(), each.reached(), each.held() - FILE_LAG_MILLIS)));
      long millis = now.toInstant().toEpochMilli();
      samples.add(new Sample(sources.latest(), millis, millis));
    }
    return samples;
  }

  WriteTime time(long revision) throws E2dException {
    Optional<Instant> latest =
        samples().stream()
            .filter(each -> each.revision() >= revision)
            .map(Sample::reached)
            .min(Long::compare)
            .map(Instant::ofEpochMilli);
    Optional<StoredHistory.Reading> store = sources.store();
    Optional<Instant> recorded = store.isPresent() ? store.get().time(revision) : Optional.empty();
    Instant limit = latest.orElse(now.toInstant());
    // Use the recorded time only if the samples allow it, because a recorder that catches up after
    // a failure receives changes long after they were made.
    if (recorded.filter(time -> time.isBefore(limit.plusSeconds(1))).isPresent()) {
      return new WriteTime(recorded, recorded);
    }
    Optional<Instant> earliest =
        samples().stream()
            .filter(each -> each.revision() < revision)
            .map(each -> Instant.ofEpochMilli(each.held()))
            .filter(limit::isAfter)
            .max(Comparator.naturalOrder());
    return new WriteTime(earliest, latest);
  }

  /**
   * Returns a revision with its time. The bounds of an inexact time are rounded outwards to whole
   * seconds, so that only a recorded time has fractional seconds.
   */
  ChangesView.Moment moment(long revision) throws E2dException {
    WriteTime time = time(revision);
    if (time.earliest().equals(time.latest())) {
      String exact = time.latest().map(Instant::toString).orElse("");
      return new ChangesView.Moment(revision, exact, exact);
    }
    return new ChangesView.Moment(
        revision,
        time.earliest().map(HumanText::time).orElse(""),
        time.latest().map(last -> HumanText.time(last.plusMillis(999))).orElse(""));
  }

  long oldest() throws E2dException {
    return Math.max(
        1,
        sources.backups().stream()
            .mapToLong(FullBackup::revision)
            .reduce(sources.compacted(), Math::min));
  }

  /** Returns the last revision that is known to have existed by a time; 0 for none. */
  long knownAt(Instant time) throws E2dException {
    Optional<StoredHistory.Reading> store = sources.store();
    long recorded = store.isPresent() ? store.get().revisionAt(time) : 0;
    return Math.min(
        sources.latest(),
        samples().stream()
            .filter(each -> !Instant.ofEpochMilli(each.reached()).isAfter(time))
            .mapToLong(Sample::revision)
            .reduce(recorded, Math::max));
  }

  private Instant parse(String typed) throws E2dException {
    try {
      return TypedTime.parse(typed, now);
    } catch (IllegalArgumentException e) {
      throw new E2dException(ErrorCode.BAD_USAGE, "past.time", typed, e.getMessage(), e);
    }
  }

  /** See {@link Past.Reading#revision}. */
  long revision(String typed) throws E2dException {
    if (TypedTime.isRevision(typed)) {
      return requireKnown(Long.parseLong(typed), "revision " + typed);
    }
    Instant time = parse(typed);
    // Allow one second, because a time that was printed a moment ago may have been rounded up.
    boolean future = time.isAfter(now.toInstant().plusSeconds(1));
    long revision = requireKnown(future ? Long.MAX_VALUE : knownAt(time), HumanText.time(time));
    if (revision < sources.latest()
        && time(revision + 1).earliest().filter(next -> !next.isBefore(time)).isEmpty()) {
      sources.note(
          "%s is taken as revision %s, although %s may have existed by then"
              .formatted(HumanText.time(time), revision, moment(revision + 1).text()));
    } else if (revision < sources.latest() && !wasSeenAt(revision, time)) {
      Optional<Instant> last = time(revision).latest();
      Optional<Instant> next = time(revision + 1).latest();
      last.flatMap(from -> next.flatMap(to -> new RecordingPause(from, to).note(time)))
          .ifPresent(sources::note);
    }
    return revision;
  }

  /** Whether a sample shows that the cluster was not yet past this revision at the given time. */
  private boolean wasSeenAt(long revision, Instant time) throws E2dException {
    return samples().stream()
        .anyMatch(each -> each.revision() <= revision && each.held() >= time.toEpochMilli());
  }

  /** Returns the revision, or throws NOT_FOUND if it is outside the history. */
  long requireKnown(long revision, String name) throws E2dException {
    boolean early = revision < 1 || (revision < sources.compacted() && revision < oldest());
    if (!early && revision <= sources.latest()) {
      return revision;
    }
    if (early && sources.store().filter(StoredHistory.Reading::hasOthers).isPresent()) {
      sources.note(
          "the store also has backups of another cluster or timeline, which e2d restore --to DIR BACKUP unpacks");
    }
    throw sources.missing(
        "%s is outside the history, which extends from %s to %s"
            .formatted(name, moment(oldest()).text(), moment(sources.latest()).text()));
  }

  Instant now() {
    return now.toInstant();
  }
}
