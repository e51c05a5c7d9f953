package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.record.PairVerdict;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.store.StoreLane;

/**
 * Takes each turn of the ownership protocol in both of a node's stores, and combines the answers by
 * {@link PairVerdict}. Thread-safe.
 */
public final class PairedOwnership implements StoreOwnership {
  /** After this time a slow store counts as still being read, so that the other gets its turns. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final List<Side> regular;
  private final List<Side> commands;
  private final Supplier<Duration> clock;

  /** The turns in one store. */
  private static final class Side {
    final StoreOwnership store;
    final StoreLane<Ownership> lane;
    volatile boolean asked;

    Side(StoreOwnership store, StoreLane<Ownership> lane) {
      this.store = store;
      this.lane = lane;
    }

    /**
     * Empty nodes stop asking while they wait for the operator. If the store has refused their
     * question, they go on here, because only another question shows that it is writable again.
     */
    void begin(Object subject, Participant me) {
      boolean retries =
          asked
              && me.role() == Role.EMPTY
              && me.intent() == Intent.WATCH
              && lane.failure().isPresent();
      Participant acting = retries ? me.with(Intent.ASK) : me;
      asked = acting.intent() != Intent.WATCH;
      lane.begin(subject, () -> store.turn(acting));
    }
  }

  /**
   * @param clock a monotonic clock
   */
  public PairedOwnership(
      List<StoreOwnership> stores, List<String> urls, Executor threads, Supplier<Duration> clock) {
    this.clock = clock;
    Supplier<List<Side>> sides =
        () ->
            Stream.of(0, 1)
                .map(i ->
                    new Side(stores.get(i), new StoreLane<>(urls.get(i), threads, clock, () -> 0)))
                .toList();
    regular = sides.get();
    commands = sides.get();
  }

  @Override
  public Ownership turn(Participant me) throws E2dException {
    List<Side> sides =
        me.intent() == Intent.PROBE || me.intent() == Intent.ORDER ? commands : regular;
    Ownership ownership = round(sides, me);
    // The second store gets a claim only after the first.
    return ownership.verdict() == Verdict.FREE && me.intent() == Intent.CLAIM
        ? round(sides, me)
        : ownership;
  }

  private Ownership round(List<Side> sides, Participant me) throws E2dException {
    Object subject = List.of(me.role(), me.intent(), me.instance().cluster());
    sides.forEach(side -> side.begin(subject, me));
    Duration deadline = clock.get().plus(PATIENCE);
    List<Optional<Ownership>> answers = new ArrayList<>();
    List<E2dException> failures = new ArrayList<>();
    for (Side side : sides) {
      try {
        answers.add(side.lane.await(subject, deadline).or(() -> Optional.of(Ownership.LISTING)));
      } catch (E2dException e) {
        answers.add(Optional.empty());
        failures.add(e);
      }
    }
    Optional<Ownership> both = PairVerdict.of(me, answers.get(0), answers.get(1));
    // A probe starts over after its result, so that must be kept until the other store has one.
    boolean probing =
        me.intent() == Intent.PROBE && both.filter(PairedOwnership::isOpen).isPresent();
    for (int i = 0; i < sides.size(); i++) {
      Optional<Ownership> answer = answers.get(i);
      if (answer.isPresent() && (!probing || isOpen(answer.get()))) {
        sides.get(i).lane.discardResult();
      }
    }
    return both.orElseThrow(failures::getFirst);
  }

  private static boolean isOpen(Ownership answer) {
    return answer.verdict() == Verdict.ASKING;
  }

  /** Returns why a store, counted from 0, refuses this node's questions. */
  public Optional<E2dException> refusal(int store) {
    Side side = regular.get(store);
    return side.lane.failure().filter(e -> side.asked && e.code() == ErrorCode.STORAGE_UNUSABLE);
  }
}
