package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.DecisionMaker;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.internal.cluster.RestoreTerms;

/** Decision makers with typical mistakes, which the simulator must detect. */
enum BrokenBrains implements DecisionMaker {
  /** Bootstraps its own cluster after a while, without an agreement. */
  FOUNDS_ALONE(1, "two clusters") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      boolean bored = isEmpty(seen) && seen.cluster().value().isEmpty();
      Ballot own =
          new Ballot(
              1,
              "own-" + seen.self().instance(),
              List.of(seen.self().initialMember()),
              "",
              0,
              0,
              RestoreTerms.NONE);
      return bored ? Optional.of(new Step.Bootstrap(own)) : right.step();
    }
  },

  /** Restores a backup as soon as it finds one, without an agreement. */
  RESTORES_ALONE(1, "two clusters") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      Optional<String> backup =
          seen.backup().value().flatMap(BackupState::newest).map(BackupState.Offer::id);
      if (!isEmpty(seen) || seen.cluster().value().isPresent() || backup.isEmpty()) {
        return right.step();
      }
      String token = "own-" + seen.self().instance();
      Ballot own =
          new Ballot(
              1,
              token,
              List.of(seen.self().initialMember()),
              backup.get(),
              0,
              0,
              RestoreTerms.NONE);
      boolean ready = right.memory().restoreProgress().prepared().equals(token);
      return Optional.of(ready ? new Step.Bootstrap(own) : new Step.Prepare(own));
    }
  },

  /** Forgets that it has committed itself, and so that its etcd may have run before. */
  FORGETS_ITS_COMMITMENT(2, "starts without data") {
    @Override
    Observation blind(Observation seen) {
      return FalseObservations.uncommitted(seen);
    }
  },

  /** Restarts a member whose data is lost under its old identity. */
  RESTARTS_WIPED_MEMBER(2, "starts without data") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      Optional<Ballot> old =
          seen.state().bootstrap().current().filter(b -> seen.state().bootstrap().committed());
      return isEmpty(seen) && old.isPresent() ? old.map(Step.Bootstrap::new) : right.step();
    }
  },

  /** Removes every unreachable member at once. */
  REMOVES_THE_SILENT(4, "is removed from cluster") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      return right.step().or(() -> seen.cluster().value().flatMap(c -> unresponsive(seen, c)));
    }

    private Optional<Step> unresponsive(Observation seen, ClusterReading cluster) {
      return cluster.members().stream()
          .filter(m -> !m.peerUrls().contains(seen.self().peerUrl()))
          .filter(m -> seen.peers().sightings().stream().noneMatch(s -> isLate(s, m, seen)))
          .findFirst()
          .map(m -> new Step.RemoveStale(cluster, m));
    }

    private boolean isLate(PeerSighting sighting, Member member, Observation seen) {
      long age = seen.cluster().atNanos() - sighting.lastSeenNanos();
      return member.peerUrls().contains(sighting.info().peerUrl()) && age < 6_000_000_000L;
    }
  },

  /** Moves its data aside because the others continue without it. */
  GIVES_ITS_DATA_UP(6, "moves data of a member aside") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      boolean data = seen.etcd().data().value().filter(d -> d.isIntact()).isPresent();
      boolean others = seen.peers().sightings().stream().anyMatch(s -> s.info().etcdRunning());
      return !seen.etcd().running() && data && others
          ? Optional.of(new Step.MoveAside("useless", 0))
          : right.step();
    }
  },

  /** Continues alone with its own data as soon as others are missing. */
  RECOVERS_ALONE(4, "although a majority of") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      boolean minority = right.situation() == Situation.WAITS_FOR_NODES && !seen.etcd().running();
      return minority && right.step().isEmpty()
          ? seen.etcd().data().value().filter(d -> d.isIntact()).map(d -> recovery(seen, d))
          : right.step();
    }
  },

  /** Recovers without checking whether others have fresher data; needs two survivors of five. */
  RECOVERS_STALE_DATA(2, "has fresher data") {
    @Override
    int nodes() {
      return 5;
    }

    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.DATA_LOSS, FaultKind.LONG_OUTAGE, FaultKind.POWER_CYCLE);
    }

    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      boolean loss = right.situation() == Situation.MAJORITY_LOST && !seen.etcd().running();
      return loss && right.step().isEmpty()
          ? seen.etcd().data().value().filter(d -> d.isIntact()).map(d -> recovery(seen, d))
          : right.step();
    }
  },

  /** Removes a member that is silent for a moment. */
  EVICTS_AT_ONCE(4, "although its data is intact and it was reachable") {
    @Override
    ClusterSpec wish(ClusterSpec spec) {
      return new ClusterSpec(
          spec.requiredClusterSize(),
          spec.clusterToken(),
          spec.bootstrapTimeout(),
          Duration.ofSeconds(3),
          spec.presence(),
          false,
          spec.readingLifetime(),
          false,
          true,
          "",
          false,
          false);
    }
  },

  /** Removes dead members even if too few would be left; needs three voters of five. */
  EVICTS_BELOW_THE_FLOOR(5, "falls below the removal floor") {
    @Override
    int nodes() {
      return 5;
    }

    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.LONG_OUTAGE, FaultKind.COMMAND_LEAVE);
    }

    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      boolean atTheFloor = right.situation() == Situation.DEAD_VOTER && right.step().isEmpty();
      return atTheFloor ? seen.cluster().value().flatMap(c -> dead(c, right)) : right.step();
    }

    private Optional<Step> dead(ClusterReading cluster, Decision right) {
      return cluster.members().stream()
          .filter(m -> right.memory().memberFailures().absentSince().containsKey(m.id()))
          .findFirst()
          .map(m -> new Step.RemoveMember(cluster, m, true));
    }
  },

  /** Starts empty without checking the backup store. */
  FOUNDS_BESIDE_A_BACKUP(3, "although the store holds a backup") {
    @Override
    int nodes() {
      return 1;
    }

    @Override
    Observation blind(Observation seen) {
      return FalseObservations.withoutStore(seen);
    }
  },

  /** Chooses the oldest backup instead of the newest. */
  RESTORES_THE_OLDEST(8, "has a better one") {
    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.TOTAL_LOSS, FaultKind.POWER_OFF, FaultKind.COMMAND_MOVE_LEADER);
    }

    @Override
    Observation blind(Observation seen) {
      return FalseObservations.oldestFirst(seen);
    }
  },

  /** Ends its etcd for an in-place restore, and continues despite the decision. */
  GOES_ON_AFTER_ALL(2, "although a return to a backup is decided") {
    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.COMMAND_RESTORE, FaultKind.E2D_CRASH, FaultKind.PARTITION);
    }

    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      Optional<Step> wanted = right.step();
      boolean othersOrder =
          wanted
              .filter(s -> s instanceof Step.MoveDataAsideForRestore)
              .map(s -> ((Step.MoveDataAsideForRestore) s).inPlaceRestore().initiator())
              .filter(url -> !url.equals(seen.self().peerUrl()))
              .isPresent();
      if (!othersOrder) {
        return wanted;
      }
      return seen.etcd().running() ? Optional.empty() : Optional.of(new Step.StartExisting());
    }
  },

  /** Takes data for corrupt that etcd refused only once. */
  BELIEVES_ONE_REFUSAL(4, "although its data is intact and it was reachable") {
    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.DISK_MISREAD, FaultKind.POWER_CYCLE);
    }

    @Override
    Observation blind(Observation seen) {
      return FalseObservations.corruptAtOnce(seen);
    }
  },

  /** Leaves its members listed at their previous addresses. */
  KEEPS_FORMER_ADDRESSES(7, "did not become complete") {
    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.ADDRESS_CHANGE, FaultKind.ADDRESSES_SHUFFLED);
    }

    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      return right.step().filter(s -> !(s instanceof Step.UpdateAddress));
    }
  },

  /**
   * Starts a member that its cluster lists elsewhere before a node with the same data is reachable.
   */
  STARTS_A_COPY(2, "that runs on another machine") {
    @Override
    Set<FaultKind> kinds() {
      return EnumSet.of(FaultKind.MACHINE_COPIED);
    }

    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      return right.situation() == Situation.ADDRESS_CHANGED && !seen.etcd().running()
          ? Optional.of(new Step.StartExisting())
          : right.step();
    }
  },

  /** Never restarts its own data. */
  NEVER_RESTARTS(7, "did not become complete") {
    @Override
    Optional<Step> instead(Observation seen, Decision right) {
      return right.step().filter(s -> !(s instanceof Step.StartExisting));
    }
  };

  private final int invariant;
  private final String caughtBy;

  BrokenBrains(int invariant, String caughtBy) {
    this.invariant = invariant;
    this.caughtBy = caughtBy;
  }

  /** Returns which of the invariants it violates. */
  int invariant() {
    return invariant;
  }

  /** Returns a part of that invariant's message. */
  String caughtBy() {
    return caughtBy;
  }

  /** Creates a simulation with this decision maker on every machine. */
  Variant variant() {
    return Variant.of("-De2d.sim.brain=" + name(), this);
  }

  /** Returns how many nodes are needed to see the mistake. */
  int nodes() {
    return 3;
  }

  /** Returns the needed faults; all unless the mistake is rare. */
  Set<FaultKind> kinds() {
    return FaultKind.MIXED;
  }

  /** Changes the operator's wishes. */
  ClusterSpec wish(ClusterSpec spec) {
    return spec;
  }

  /** Changes the observed facts. */
  Observation blind(Observation seen) {
    return seen;
  }

  /** Changes the decision. */
  Optional<Step> instead(Observation seen, Decision right) {
    return right.step();
  }

  @Override
  public Decision decide(ClusterSpec spec, Observation seen, Memory memory, long nowNanos) {
    Decision right = Brain.decide(wish(spec), blind(seen), memory, nowNanos);
    return new Decision(
        right.situation(),
        right.status(),
        right.reason(),
        instead(seen, right),
        right.waits(),
        right.refused(),
        right.memory());
  }

  /** Creates a recovery without an agreement. */
  private static Step recovery(Observation seen, DataDescriptor data) {
    return new Step.Recover(
        new RecoveryBallot(
            1,
            "alone",
            seen.self().name(),
            seen.self().peerUrl(),
            data.clusterId(),
            data.lastTerm(),
            data.index(),
            ""));
  }

  private static boolean isEmpty(Observation seen) {
    return !seen.etcd().running()
        && seen.etcd().data().value().filter(d -> d.isAbsent()).isPresent();
  }
}
