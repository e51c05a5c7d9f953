package sh.crit.e2d.core.internal.restore;

import com.google.gson.JsonParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.snapshot.Backups;

/**
 * Collects what the nodes and their backup stores know, so that the settings of a restore, such as
 * its revision, can be decided. Also answers the same requests from other nodes. Thread-safe.
 */
final class RestoreSurvey implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreSurvey.class);

  /** The gossip topic that requests the highest etcd revision that a node has seen. */
  private static final String SEEN = "restore-revision";

  /**
   * The text of the revision request, and the prefix of its answer. It signals to e2d 1.1.0 that
   * this node can raise the Raft index in a restore; otherwise 1.1.0 would not raise the index.
   */
  private static final String INDEX = "+";

  /** The topic that requests a node's {@link Finding} for a ballot (a proposed restore). */
  private static final String STORE = "restore-basis";

  private static final Duration QUICK = Duration.ofSeconds(5);
  private static final Duration READING = Duration.ofMinutes(1);

  private final Supplier<Optional<Backups>> backups;
  private final Questions questions;
  private final Supplier<Optional<Observation>> seen;
  private final LongSupplier nanos;
  private final AgreedFile leases;
  private final BooleanSupplier logsIn;
  private final AtomicLong highestSeen = new AtomicLong();

  /**
   * Allows one read of the backup store at a time, so that a hanging store cannot block all threads
   * that answer other nodes.
   */
  private final Semaphore readings = new Semaphore(1);

  private final Gossip.Subscription telling;
  private final Gossip.Subscription reading;

  /**
   * What one backup store knows.
   *
   * @param highest the highest revision that the store knows of
   * @param state the details of the backup to restore; null if the store does not have it
   */
  record Finding(long highest, State state) {}

  /** The details of a backup, as in {@link Backups.Basis}, but with only a hash of the leases. */
  record State(
      long revision, long ageMillis, String leases, long leasesSeen, boolean formerUsers) {}

  /**
   * What all nodes and stores know together.
   *
   * @param highest the highest revision of any node or store
   * @param state the backup's details from the store that recorded the leases most recently; empty
   *     if no store has the backup
   * @param failure the error of this node's store, if no store has answered; otherwise empty
   */
  record Result(long highest, Optional<State> state, Optional<E2dException> failure) {}

  RestoreSurvey(
      Supplier<Optional<Backups>> backups,
      StoreRestorer.Peers peers,
      AgreedFile leases,
      BooleanSupplier logsIn) {
    this.logsIn = logsIn;
    this.backups = backups;
    this.questions = peers.questions();
    this.seen = peers.seen();
    this.nanos = peers.nanos();
    this.leases = leases;
    this.telling = questions.answer(SEEN, Asker.ANYBODY, text -> INDEX + highestSeen.get());
    this.reading = questions.answer(STORE, Asker.ANYBODY, this::answer);
  }

  /**
   * Remembers a revision that clients may have seen. Also tries to record it in the backup store if
   * {@code inStore} is set.
   */
  void note(long revision, boolean inStore) {
    highestSeen.accumulateAndGet(revision, Math::max);
    try {
      if (inStore && revision > 0 && backups.get().isPresent()) {
        backups.get().get().noteRevision(revision);
      }
    } catch (E2dException e) {
      LOG.info("cannot record revision {} in the backup store: {}", revision, e.getMessage());
    }
  }

  /** Whether a node was reachable so recently that it is worth waiting for its answer. */
  boolean isPresent(NodeInfo node) {
    return seen.get().stream()
        .flatMap(s -> s.peers().sightings().stream())
        .filter(sighting -> sighting.info().instance().equals(node.instance()))
        .anyMatch(sighting -> nanos.getAsLong() - sighting.lastSeenNanos() < QUICK.toNanos());
  }

  /** Asks the nodes for the revisions that they have seen. */
  Map<NodeInfo, Reply> greet(List<NodeInfo> nodes) {
    return ask(nodes, SEEN, INDEX, QUICK);
  }

  /**
   * Combines what the nodes and their stores know. Each store that is known to contain backups is
   * read once. The other stores may take long to fail, so they are tried only if the ballot's
   * backup was not found.
   *
   * @param greeted the result of {@link #greet}
   */
  Result of(Ballot ballot, Map<NodeInfo, Reply> greeted) throws E2dException {
    Optional<BackupState> own =
        seen.get().flatMap(s -> s.backup().value()).filter(RestoreSurvey::holds);
    List<NodeInfo> current =
        greeted.keySet().stream()
            .filter(n -> greeted.get(n).outcome() == Outcome.ANSWERED)
            .toList();
    List<NodeInfo> first = withOtherStores(current, own);
    List<Finding> findings = new ArrayList<>();
    Optional<E2dException> failure = read(ballot, own.isPresent(), first, findings);
    if (findings.stream().allMatch(finding -> finding.state() == null)) {
      List<NodeInfo> rest = current.stream().filter(node -> !first.contains(node)).toList();
      failure = failure.isPresent() ? failure : read(ballot, own.isEmpty(), List.of(), findings);
      if (findings.stream().allMatch(finding -> finding.state() == null)) {
        read(ballot, false, rest, findings);
      }
    }
    long ofNodes =
        greeted.values().stream()
            .mapToLong(RestoreSurvey::number)
            .reduce(highestSeen.get(), Math::max);
    return new Result(
        findings.stream().mapToLong(Finding::highest).reduce(ofNodes, Math::max),
        findings.stream()
            .flatMap(f -> Optional.ofNullable(f.state()).stream())
            .max(Comparator.comparingLong(State::leasesSeen)),
        failure.filter(e -> findings.isEmpty()));
  }

  private static boolean holds(BackupState store) {
    return store.kind() == BackupState.Kind.HOLDS;
  }

  private static List<NodeInfo> withOtherStores(List<NodeInfo> nodes, Optional<BackupState> own) {
    List<String> known = new ArrayList<>(own.map(BackupState::store).stream().toList());
    List<NodeInfo> others = new ArrayList<>();
    for (NodeInfo node : nodes) {
      Optional<String> store = node.backup().filter(RestoreSurvey::holds).map(BackupState::store);
      if (store.filter(s -> s.isEmpty() || !known.contains(s)).isPresent()) {
        known.add(store.get());
        others.add(node);
      }
    }
    return others;
  }

  private static long number(Reply reply) {
    return reply.outcome() == Outcome.ANSWERED && reply.text().matches("\\+?\\d{1,17}")
        ? Long.parseLong(reply.text())
        : 0;
  }

  /**
   * Adds the stores' findings to the list, and returns the failure of this node's own store, if
   * any.
   */
  private Optional<E2dException> read(
      Ballot ballot, boolean own, List<NodeInfo> nodes, List<Finding> findings)
      throws E2dException {
    Optional<E2dException> failure = Optional.empty();
    try {
      if (own) {
        findings.add(inOwnStore(ballot));
      }
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      failure = Optional.of(e);
    }
    ask(nodes, STORE, Gsons.COMPACT.toJson(ballot), READING)
        .forEach((node, reply) -> parse(node, reply).ifPresent(findings::add));
    return failure;
  }

  private Optional<Finding> parse(NodeInfo node, Reply reply) {
    try {
      return Optional.of(reply)
          .filter(r -> r.outcome() == Outcome.ANSWERED)
          .map(r -> Gsons.COMPACT.fromJson(r.text(), Finding.class));
    } catch (JsonParseException e) {
      LOG.debug("{} gave an unreadable answer", node.name());
      return Optional.empty();
    }
  }

  private Map<NodeInfo, Reply> ask(List<NodeInfo> nodes, String topic, String text, Duration time) {
    Map<NodeInfo, CompletableFuture<Reply>> asked = new LinkedHashMap<>();
    nodes.forEach(node -> asked.put(node, questions.ask(node, topic, text, time)));
    Map<NodeInfo, Reply> replies = new LinkedHashMap<>();
    asked.forEach((node, reply) -> replies.put(node, reply.join()));
    return replies;
  }

  private String answer(String question) throws E2dException {
    if (!readings.tryAcquire()) {
      throw refusal(ErrorCode.REFUSED_FOR_NOW, "is still reading its store");
    }
    try {
      return Gsons.COMPACT.toJson(inOwnStore(Gsons.COMPACT.fromJson(question, Ballot.class)));
    } catch (JsonParseException e) {
      throw refusal(ErrorCode.BAD_USAGE, "not a valid request");
    } finally {
      readings.release();
    }
  }

  /**
   * Reads this node's store. Problems with the backup itself are ignored here, because its restore
   * handles them.
   */
  private Finding inOwnStore(Ballot ballot) throws E2dException {
    Backups store = backups.get().orElseThrow(StoreRestorer::notStarted);
    Optional<Backups.Basis> basis = Optional.empty();
    boolean previousUsers = false;
    try {
      basis =
          store.basis(ballot.backup(), Instant.ofEpochMilli(ballot.time()), ballot.instead() != 0);
      previousUsers = logsIn.getAsBoolean() && store.hasPreviousUsers(ballot.backup());
    } catch (E2dException e) {
      if (e.code() == ErrorCode.UNREACHABLE || e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      LOG.debug("this node's store does not have backup {}", ballot.backup(), e);
    }
    long highest = Math.max(store.highestRevision(), basis.map(Backups.Basis::revision).orElse(0L));
    return new Finding(highest, basis.isEmpty() ? null : state(ballot, basis.get(), previousUsers));
  }

  private State state(Ballot ballot, Backups.Basis basis, boolean previousUsers) {
    return new State(
        basis.revision(),
        TimeShift.age(ballot, basis.asOf()).toMillis(),
        TimeShift.agesLeases(ballot) && !basis.leases().equals(KnownLeases.NONE)
            ? leases.offer(basis.leases().toBytes())
            : "",
        basis.leasesSeen(),
        previousUsers);
  }

  private static E2dException refusal(ErrorCode code, String why) {
    return new E2dException(code, "core.restore", "", why);
  }

  @Override
  public void close() {
    telling.close();
    reading.close();
  }
}
