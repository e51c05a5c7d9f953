package sh.crit.e2d.core.internal.engine.owner;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.observe.FactPoller;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.StoreOwnership;

/**
 * Runs this node's turns (rounds) of the protocol that decides which cluster owns the backup store,
 * and decides when the store counts as unreachable. Used on the decision thread only.
 */
final class OwnerTurns {
  static final String SOURCE = "owner of the store";

  /**
   * How long etcd's start waits for a store that returns errors. After a power failure, the store
   * may still be starting too.
   */
  private static final Duration FAILING = Duration.ofSeconds(10);

  /** How long etcd's start waits for a store that does not respond. */
  private static final Duration HANGING = Duration.ofSeconds(30);

  /**
   * How long etcd's start waits for the OSGi bundles that access the store. They start slowly when
   * a whole site boots.
   */
  private static final Duration UNASKED = Duration.ofMinutes(2);

  private final OwnerParts parts;
  private final Scheduler scheduler;
  private final FactPoller<Ownership> turns;
  private final LoadingPause loading;
  private Fact<Ownership> last;
  private OptionalLong takenNanos = OptionalLong.empty();
  private long answeredNanos;
  private OptionalLong failingSince = OptionalLong.empty();
  private Optional<Participant> participant = Optional.empty();
  private List<Member> membersAtRest = List.of();
  private boolean begun;

  OwnerTurns(OwnerParts parts, Scheduler scheduler, Runnable onNews) {
    this.parts = parts;
    this.scheduler = scheduler;
    this.turns = new FactPoller<Ownership>(scheduler, SOURCE, onNews).lasting();
    this.loading = new LoadingPause(scheduler, parts.loadedClasses());
    forget();
  }

  /** Drops all verdicts. To be called when the store or this node's cluster has changed. */
  void forget() {
    answeredNanos = scheduler.nanos();
    loading.restart();
    last = pending();
    turns.reset(last);
    takenNanos = OptionalLong.empty();
    failingSince = OptionalLong.empty();
    participant = Optional.empty();
    begun = false;
  }

  private Fact<Ownership> pending() {
    return new Fact.Unknown<>(BackupState.STILL_READ, SOURCE, answeredNanos, true);
  }

  /** Returns the verdict (who owns the store) if a turn has ended since the last call. */
  Optional<Ownership> takeAnswer() {
    pauseWhileLoading();
    Fact<Ownership> fact = turns.fact();
    if (fact.value().isEmpty()) {
      failingSince =
          fact.isPending() ? failingSince : OptionalLong.of(failingSince.orElse(fact.atNanos()));
      return Optional.empty();
    }
    if (takenNanos.equals(OptionalLong.of(fact.atNanos()))) {
      return Optional.empty();
    }
    takenNanos = OptionalLong.of(fact.atNanos());
    answeredNanos = scheduler.nanos();
    failingSince = OptionalLong.empty();
    Ownership ownership = fact.value().get();
    if (ownership.equals(Ownership.LISTING)) {
      last = pending();
    } else {
      boolean asked = last.value().filter(Ownership::asked).isPresent();
      last = asked ? new Fact.Known<>(ownership.afterAsking(), SOURCE, fact.atNanos()) : fact;
    }
    return last.value();
  }

  private void pauseWhileLoading() {
    long pause = loading.take(last.isPending());
    answeredNanos += pause;
    failingSince.ifPresent(since -> failingSince = OptionalLong.of(since + pause));
  }

  /** The last verdict, however old it is. */
  Fact<Ownership> last() {
    return last;
  }

  /** The last verdict, unless the store has since become unreachable. */
  Fact<Ownership> current() {
    if (!isUnresponsive()) {
      return last;
    }
    return Fact.Unknown.failed(
        failingSince.isPresent() ? turns.fact().problem() : "it does not answer",
        SOURCE,
        scheduler.nanos());
  }

  boolean is(Verdict verdict) {
    return last.value().filter(s -> s.verdict() == verdict).isPresent();
  }

  private boolean isUnresponsive() {
    long now = scheduler.nanos();
    return now - answeredNanos > (begun ? HANGING : UNASKED).toNanos()
        || now - failingSince.orElse(now) > FAILING.toNanos();
  }

  /**
   * Runs a turn if one is due, or if this node's description (its {@code Participant}) has changed.
   * Building the description takes time, so an idle, healthy node does it only when a turn is due.
   */
  void poll(Participants self, NodeOwnership known) {
    Duration interval = isAwaited() ? StoreOwnership.ASKING_INTERVAL : StoreOwnership.INTERVAL;
    List<Member> members =
        self.at()
            .seen()
            .cluster()
            .value()
            .filter(any -> self.at().isAtRest())
            .map(ClusterReading::members)
            .orElse(List.of());
    if (!members.isEmpty() && members.equals(membersAtRest) && !turns.isDue(interval)) {
      return;
    }
    membersAtRest = members;
    Participant now =
        self.of(
            known,
            participant.map(c -> c.instance().term()).orElse(0L),
            participant.flatMap(c -> c.past().chosen()));
    if (!participant.equals(Optional.of(now))) {
      turns.refresh();
    }
    participant = Optional.of(now);
    Optional<StoreOwnership> service = parts.service().get();
    if (service.isPresent()) {
      answeredNanos = begun ? answeredNanos : scheduler.nanos();
      begun = true;
      turns.poll(interval, () -> service.get().turn(now));
    }
  }

  private boolean isAwaited() {
    return !isUnresponsive()
        && last.value()
            .map(s -> s.verdict() == Verdict.ASKING || s.finding() == Finding.UNLISTED)
            .orElse(true);
  }

  /** Runs one extra turn with the given intent, for an operator's command. */
  void once(Participant.Intent intent, Consumer<Scheduler.Result<Ownership>> then) {
    Optional<Participant> me = participant.map(c -> c.with(intent));
    scheduler.call(
        SOURCE,
        () -> {
          Optional<StoreOwnership> service = parts.service().get();
          if (service.isEmpty() || me.isEmpty()) {
            throw new E2dException(
                ErrorCode.REFUSED_FOR_NOW,
                "core.owner",
                "snapshot.file",
                "the store has not been opened yet");
          }
          return service.get().turn(me.get());
        },
        then);
  }
}
