package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.model.BackupState;
import sh.crit.e2d.api.model.ClusterReading;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.Rewind;
import sh.crit.e2d.api.model.StoreStanding;
import sh.crit.e2d.api.model.StoreStanding.Verdict;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.core.internal.state.OwnerMemory.Content;
import sh.crit.e2d.spi.owner.Claimant;
import sh.crit.e2d.spi.owner.StoreOwnership;

/**
 * Takes this node's turns in the ownership of its store, and remembers what has to outlast a
 * restart. Used on the decision thread only.
 */
final class OwnerPoller {
  private static final String SOURCE = "owner of the store";

  /** A start waits so long for a store that fails, because that may have lost its power too. */
  private static final Duration FAILING = Duration.ofSeconds(10);

  /** And so long for one that was asked and says nothing. */
  private static final Duration HANGING = Duration.ofSeconds(30);

  /** And so long for the bundles that ask it, which start slowly when a whole site boots. */
  private static final Duration UNASKED = Duration.ofMinutes(2);

  private final OwnerParts parts;
  private final Scheduler scheduler;
  private final Runnable onNews;
  private final FactPoller<StoreStanding> turns;
  private Content known = Content.NONE;
  private long confirmedUntil;
  private Fact<StoreStanding> last;
  private long answeredNanos;
  private OptionalLong failingSince = OptionalLong.empty();
  private Optional<Claimant> claimant = Optional.empty();
  private List<Member> membersAtRest = List.of();
  private boolean begun;
  private boolean ordered;
  private boolean saving;
  private Optional<Content> saved = Optional.empty();
  private long savedNanos;
  private long stampedNanos;

  OwnerPoller(EngineParts parts, Runnable onNews) {
    this.parts = parts.owner();
    this.scheduler = parts.scheduler();
    this.onNews = onNews;
    this.turns = new FactPoller<StoreStanding>(scheduler, SOURCE, onNews).lasting();
    forget();
  }

  /** Takes what the last run has left. */
  void begin(Content content, Duration confirmedFor) {
    known = content;
    saved = Optional.of(content);
    confirmedUntil = scheduler.nanos() + confirmedFor.toNanos();
  }

  private void forget() {
    answeredNanos = scheduler.nanos();
    confirmedUntil = answeredNanos;
    last = new Fact.Unknown<>(BackupState.STILL_READ, SOURCE, answeredNanos, true);
    turns.reset(last);
    failingSince = OptionalLong.empty();
    claimant = Optional.empty();
    begun = false;
    ordered = false;
  }

  /** Returns whose the store is for a node with this data. */
  Fact<StoreStanding> standing(EngineConfig config, NodeState state, Fact<DataDescriptor> data) {
    String store =
        config.backupUrl().isEmpty() ? "" : Integer.toHexString(config.backupUrl().hashCode());
    long cluster = cluster(state, data);
    if (!store.equals(known.store()) || cluster != known.cluster()) {
      known = new Content(store, cluster, 0, 0, "");
      forget();
    }
    if (store.isEmpty()) {
      return SuccessorSigns.NONE.store();
    }
    takeAnswer();
    long now = scheduler.nanos();
    if (ordered || !known.replacedBy().isEmpty()) {
      return new Fact.Known<>(
          StoreStanding.of(ordered ? Verdict.OWNER : Verdict.TAKEN, known.replacedBy())
              .afterAsking(),
          SOURCE,
          now);
    }
    if (last.isPending() && now < confirmedUntil) {
      return SuccessorSigns.NONE.store();
    }
    boolean owned = cluster == 0 && is(Verdict.TAKEN);
    return isSilent() && !owned
        ? new Fact.Unknown<>(
            failingSince.isPresent() ? turns.fact().problem() : "it does not answer", SOURCE, now)
        : last;
  }

  /** Nodes that restore in place answer for their cluster until they have the data of the next. */
  private long cluster(NodeState state, Fact<DataDescriptor> data) {
    return data.value()
        .filter(d -> d.state() != DataDescriptor.State.UNKNOWN)
        .map(d -> d.isIntact() ? d.clusterId() : state.rewind().map(Rewind::clusterId).orElse(0L))
        .orElse(known.cluster());
  }

  private void takeAnswer() {
    Fact<StoreStanding> fact = turns.fact();
    if (fact.value().isEmpty()) {
      failingSince =
          fact.isPending() ? failingSince : OptionalLong.of(failingSince.orElse(fact.atNanos()));
    } else if (last.isPending() || fact.atNanos() != last.atNanos()) {
      boolean asked = last.value().filter(StoreStanding::asked).isPresent();
      last =
          asked ? new Fact.Known<>(fact.value().get().afterAsking(), SOURCE, fact.atNanos()) : fact;
      answeredNanos = scheduler.nanos();
      failingSince = OptionalLong.empty();
      if (is(Verdict.OWNER) || (is(Verdict.TAKEN) && known.cluster() != 0 && !ordered)) {
        remember(known.servedMillis(), is(Verdict.OWNER) ? "" : fact.value().get().owner());
      }
    }
  }

  private boolean is(Verdict verdict) {
    return last.value().filter(s -> s.verdict() == verdict).isPresent();
  }

  private boolean isSilent() {
    long now = scheduler.nanos();
    return now - answeredNanos > (begun ? HANGING : UNASKED).toNanos()
        || now - failingSince.orElse(now) > FAILING.toNanos();
  }

  private void remember(long servedMillis, String replacedBy) {
    boolean startsUnasked = last.isPending() && known.servedMillis() == 0 && servedMillis != 0;
    long started =
        startsUnasked
            ? scheduler.wallClock().toEpochMilli()
            : is(Verdict.OWNER) ? 0 : known.startedMillis();
    known = new Content(known.store(), known.cluster(), servedMillis, started, replacedBy);
  }

  /** Takes a turn if one is due, or if this node has something new to say. */
  void poll(EngineConfig config, EngineState at) {
    if (known.cluster() == 0 && at.seen().cluster().value().isPresent()) {
      forget();
    } else if (!known.store().isEmpty()) {
      if (Claimants.quorum(at.seen(), known.cluster()).isPresent()) {
        ordered = false;
        remember(servedMillis(), "");
      }
      takeTurn(config, at);
    }
    save();
  }

  /**
   * A node that is still at rest is described only when its turn is due, because that costs time.
   */
  private void takeTurn(EngineConfig config, EngineState at) {
    boolean awaited = !isSilent() && (last.isPending() || is(Verdict.ASKING));
    Duration interval = awaited ? StoreOwnership.ASKING_INTERVAL : StoreOwnership.INTERVAL;
    List<Member> members =
        at.seen()
            .cluster()
            .value()
            .filter(any -> at.isAtRest())
            .map(ClusterReading::members)
            .orElse(List.of());
    if (!members.isEmpty() && members.equals(membersAtRest) && !turns.isDue(interval)) {
      return;
    }
    membersAtRest = members;
    Claimant now = new Claimants(config, at, parts).of(known);
    if (claimant.filter(before -> before.with(now.past()).equals(now)).isEmpty()) {
      turns.refresh();
    }
    claimant = Optional.of(now);
    Optional<StoreOwnership> service = parts.service().get();
    if (service.isPresent()) {
      answeredNanos = begun ? answeredNanos : scheduler.nanos();
      begun = true;
      turns.poll(interval, () -> service.get().turn(now));
    }
  }

  /** A cluster that has served beside another one goes on doing so after a restart. */
  private long servedMillis() {
    long before = known.servedMillis();
    if (isSilent()) {
      if (before == Long.MAX_VALUE
          || (before != 0 && scheduler.nanos() - savedNanos < StoreOwnership.INTERVAL.toNanos())) {
        return before;
      }
      return Math.max(
          before + 1, scheduler.wallClock().plus(StoreOwnership.INTERVAL).toEpochMilli());
    }
    return last.value()
        .map(s -> s.rival().isEmpty() && !is(Verdict.ASKING) ? 0 : Long.MAX_VALUE)
        .orElse(before);
  }

  private void save() {
    boolean news = last.value().isPresent() && stampedNanos != answeredNanos;
    if (saving || (!news && saved.equals(Optional.of(known)))) {
      return;
    }
    Content content = known;
    boolean confirmed =
        news
            && content.replacedBy().isEmpty()
            && (is(Verdict.OWNER) || is(Verdict.VACANT) || is(Verdict.APART));
    scheduler.callBrief(
        SOURCE,
        () -> {
          parts.memory().save(content, confirmed);
          return content;
        },
        result -> saving = false);
    saving = true;
    savedNanos = scheduler.nanos();
    saved = Optional.of(content);
    stampedNanos = answeredNanos;
  }

  /** Takes the store by an order. If the store fails, the order counts for this node alone. */
  void takeOver(CompletableFuture<Void> done) {
    Optional<Claimant> me = claimant.map(c -> c.with(Claimant.Intent.ORDER));
    scheduler.call(
        SOURCE,
        () -> parts.service().get().orElseThrow().turn(me.orElseThrow()),
        result -> {
          ordered = true;
          remember(known.servedMillis(), "");
          done.complete(null);
          onNews.run();
        });
  }
}
