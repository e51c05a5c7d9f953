package sh.crit.e2d.snapshot.internal.restore;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.BackupState.Choice;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.ownership.history.PairChoice;
import sh.crit.e2d.ownership.history.PairChoice.Lack;
import sh.crit.e2d.ownership.history.PairChoice.Stock;
import sh.crit.e2d.ownership.record.Partner;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.store.BothStores;
import sh.crit.e2d.snapshot.internal.store.StoreLane;

/**
 * Offers the state that {@link PairChoice} picks from a node's two stores, or asks the operator. A
 * state is read from the store that has it. Thread-safe.
 */
public final class PairedOffers implements Backups {
  /** How long a store may lag behind the other when both are asked for a small fact. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private static final Duration NEVER = Duration.ofDays(10_000);

  private final List<Source> sources;
  private final BothStores both;
  private final Supplier<Duration> clock;
  private volatile Optional<Choice> asked = Optional.empty();
  private volatile Optional<String> chosen = Optional.empty();

  /** The store of each backup that was offered or looked up. */
  private final Map<String, Source> located = new ConcurrentHashMap<>();

  /**
   * One of the stores.
   *
   * @param backups its offers, which for the first store include those of snapshot.restoreFrom
   * @param refusal why the store cannot be written
   * @param foreign whether the store belongs to a cluster that has another first store
   */
  public record Source(
      BackupOffers offers,
      Backups backups,
      Supplier<Optional<E2dException>> refusal,
      BooleanSupplier foreign,
      StoreLane<Reading> lane) {}

  /**
   * What a store has.
   *
   * @param objection why it is not restored without the operator's choice
   */
  public record Reading(Stock stock, Optional<Offer> offer, Optional<E2dException> objection) {}

  /**
   * @param clock a monotonic clock
   */
  public PairedOffers(List<Source> sources, BothStores both, Supplier<Duration> clock) {
    this.sources = sources;
    this.both = both;
    this.clock = clock;
  }

  @Override
  public Optional<Offer> newest() throws E2dException {
    return newest(BackupOffers.logged());
  }

  @Override
  public synchronized Optional<Offer> newest(RestoreMeter progress) throws E2dException {
    for (Source source : sources) {
      RestoreMeter meter = source.equals(sources.getFirst()) ? progress : BackupOffers.logged();
      source.lane().begin("", () -> read(source.offers(), meter));
    }
    Reading first = await(sources.getFirst());
    Reading second = await(sources.getLast());
    PairChoice decided = PairChoice.of(first.stock(), second.stock());
    List<Offer> own = ownOffers(first, second);
    Optional<Offer> best =
        switch (decided) {
          case FIRST -> first.offer();
          case SECOND -> second.offer();
          default ->
              own.stream()
                  .reduce((one, other) -> isBetter(other, one.announced()) ? other : one)
                  .or(second::offer);
        };
    if (best.isEmpty()) {
      withdraw();
      Optional<E2dException> failure = first.objection().or(second::objection);
      if (failure.isPresent()) {
        throw failure.get();
      }
      return sources.getFirst().backups().newest(progress);
    }
    boolean inFirst = best.equals(first.offer());
    located.put(backup(best.get().id()), inFirst ? sources.getFirst() : sources.getLast());
    Optional<Offer> answer = answer(own);
    boolean sound =
        decided != PairChoice.DIFFERENT && (inFirst ? first : second).objection().isEmpty();
    return answer.isPresent()
        ? answer
        : Optional.of(unlessAsked(best.get(), question(decided, first, second), sound));
  }

  /**
   * Returns the best state, or throws the question.
   *
   * @param sound whether the question concerns only the store that does not have the state
   */
  private Offer unlessAsked(Offer best, Optional<String> question, boolean sound)
      throws E2dException {
    if (question.isEmpty()) {
      withdraw();
      return best;
    }
    asked = Optional.of(new Choice(best.announced(), question.get(), true, false, sound));
    throw new E2dException(
        ErrorCode.PRECONDITION_FAILED, "snapshot.newest", best.id(), question.get());
  }

  /** Leaves out the offer of another cluster's store, which that cluster keeps advancing. */
  private List<Offer> ownOffers(Reading first, Reading second) {
    return Stream.concat(
            first.offer().stream(),
            second.offer().stream().filter(any -> !sources.getLast().foreign().getAsBoolean()))
        .toList();
  }

  private static boolean isBetter(Offer one, BackupState.Offer other) {
    return one.announced().isBetterThan(other);
  }

  /** Returns the operator's choice, unless it is unusable, or a later state has appeared since. */
  private Optional<Offer> answer(List<Offer> now) throws E2dException {
    Optional<String> state = chosen;
    if (state.isPresent()
        && asked
            .filter(then -> now.stream().noneMatch(offer -> isBetter(offer, then.newest())))
            .isPresent()) {
      BackupOffers store = sourceOf(state.get()).offers();
      if (!store.isRejected(state.get())) {
        return Optional.of(store.find(state.get(), false).offer());
      }
    }
    state.ifPresent(any -> chosen = Optional.empty());
    return Optional.empty();
  }

  private void withdraw() {
    asked = Optional.empty();
    chosen = Optional.empty();
  }

  private static Reading read(BackupOffers store, RestoreMeter progress) throws E2dException {
    try {
      Optional<Offer> offer = store.newest(progress);
      Stock stock = offer.isEmpty() ? Lack.EMPTY : store.find(offer.get().id(), false).place();
      return new Reading(stock, offer, Optional.empty());
    } catch (E2dException e) {
      if (store
          .choice()
          .filter(open -> open.required() && open.newest().id().equals(e.subject()))
          .isEmpty()) {
        throw e;
      }
      BackupOffers.Found found = store.find(e.subject(), true);
      return new Reading(found.place(), Optional.of(found.offer()), Optional.of(e));
    }
  }

  private Reading await(Source source) throws E2dException {
    try {
      Reading read = source.lane().await("", clock.get().plus(NEVER)).orElseThrow();
      source.lane().discardResult();
      Optional<E2dException> refusal = source.refusal().get();
      return refusal.isPresent() ? new Reading(Lack.FAILS, read.offer(), refusal) : read;
    } catch (E2dException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return new Reading(Lack.FAILS, Optional.empty(), Optional.of(e));
    }
  }

  private Optional<String> question(PairChoice decided, Reading first, Reading second) {
    String stores =
        describe(sources.getFirst(), first) + ". " + describe(sources.getLast(), second);
    return switch (decided) {
      case NOTHING, FIRST, SECOND -> Optional.empty();
      case UNUSABLE ->
          Optional.of(
              "one backup store cannot be used, and may have later data; the restore begins when it works again. "
                  + stores);
      case DOUBTED -> Optional.of(stores);
      case DIFFERENT -> Optional.of("the two backup stores have different histories. " + stores);
    };
  }

  private static String describe(Source source, Reading read) {
    String url = Partner.nameOf(source.offers().url());
    if (read.objection().isPresent()) {
      String why = read.objection().get().getMessage();
      return why.contains(url.split("\\?", 2)[0]) ? why : url + ": " + why;
    }
    return read.stock() instanceof PairChoice.Latest state
        ? "%s has %s up to revision %d, of %s; to restore from it alone: e2d restore %s"
            .formatted(
                url,
                state.cluster().describe(),
                state.revision(),
                HumanText.time(Instant.ofEpochMilli(state.reachedMillis())),
                read.offer().orElseThrow().id())
        : url + " is empty";
  }

  /** Whether a state is read from the second store. */
  public boolean isInSecond(String state) throws E2dException {
    return sourceOf(state).equals(sources.getLast());
  }

  /** Returns the store that has a state, or else the first, which then reports it as missing. */
  private Source sourceOf(String state) throws E2dException {
    if (!located.containsKey(backup(state))) {
      try {
        BothStores.StoreCall<Source, Source> has =
            source -> {
              source.offers().find(state, false);
              return source;
            };
        located.put(backup(state), both.call(sources, Duration.ZERO, has).getFirst());
      } catch (E2dException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
    return located.getOrDefault(backup(state), sources.getFirst());
  }

  private static String backup(String state) {
    return PointId.parse(state).id();
  }

  private Backups of(String state) throws E2dException {
    return sourceOf(state).backups();
  }

  /** Returns the stores that are this cluster's, or from which it restores. */
  private List<Backups> own() {
    return sources.stream()
        .filter(source -> source.equals(sources.getFirst()) || !source.foreign().getAsBoolean())
        .map(Source::backups)
        .toList();
  }

  @Override
  public long progress() {
    return sources.stream().mapToLong(source -> source.backups().progress()).sum();
  }

  @Override
  public Optional<String> withheld() {
    return sources.stream().flatMap(source -> source.backups().withheld().stream()).findFirst();
  }

  @Override
  public Optional<Choice> choice() {
    return asked
        .map(question -> chosen.isPresent() ? question.answered() : question)
        .or(() ->
            sources.stream().flatMap(source -> source.backups().choice().stream()).findFirst());
  }

  @Override
  public void release(String id) {
    located.getOrDefault(backup(id), sources.getFirst()).backups().release(id);
    // A question of one store alone may be answered with a state of the other.
    asked =
        choice()
            .map(open ->
                new Choice(open.newest(), open.why(), open.required(), false, open.ofPartner()));
    chosen = asked.map(any -> id);
  }

  @Override
  public LastSessions lastSessions(long clusterId) throws E2dException {
    return Collections.max(
        both.call(own(), GRACE, store -> store.lastSessions(clusterId)),
        Comparator.comparingLong(LastSessions::revision));
  }

  @Override
  public long highestRevision() throws E2dException {
    return Collections.max(both.call(own(), GRACE, Backups::highestRevision));
  }

  /** Leaves out an empty store. A directory with only that note would count as emptied. */
  @Override
  public void noteRevision(long revision) throws E2dException {
    both.call(
        sources.stream()
            .filter(source -> own().contains(source.backups()))
            .map(Source::offers)
            .toList(),
        GRACE,
        store -> {
          if (!store.isEmpty()) {
            store.noteRevision(revision);
          }
          return store;
        });
  }

  @Override
  public Fetched fetch(String id, Path to) throws E2dException {
    return of(id).fetch(id, to);
  }

  @Override
  public Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException {
    return of(id).fetch(id, to, progress);
  }

  @Override
  public Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress) throws E2dException {
    return of(id).fetchWithFirstTtls(id, to, progress);
  }

  @Override
  public Optional<Basis> basis(String id, Instant now, boolean rewinds) throws E2dException {
    return of(id).basis(id, now, rewinds);
  }

  @Override
  public boolean hasPreviousUsers(String id) throws E2dException {
    return of(id).hasPreviousUsers(id);
  }

  @Override
  public Optional<LastEtcd> lastEtcd(String id) throws E2dException {
    return of(id).lastEtcd(id);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    of(id).probe(id, to);
  }

  @Override
  public long bytes(String id) throws E2dException {
    return of(id).bytes(id);
  }

  @Override
  public void reject(String id, String reason) throws E2dException {
    of(id).reject(id, reason);
  }
}
