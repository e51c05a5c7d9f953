package sh.crit.e2d.snapshot.internal.export;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.text.TypedTime;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.incremental.replay.TimedPoints;

/**
 * Finds the state (a backup plus later changes) that an operator wants to export as a file. This
 * works without a reachable cluster.
 *
 * @param running the ID of this node's cluster, if that cluster is reachable
 * @param unclaimed whether the highest timeline may have been started by a build before 1.0.0,
 *     which did not check who owns the store
 */
record ExportChoice(
    Points points,
    Catalog catalog,
    Listing listing,
    OptionalLong running,
    boolean unclaimed,
    Instant now) {

  /** How long after a suspected rollback {@code requireUndoubted} refuses the newest state. */
  private static final Duration DOUBT = Duration.ofDays(1);

  /**
   * Returns one or more ways to restore the requested state. Each later way is a fallback, in case
   * the backup of the previous way turns out to be newer than that state.
   */
  List<Point> find(String id, String at) throws E2dException {
    if (at.isEmpty()) {
      Point point = points.find(catalog, listing, id);
      if (id.isEmpty() && unclaimed) {
        requireUndoubted(point);
      }
      return List.of(point);
    }
    if (TypedTime.isRevision(at)) {
      if (!id.isEmpty()) {
        if (PointId.parse(id).revision().isPresent()) {
          throw Points.badUsage(id, "specify BACKUP@REVISION or --at, not both");
        }
        return List.of(points.find(catalog, listing, id + "@" + at));
      }
      return atRevision(Long.parseLong(at));
    }
    Instant time = time(at);
    TimedPoints.requirePast(time, now);
    OptionalLong cluster = clusterAt(time).map(OptionalLong::of).orElse(running);
    return List.of(points.byTime(catalog, listing, now).find(id, time, cluster));
  }

  /**
   * Returns a note if the state may be too old for a requested time. See {@link TimedPoints#note}.
   */
  Optional<String> note(Point state, String at) throws E2dException {
    return at.isEmpty() || TypedTime.isRevision(at)
        ? Optional.empty()
        : points.byTime(catalog, listing, now).note(state, time(at));
  }

  /**
   * Returns the requested time, by default the current time; empty if only a backup or a revision
   * was requested.
   */
  Optional<Instant> wantedTime(String id, String at) throws E2dException {
    if (at.isEmpty()) {
      return id.isEmpty() ? Optional.of(now) : Optional.empty();
    }
    return TypedTime.isRevision(at) ? Optional.empty() : Optional.of(time(at));
  }

  private Instant time(String typed) throws E2dException {
    try {
      return TypedTime.parse(typed, now.atZone(ZoneId.systemDefault()));
    } catch (IllegalArgumentException e) {
      throw Points.badUsage(typed, e.getMessage());
    }
  }

  /**
   * Returns the ID of the cluster to export for a given time: the current cluster if it had a
   * backup by then, and otherwise the cluster whose backup a restore would have used then.
   */
  private Optional<Long> clusterAt(Instant time) {
    return history()
        .filter(e -> !e.time().isAfter(time))
        .sorted(Comparator.comparing(e -> listing.head().filter(e::sameCluster).isEmpty()))
        .findFirst()
        .map(e -> e.origin().clusterId());
  }

  /** Returns the backups without known problems, in the order in which a restore tries them. */
  private Stream<Entry> history() {
    return listing.bestFirst().stream().filter(e -> e.problem().isEmpty());
  }

  /**
   * Finds the state at a revision. If several timelines have reached that revision, the latest of
   * them is used.
   */
  private List<Point> atRevision(long revision) throws E2dException {
    List<Point> ways = new ArrayList<>();
    Set<Long> tooShort = new HashSet<>();
    for (Entry base : history().filter(e -> e.origin().revision() <= revision).toList()) {
      if (ways.size() == 2
          || (ways.size() == 1 && !base.sameTimeline(ways.get(0).chain().base()))) {
        break;
      }
      long timeline = base.origin().timeline().number();
      if (!tooShort.contains(timeline) && points.reach(catalog, listing, base) >= revision) {
        ways.add(
            points.at(catalog, listing, base, new PointId(base.id(), OptionalLong.of(revision))));
      } else {
        tooShort.add(timeline);
      }
    }
    if (ways.isEmpty()) {
      throw new E2dException(
          ErrorCode.NOT_FOUND,
          StateExporter.OPERATION,
          Long.toString(revision),
          "no backup at %s reaches revision %s with its changes%s"
              .formatted(catalog.url(), revision, range()));
    }
    return ways;
  }

  private String range() throws E2dException {
    Optional<Entry> newest = history().findFirst();
    return newest.isEmpty()
        ? ""
        : "; the newest covers revisions %s to %s"
            .formatted(
                newest.get().origin().revision(), points.reach(catalog, listing, newest.get()));
  }

  /**
   * Refuses to export the newest state by default if the cluster's revision has gone back. An etcd
   * that has lost its data starts empty, and builds before 1.0.0 backed up such an etcd like any
   * other.
   */
  private void requireUndoubted(Point newest) throws E2dException {
    Entry base = newest.chain().base();
    Optional<Entry> previous =
        history()
            .filter(e -> e.origin().timeline().number() < base.origin().timeline().number())
            .max(Comparator.comparingLong(e -> e.origin().revision()));
    if (previous.isEmpty()) {
      return;
    }
    long reached = points.reach(catalog, listing, previous.get());
    Entry first = history().filter(base::sameTimeline).reduce(base, (later, earlier) -> earlier);
    boolean recent = first.time().isAfter(now.minus(DOUBT)) && first.origin().revision() < reached;
    if (recent || newest.revision() < reached) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          StateExporter.OPERATION,
          newest.id(),
          ("the cluster was rolled back from revision %s, and was at %s at %s, so it may have lost"
                  + " its data; specify %s@%s for the state before that, or use --at now for the newest")
              .formatted(
                  reached,
                  first.origin().revision(),
                  HumanText.time(first.time()),
                  previous.get().id(),
                  reached));
    }
  }
}
