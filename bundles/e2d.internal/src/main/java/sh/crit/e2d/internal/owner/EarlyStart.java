package sh.crit.e2d.internal.owner;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartPermit.Answer;

/**
 * The launcher's decision whether a member with a {@link RestartPermit} starts before the OSGi
 * framework.
 */
public enum EarlyStart {

  /** It starts, because a running quorum lists it. */
  REJOINS,

  /** It starts without a quorum, because there is no sign that its cluster was replaced. */
  RESUMES,

  /** It waits, because a member objects, or too few can be reached. */
  MEMBERS_IN_DOUBT,

  /** It waits, because the backup store does not confirm its cluster as the owner. */
  OWNER_IN_DOUBT,

  /** It waits, because after so long an outage only a shared store could show what has happened. */
  OFF_TOO_LONG,

  /** It waits, because discovery lists other nodes, on which a replacement cluster may run. */
  OTHER_NODES;

  /** After a longer outage, another cluster may have replaced the member's. */
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(5);

  /** Where the record of the backup store's owner was found unchanged. */
  public enum Evidence {
    NO_STORE,

    /** The record has changed, or cannot be compared. */
    NONE,

    /** In a directory that may be local to this node, which proves nothing. */
    DIRECTORY,

    /** In a directory that the members share. A successor may use a replica of it. */
    SHARED_DIRECTORY,

    REMOTE_STORE;

    /** For a record that has not changed. */
    public static Evidence of(boolean directory, boolean shared) {
      if (!directory) {
        return REMOTE_STORE;
      }
      return shared ? SHARED_DIRECTORY : DIRECTORY;
    }
  }

  /**
   * Decides whether the member starts early. A pure function, which calls the two slow suppliers
   * only if their results matter.
   *
   * @param answers of all other members
   * @param outage negative if the clock is wrong
   * @param onlyMembers whether discovery lists no other nodes
   */
  public static EarlyStart decide(
      List<Answer> answers,
      Duration outage,
      Supplier<Evidence> store,
      BooleanSupplier onlyMembers) {
    if (answers.contains(Answer.DOUBTFUL)) {
      return MEMBERS_IN_DOUBT;
    }
    if (2 * Collections.frequency(answers, Answer.LISTED) > answers.size() + 1) {
      return REJOINS;
    }
    return switch (store.get()) {
      case NONE -> OWNER_IN_DOUBT;
      case REMOTE_STORE -> RESUMES;
      case SHARED_DIRECTORY -> onlyMembers.getAsBoolean() ? RESUMES : OTHER_NODES;
      case NO_STORE, DIRECTORY -> withoutSharedStore(answers, outage, onlyMembers);
    };
  }

  private static EarlyStart withoutSharedStore(
      List<Answer> answers, Duration outage, BooleanSupplier onlyMembers) {
    if (outage.isNegative() || outage.compareTo(MAX_OUTAGE) > 0) {
      return OFF_TOO_LONG;
    }
    if (!RestartPermit.allows(answers, true)) {
      return MEMBERS_IN_DOUBT;
    }
    return onlyMembers.getAsBoolean() ? RESUMES : OTHER_NODES;
  }

  public boolean starts() {
    return this == REJOINS || this == RESUMES;
  }
}
