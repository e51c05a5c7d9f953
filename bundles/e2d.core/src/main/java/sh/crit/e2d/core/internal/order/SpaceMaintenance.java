package sh.crit.e2d.core.internal.order;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.SpaceView;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.brain.DatabaseGrowth;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;

/**
 * Looks after the space in etcd's database. Each node defragments its own member, one after the
 * other, the leader last; the leader's node lifts the alarm of a full database.
 */
public final class SpaceMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceMaintenance.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** How long members before this one in the order are waited for: their nodes may be paused. */
  private static final long TURN_NANOS = Duration.ofMinutes(10).toNanos();

  /** The pause between two counts of what a full database has free. */
  private static final long COUNT_NANOS = Duration.ofMinutes(1).toNanos();

  /** An alarm that returns so soon was raised by a member with another quota. */
  private static final long RETURNS_NANOS = Duration.ofMinutes(5).toNanos();

  private static final Pattern FULL = Pattern.compile("memberID:(\\d+) +alarm:NOSPACE");

  /** Members of these versions could differ after a crash during defragmentation. */
  private static final String UNSAFE = "3\\.5\\.[0-5]";

  private final EngineParts parts;
  private final Engine engine;
  private final NodeControl control;
  private final Defragmentation defragmentation;
  private DatabaseGrowth growth = DatabaseGrowth.UNKNOWN;
  private long memberId;
  private Optional<Long> fragmentedNanos = Optional.empty();
  private Optional<Long> attemptNanos = Optional.empty();
  private Optional<Long> countedNanos = Optional.empty();
  private volatile Optional<Long> liftedNanos = Optional.empty();
  private volatile Optional<SpaceView> view = Optional.empty();
  private volatile String lowerQuota = "";

  public SpaceMaintenance(EngineParts parts, Engine engine, OrderWait wait) {
    this.parts = parts;
    this.engine = engine;
    this.control = new NodeControl(parts, engine, wait);
    this.defragmentation = new Defragmentation(control);
  }

  /** The space in the database of this node's etcd; empty if it does not answer. */
  public Optional<SpaceView> view() {
    return view;
  }

  /** Checks, and acts if it is time to. Called by one thread at a time; may block for minutes. */
  public void look() {
    Optional<Observation> seen = control.lastSeen().filter(s -> s.etcd().running());
    if (seen.isEmpty()) {
      view = Optional.empty();
      return;
    }
    try {
      MemberStatus own = parts.cluster().status(engine.config().clientUrl(), DEADLINE);
      note(own);
      boolean free = seen.get().state().rewind().isEmpty();
      if (free && seen.get().state().stance() == Stance.ACTIVE) {
        act(own);
      }
    } catch (E2dException e) {
      LOG.debug("the space in etcd's database cannot be looked after now: {}", e.getMessage());
    }
  }

  private void note(MemberStatus own) {
    long now = parts.scheduler().nanos();
    // A restored database has another size, and other members.
    growth =
        (own.memberId() == memberId ? growth : DatabaseGrowth.UNKNOWN).with(now, own.dbInUse());
    memberId = own.memberId();
    String full =
        growth
            .untilFull(own.dbQuota())
            .map(parts.scheduler().wallClock()::plus)
            .map(time -> time.truncatedTo(ChronoUnit.MINUTES).toString())
            .orElse("");
    view = Optional.of(new SpaceView(own.dbSize(), own.dbInUse(), own.dbQuota(), full));
  }

  private static DatabaseFile file(MemberStatus status) {
    return new DatabaseFile(status.dbSize(), status.dbInUse(), status.dbQuota());
  }

  private void act(MemberStatus own) throws E2dException {
    boolean full = own.problems().stream().anyMatch(problem -> problem.contains("NOSPACE"));
    long now = parts.scheduler().nanos();
    DatabaseFile file = file(own);
    if (!file.isFragmented()) {
      fragmentedNanos = Optional.empty();
    } else if (fragmentedNanos.isEmpty()) {
      fragmentedNanos = Optional.of(now);
    }
    boolean rested = attemptNanos.filter(at -> now - at < file.pause(full).toNanos()).isEmpty();
    boolean due =
        engine.config().defragmenting()
            && file.isFragmented()
            && rested
            && !own.version().matches(UNSAFE);
    if (!due && !full) {
      return;
    }
    CurrentCluster cluster = control.cluster();
    Map<Member, MemberStatus> healthy = healthy(cluster);
    if (healthy.size() < cluster.reading().members().size()) {
      return;
    }
    if (due && isTurn(cluster, healthy, now)) {
      defragment(cluster);
    } else if (full && cluster.reading().leaderId() == memberId) {
      acceptWrites(cluster, healthy, own.problems());
    }
  }

  /** The voters that answer a read, which a member does not while it is defragmented. */
  private Map<Member, MemberStatus> healthy(CurrentCluster cluster) throws E2dException {
    Map<Member, MemberStatus> healthy = new HashMap<>();
    for (Member member : cluster.reading().members()) {
      String url = member.clientUrls().stream().findFirst().orElse("");
      if (!member.learner() && !url.isEmpty() && control.serves(url, DEADLINE)) {
        healthy.put(member, parts.cluster().status(url, DEADLINE));
      }
    }
    return healthy;
  }

  /**
   * Whether no other member comes first. The order also keeps nodes apart when the database is too
   * full for the lock.
   */
  private boolean isTurn(CurrentCluster cluster, Map<Member, MemberStatus> healthy, long now) {
    long leader = cluster.reading().leaderId();
    boolean others =
        healthy.entrySet().stream()
            .filter(other -> file(other.getValue()).isFragmented())
            .map(other -> other.getKey().id())
            .filter(id -> id != leader && id != memberId)
            .anyMatch(id -> memberId == leader || Long.compareUnsigned(id, memberId) < 0);
    return !others || fragmentedNanos.filter(since -> now - since > TURN_NANOS).isPresent();
  }

  private void defragment(CurrentCluster cluster) throws E2dException {
    Member own = cluster.reading().member(memberId).orElseThrow();
    String done =
        control.change(
            cluster,
            "defrag",
            ClusterChangeLock.A_DEFRAGMENTATION,
            lease -> {
              // Another node may have had the lock until now.
              if (healthy(cluster).size() < cluster.reading().members().size()) {
                return "";
              }
              return defragment(own, lease);
            });
    if (!done.isEmpty()) {
      LOG.info("defragmented the database of {}", done);
    }
  }

  private String defragment(Member own, Lease lease) throws E2dException {
    Optional<Long> before = attemptNanos;
    attemptNanos = Optional.of(parts.scheduler().nanos());
    try {
      return defragmentation.run(own, lease);
    } catch (E2dException e) {
      if (e.code() == ErrorCode.REFUSED_FOR_NOW) {
        // A backup is being read, and the next look may find it done.
        attemptNanos = before;
      }
      throw e;
    }
  }

  private void acceptWrites(
      CurrentCluster cluster, Map<Member, MemberStatus> healthy, List<String> problems)
      throws E2dException {
    long now = parts.scheduler().nanos();
    if (healthy.values().stream().allMatch(status -> file(status).hasRoom())) {
      lowerQuota = isLiftedLately(now) ? lowerQuota(cluster, problems) : "";
      parts.cluster().acceptWrites(cluster.endpoints(), DEADLINE);
      liftedNanos = Optional.of(now);
      LOG.info("the database has room again, so etcd accepts writes");
    } else if (countedNanos.filter(at -> now - at < COUNT_NANOS).isEmpty()) {
      // etcd counts the pages of deleted keys with its next write, and lifting the alarm is one.
      // The next write of a client brings the alarm back.
      countedNanos = Optional.of(now);
      parts.cluster().acceptWrites(cluster.endpoints(), DEADLINE);
    }
  }

  private boolean isLiftedLately(long now) {
    return liftedNanos.filter(at -> now - at < RETURNS_NANOS).isPresent();
  }

  /** Until version 3.6 a member does not tell its quota, but whose alarm it is. */
  private static String lowerQuota(CurrentCluster cluster, List<String> problems) {
    String members =
        problems.stream()
            .flatMap(problem -> FULL.matcher(problem).results())
            .map(alarm -> Long.parseUnsignedLong(alarm.group(1)))
            .distinct()
            .flatMap(id -> cluster.reading().member(id).stream())
            .map(Member::name)
            .collect(Collectors.joining(", "));
    return "etcd's alarm NOSPACE returns although the database has room: "
        + members
        + " has a lower quota-backend-bytes in etcd.flags than this node; write the same on all";
  }

  /** The problems of the last looks that an operator should solve, in one line each. */
  public List<String> warnings() {
    Stream<String> returning =
        isLiftedLately(parts.scheduler().nanos()) ? Stream.of(lowerQuota) : Stream.empty();
    return Stream.concat(
            returning.filter(line -> !line.isEmpty()),
            view.flatMap(SpaceMaintenance::warning).stream())
        .toList();
  }

  private static Optional<String> warning(SpaceView space) {
    boolean much = space.quota() > 0 && space.inUse() >= space.quota() / 5 * 4;
    if (!much && space.fullTime().isEmpty()) {
      return Optional.empty();
    }
    String when =
        space.fullTime().isEmpty()
            ? ""
            : "will be full on "
                + space.fullTime().replaceFirst("T.*", "")
                + " at the pace of the last hours, and ";
    return Optional.of(
        "etcd's database "
            + when
            + "uses "
            + Math.round(100.0 * space.inUse() / space.quota())
            + " % of its quota: delete keys, or set a higher quota-backend-bytes in etcd.flags");
  }
}
