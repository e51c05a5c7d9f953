package sh.crit.e2d.standby.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;
import sh.crit.e2d.spi.order.PreparedOrder;
import sh.crit.e2d.standby.internal.Succession.Stage;

/** Plans and carries out the takeover by a standby. One object for each plan. */
final class TakeoverOrder {

  static final String FORCE = "e2d takeover --force";

  private static final Logger LOG = LoggerFactory.getLogger(TakeoverOrder.class);

  /** A forced takeover does not wait again for a store that has just failed. */
  private static final Duration FAILING_STORE = Duration.ofMillis(500);

  /** After this time the order returns; the nodes go on. */
  private static final Duration OUTCOME = Duration.ofMinutes(2);

  /** For so long a step that fails is tried again. */
  private static final Duration RETRIES = Duration.ofSeconds(30);

  /** Not if the changes are missing, damaged, or do not fit the keys. */
  private static final Set<ErrorCode> HOPELESS =
      Set.of(ErrorCode.COMPACTED, ErrorCode.SNAPSHOT_DAMAGED, ErrorCode.PRECONDITION_FAILED);

  private static final long LOOK_MILLIS = 50;
  private static final long RETRY_MILLIS = 500;

  /** Half of what a restore adds to the revision. */
  private static final long RAISED = 500_000_000;

  private final StandbyParts parts;
  private final StandbyNode node;
  private final StandbyLag lag;
  private final State state;
  private final ClusterRole role;
  private final boolean force;

  /** What speaks against a takeover without force. */
  private final List<String> doubts = new ArrayList<>();

  private Optional<Succession> record = Optional.empty();
  private Optional<ChangeApplier> applier = Optional.empty();
  private Heartbeat heartbeat;
  private boolean lives;

  TakeoverOrder(StandbyParts parts, StandbyLag lag, State state, ClusterRole role, boolean force) {
    this.parts = parts;
    this.node = parts.node();
    this.lag = lag;
    this.state = state;
    this.role = role;
    this.force = force;
  }

  PreparedOrder prepare() throws E2dException {
    parts.requireNoRestore(role);
    MemberStatus own = requireWritable();
    lag.observe(state, role, Optional.empty());
    examine();
    node.inactive()
        .forEach(
            name ->
                doubts.add("node " + name + " is paused, and stays read-only until e2d resume"));
    if (record.isPresent()) {
      requireFree(record.get());
    }
    listen();
    if (!force && !doubts.isEmpty()) {
      throw StandbyParts.refused(doubts.get(0) + "; " + FORCE + " shows what would be lost");
    }
    boolean planned = lives && !force;
    List<String> effects = new ArrayList<>(planned ? plannedEffects() : unplannedEffects());
    if (own.dbQuota() > 0 && own.dbInUse() >= own.dbQuota() / 5 * 4) {
      effects.add(
          "this cluster uses %d %% of its quota, and takes no writes once it is full: %s"
              .formatted(100 * own.dbInUse() / own.dbQuota(), StandbySpace.RAISE));
    }
    effects.add(
        "leases without keys are not carried over, nor changes of users and roles since the backup that this standby began with");
    effects.add("all etcds of this cluster restart at once, and take writes");
    effects.add(
        state.revision() - state.position().revision() >= RAISED
            ? "its revisions are higher than all of the primary, so clients that watch list again"
            : "its revisions are not raised, which this etcd cannot do: restart all clients");
    effects.add("it backs up to " + node.ownStore());
    String basis =
        String.join(" ", role.cluster(), "" + planned, "" + record.isPresent(), "" + doubts.size());
    return new PreparedOrder(basis, effects, planned ? this::planned : this::unplanned);
  }

  /** Not even force helps: the primary would be fenced, and neither cluster would take writes. */
  private MemberStatus requireWritable() throws E2dException {
    MemberStatus own = node.status();
    Optional<String> obstacle = StandbySpace.obstacle(own);
    if (obstacle.isPresent()) {
      throw StandbyParts.refused("no writes could be taken here, because " + obstacle.get());
    }
    return own;
  }

  /** Finds out whether the primary lives. A forced takeover does not wait for that. */
  private void listen() {
    try {
      boolean asks = !force && doubts.isEmpty();
      lives = asks ? new PrimaryQuestion(parts, lag, role).isAnswered() : lag.watch().lives();
    } catch (E2dException e) {
      doubts.add("it is not known whether the primary lives: " + e.getMessage());
    }
    heartbeat = lag.watch().last();
    if (lives && heartbeat.deltaMillis() == 0) {
      doubts.add("the primary stores no changes between its backups");
    } else if (lives && !force && doubts.isEmpty() && lag.isStuck()) {
      doubts.add(
          "this standby is stuck %s behind, because %s"
              .formatted(lag.behind(), new Handover(parts, lag, role).hindrance()));
    }
  }

  private void examine() {
    Optional.ofNullable(role.divergence()).ifPresent(found -> doubts.add(found.what()));
    try {
      StandbyParts first = force && lag.watch().isBlind() ? parts.within(FAILING_STORE) : parts;
      record = Optional.of(first.store().read(role.source()).record());
      lag.hear(parts.store().heartbeat(role.source(), role.history().clusterId()));
      applier = Optional.of(new ChangeApplier(parts, role));
      if (doubts.isEmpty()) {
        applier.get().divergence(state, role).ifPresent(found -> doubts.add(found.what()));
      }
      var unused = applier.get().next(state, role, true);
    } catch (E2dException e) {
      doubts.add(e.getMessage());
      if (applier.isEmpty()) {
        lag.watch().storeFailed();
      }
    }
  }

  /** Force overrides only the request of another standby, which has taken no write yet. */
  private void requireFree(Succession found) throws E2dException {
    if (found.stage() == Stage.PRIMARY || (force && found.stage() == Stage.REQUESTED)) {
      return;
    }
    if (found.isBy(state.clusterId())) {
      throw StandbyParts.refused("this cluster is taking over already");
    }
    throw StandbyParts.refused(
        found.stage() == Stage.REQUESTED
            ? found.other() + " is taking over at the moment"
            : found.other() + " is the primary now; e2d follow follows it");
  }

  private List<String> plannedEffects() {
    return List.of(
        "no write is lost: the primary of %s stops taking writes, and its last changes are applied here"
            .formatted(role.source()),
        "this standby is %s behind; the primary stops only when few changes are left, and not at all if that takes more than %d minutes"
            .formatted(lag.behind(), Handover.CATCH_UP.toMinutes()),
        "if the last changes do not arrive, the primary takes writes again, and this cluster stays its standby");
  }

  private List<String> unplannedEffects() throws E2dException {
    List<String> effects = new ArrayList<>();
    long last = state.position().revision();
    StandbyLag.Complete complete = lag.complete(state, heartbeat);
    effects.add(
        "at most this is lost: what the primary has acknowledged after its revision %d, %s %s"
            .formatted(
                last,
                complete.proven() ? "that is since" : "which was stored at",
                complete.time()));
    effects.addAll(whatIsKnown(last));
    if (parts.etcd().mirror(node.clientUrl()).hasBegunNext()) {
      effects.add(
          "revision %d of the primary is applied only in part: some of its keys are deleted, and it stays so unless the rest can be read from the store"
              .formatted(last + 1));
    }
    effects.add(
        record.isPresent()
            ? "the primary takes writes until it reads %s; e2d follow there lists them"
                .formatted(role.source())
            : "the primary is not told, and no other standby is kept from taking over, until %s answers: keep them off"
                .formatted(role.source()));
    doubts.forEach(doubt -> effects.add("despite this: " + doubt));
    effects.add(
        "leases of up to %d s have run out, and their keys are deleted"
            .formatted(Promotion.leaseAge(lag.age(complete)).toSeconds()));
    return effects;
  }

  private List<String> whatIsKnown(long last) {
    List<String> effects = new ArrayList<>();
    effects.add(
        force
            ? "the primary is not asked whether it lives"
            : "the primary was asked, and did not answer within %d s; it may still live if it is cut from its store, or if its e2d does not run"
                .formatted(PrimaryQuestion.timeToAnswer(heartbeat).toSeconds()));
    effects.add(
        "this standby is %s behind%s"
            .formatted(
                lag.behind(),
                applier.isEmpty()
                    ? ""
                    : "; it first applies what the store has, however long that takes"));
    if (heartbeat.exists()) {
      effects.add(
          "the primary %s at %s, with revision %d, %d more than this cluster has"
              .formatted(
                  lives ? "may still live: it was heard" : "was last heard",
                  Instant.ofEpochMilli(heartbeat.millis()),
                  heartbeat.revision(),
                  Math.max(0, heartbeat.revision() - last)));
    }
    return effects;
  }

  /** Writes the role again, because only a write shows what the other members refuse. */
  private void proveWritable() throws E2dException {
    MemberStatus unusedStatus = requireWritable();
    State now = parts.state();
    Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
    try {
      boolean unused = standby.isPresent() && parts.set(now, standby.get());
    } catch (E2dException e) {
      throw StandbyParts.refused("this standby's etcd takes no writes: " + e.getMessage());
    }
  }

  /** Writes this cluster into the record, if that is still free. */
  private Succession claim(Stage stage, long revision) throws E2dException {
    proveWritable();
    StandbyStore.Read read = parts.store().read(role.source());
    requireFree(read.record());
    parts.requireNoRestore(ClusterRole.of(parts.state()).orElse(role));
    Succession next = read.record().at(stage, node.newId(), node.ownStore(), role.cluster());
    try {
      return parts.store().replace(read, next.upTo(revision, false).followedAt(node.now()));
    } catch (E2dException e) {
      if (e.code() == ErrorCode.PRECONDITION_FAILED) {
        requireFree(parts.store().read(role.source()).record());
        throw StandbyParts.refused("another cluster has just written to the store; try again");
      }
      throw new E2dException(
          e.code(),
          "standby.takeover",
          role.source(),
          e.getMessage() + "; if the store has taken the order nevertheless, e2d status shows it",
          e);
    }
  }

  /** The nodes do the rest by themselves, also if this one fails. */
  private List<String> planned() throws E2dException {
    Handover handover = new Handover(parts, lag, role);
    handover.catchUp();
    long id = claim(Stage.REQUESTED, 0).id();
    node.wake();
    handover.await(id);
    return outcome(parts);
  }

  private List<String> unplanned() throws E2dException {
    drain();
    if (!force
        && !heartbeat.equals(parts.store().heartbeat(role.source(), role.history().clusterId()))) {
      throw StandbyParts.refused("the primary has just answered; ask for a new plan");
    }
    State now = parts.state();
    long id =
        record.isPresent() ? claim(Stage.SUCCEEDED, now.position().revision()).id() : node.newId();
    for (long begun = node.nanos(); !promote(id, parts.isOver(begun, RETRIES)); ) {
      node.pause(LOOK_MILLIS);
    }
    return outcome(parts);
  }

  /** Returns whether the cluster is no standby any more. From then on its etcds may restart. */
  private boolean promote(long id, boolean last) throws E2dException {
    try {
      State now = parts.state();
      Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
      if (standby.isPresent()) {
        Duration age = Promotion.leaseAge(lag.age(lag.complete(now, heartbeat)));
        new Promotion(parts).begin(now, standby.get(), id, age);
      }
      return standby.isEmpty();
    } catch (E2dException e) {
      if (last || e.code() == ErrorCode.PRECONDITION_FAILED || e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      return !parts.memory().get().standby();
    }
  }

  /** Applies what the store has, for as long as that goes on. Only force leaves some of it. */
  private void drain() throws E2dException {
    long moved = node.nanos();
    for (boolean more = applier.isPresent(); more; ) {
      try {
        more = drainSome(applier.get());
        moved = node.nanos();
      } catch (E2dException e) {
        if (e.code() == ErrorCode.CANCELLED) {
          throw e;
        }
        more = !HOPELESS.contains(e.code()) && !parts.isOver(moved, RETRIES);
        if (more) {
          node.pause(RETRY_MILLIS);
        } else {
          leave(e.getMessage());
        }
      }
    }
  }

  /** Returns whether to go on. A primary that lives would never let the changes end. */
  private boolean drainSome(ChangeApplier changes) throws E2dException {
    State now = parts.state();
    Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
    if (standby.isEmpty()) {
      return false;
    }
    if (changes.step(now, standby.get(), true).isEmpty()) {
      Optional<ClusterRole.Divergence> found =
          ClusterRole.of(parts.state()).map(ClusterRole::divergence);
      if (found.isPresent()) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED, "standby.takeover", "", found.get().what());
      }
      changes.requireComplete();
      return false;
    }
    return now.position().revision() < heartbeat.revision() || heartbeat.equals(lag.watch().last());
  }

  private void leave(String why) throws E2dException {
    String what = "not all changes in " + role.source() + " can be applied: " + why;
    if (!force) {
      throw StandbyParts.refused(what + "; " + FORCE + " goes on without them");
    }
    LOG.warn("{}", what);
  }

  /** Waits until this node's etcd takes writes. */
  static List<String> outcome(StandbyParts parts) throws E2dException {
    StandbyNode node = parts.node();
    for (long begun = node.nanos(); !parts.isOver(begun, OUTCOME); node.pause(LOOK_MILLIS)) {
      try {
        if (node.runs() && !node.isReadOnly()) {
          State state = parts.state();
          Optional<ClusterRole> role = ClusterRole.of(state).filter(ClusterRole::isPrimary);
          if (role.isPresent() && state.fences().isEmpty()) {
            long last = role.get().takeover().revision();
            return List.of(
                "this cluster is the primary, and takes writes"
                    + (last == 0
                        ? ""
                        : "; it has all of the former one up to its revision " + last),
                "move the clients here; e2d follow on the former primary makes that a standby");
          }
        }
      } catch (E2dException e) {
        LOG.debug("etcd does not serve yet", e);
      }
    }
    return List.of("this is not done yet; e2d status shows what it waits for");
  }
}
