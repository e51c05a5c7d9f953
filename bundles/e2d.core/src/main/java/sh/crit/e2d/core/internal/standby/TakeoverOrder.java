package sh.crit.e2d.core.internal.standby;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.order.PreparedOrder;
import sh.crit.e2d.core.internal.standby.Succession.Stage;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;

/** Plans and carries out the takeover by a standby. One object for each plan. */
final class TakeoverOrder {

  static final String FORCE = "e2d takeover --force";

  private static final Logger LOG = LoggerFactory.getLogger(TakeoverOrder.class);
  private static final Duration STORE = Duration.ofSeconds(5);
  private static final Duration FAILING_STORE = Duration.ofMillis(500);
  private static final Duration LONGEST = Duration.ofMinutes(2);
  private static final Duration PROMOTION = Duration.ofSeconds(30);
  private static final long LOOK_MILLIS = 50;
  private static final int LOOKS_PER_READ = 10;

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

  TakeoverOrder(StandbyParts parts, StandbyLag lag, State state, ClusterRole role, boolean force) {
    StandbyStore store = parts.store().within(force && lag.isFailing() ? FAILING_STORE : STORE);
    this.parts = new StandbyParts(parts.node(), parts.etcd(), store, parts.memory());
    this.node = parts.node();
    this.lag = lag;
    this.state = state;
    this.role = role;
    this.force = force;
    this.heartbeat =
        lag.heartbeat().isOf(role.history().clusterId()) ? lag.heartbeat() : Heartbeat.NONE;
  }

  PreparedOrder prepare() throws E2dException {
    role.requireNoRestore(node.now());
    examine();
    node.inactive()
        .forEach(
            name ->
                doubts.add("node " + name + " is paused, and stays read-only until e2d resume"));
    if (record.isPresent()) {
      requireFree(record.get());
    }
    boolean lives = heartbeat.isFresh(node.now());
    if (lives && heartbeat.deltaMillis() == 0) {
      doubts.add("the primary stores no changes between its backups");
    }
    if (!force && !doubts.isEmpty()) {
      throw StandbyParts.refused(doubts.get(0) + "; " + FORCE + " shows what would be lost");
    }
    boolean planned = lives && !force;
    List<String> effects = new ArrayList<>(planned ? plannedEffects() : unplannedEffects(lives));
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

  private void examine() {
    Optional.ofNullable(role.divergence()).ifPresent(found -> doubts.add(found.what()));
    try {
      record = Optional.of(parts.store().read(role.source()).record());
      heartbeat = parts.store().heartbeat(role.source(), role.history().clusterId());
      applier = Optional.of(new ChangeApplier(parts, role));
      if (doubts.isEmpty()) {
        applier.get().divergence(state, role).ifPresent(found -> doubts.add(found.what()));
      }
      var unused = applier.get().next(state, role, true);
    } catch (E2dException e) {
      doubts.add(e.getMessage());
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
        "if they do not arrive, the primary takes writes again, and this cluster stays its standby");
  }

  private List<String> unplannedEffects(boolean lives) {
    List<String> effects = new ArrayList<>();
    long last = state.position().revision();
    StandbyLag.Complete complete = lag.complete(state, heartbeat);
    effects.add(
        "at most this is lost: what the primary has acknowledged after its revision %d, %s %s"
            .formatted(
                last,
                complete.proven() ? "that is since" : "which was stored at",
                complete.time()));
    if (heartbeat.millis() != 0) {
      effects.add(
          "the primary %s at %s, with revision %d, %d more than this cluster has"
              .formatted(
                  lives ? "may still live: it was heard" : "was last heard",
                  Instant.ofEpochMilli(heartbeat.millis()),
                  heartbeat.revision(),
                  Math.max(0, heartbeat.revision() - last)));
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
            .formatted(new Promotion(parts).age(complete.time()).toSeconds()));
    return effects;
  }

  /** Writes this cluster into the record, if that is still free. */
  private Succession claim(Stage stage, long revision) throws E2dException {
    StandbyStore.Read read = parts.store().read(role.source());
    requireFree(read.record());
    ClusterRole.of(parts.state()).orElse(role).requireNoRestore(node.now());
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
    long id = claim(Stage.REQUESTED, 0).id();
    node.wake();
    long begun = node.nanos();
    for (int look = 1; !parts.isOver(begun, heartbeat.patience(LONGEST)) && !hasBegun(); look++) {
      node.pause(LOOK_MILLIS);
      if (look % LOOKS_PER_READ == 0 && isWithdrawn(id)) {
        throw new E2dException(
            ErrorCode.FAILED,
            "standby.takeover",
            role.source(),
            "the takeover is withdrawn, because the primary did not hand over; this cluster is still"
                + " a standby. If the primary is down, ask for a new plan");
      }
    }
    return outcome(parts);
  }

  private boolean hasBegun() {
    return !parts.memory().get().standby();
  }

  private boolean isWithdrawn(long id) {
    try {
      return parts.store().read(role.source()).record().withdrawn().contains(id);
    } catch (E2dException e) {
      LOG.debug("the record cannot be read now", e);
      return false;
    }
  }

  private List<String> unplanned() throws E2dException {
    drain();
    State now = parts.state();
    long id =
        record.isPresent() ? claim(Stage.SUCCEEDED, now.position().revision()).id() : node.newId();
    for (long begun = node.nanos(); !promote(id, parts.isOver(begun, PROMOTION)); ) {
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
        Promotion promotion = new Promotion(parts);
        promotion.begin(now, standby.get(), id, promotion.age(lag.complete(now, heartbeat).time()));
      }
      return standby.isEmpty();
    } catch (E2dException e) {
      if (last || e.code() == ErrorCode.PRECONDITION_FAILED || e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      return hasBegun();
    }
  }

  /** Applies what the store has. The plan has named all of it as lost, so this may fail. */
  private void drain() {
    long begun = node.nanos();
    try {
      while (applier.isPresent() && !parts.isOver(begun, LONGEST)) {
        State now = parts.state();
        boolean enough =
            heartbeat.isFresh(node.now()) && now.position().revision() >= heartbeat.revision();
        Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
        if (standby.isEmpty() || applier.get().step(now, standby.get(), true).isEmpty() || enough) {
          return;
        }
      }
    } catch (E2dException e) {
      LOG.warn("not all changes in {} are applied: {}", role.source(), e.getMessage());
    }
  }

  /** Waits until this node's etcd takes writes. */
  static List<String> outcome(StandbyParts parts) throws E2dException {
    StandbyNode node = parts.node();
    for (long begun = node.nanos(); !parts.isOver(begun, LONGEST); node.pause(LOOK_MILLIS)) {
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
