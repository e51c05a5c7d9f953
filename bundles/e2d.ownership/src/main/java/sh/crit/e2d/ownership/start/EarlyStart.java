package sh.crit.e2d.ownership.start;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartPermit.Answer;

/**
 * The launcher's decision whether a member with a {@link RestartPermit} starts before the OSGi
 * framework. The risk is that another cluster has replaced the member's cluster during its outage.
 */
public enum EarlyStart {

  /** The member starts, because a running quorum lists it. */
  REJOINS,

  /** The member starts without a quorum, because there is no sign that its cluster was replaced. */
  RESUMES,

  /** The member waits, because another member objects, or too few can be reached. */
  MEMBERS_IN_DOUBT,

  /** The member waits, because the backup store does not confirm its cluster as the owner. */
  OWNER_IN_DOUBT,

  /**
   * The member waits, because after such a long outage only a shared backup store could rule out a
   * replacement.
   */
  OFF_TOO_LONG,

  /** The member waits, because discovery lists other nodes, where a replacement may run. */
  OTHER_NODES;

  /** After an outage longer than this, another cluster may have replaced the member's cluster. */
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(5);

  /** Whether the backup store's record of its owner is unchanged, and in which kind of store. */
  public enum Evidence {
    NO_STORE,

    /** The record has changed, or cannot be compared. */
    NONE,

    /** The record is unchanged, which proves nothing because its directory may be local. */
    DIRECTORY,

    /**
     * The record is unchanged in a directory that the members share. A replacement cluster may
     * still use a replica of that directory.
     */
    SHARED_DIRECTORY,

    REMOTE_STORE;

    /** Returns the evidence of all stores together, which is as weak as any of them. */
    public static Evidence weakest(Stream<Evidence> ofStores) {
      return ofStores.min(Comparator.naturalOrder()).orElse(NO_STORE);
    }

    /** Returns the evidence for an unchanged record in this kind of store. */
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
   * @param answers the answers of all other members
   * @param outage how long the member was down; negative if the clock is wrong
   * @param onlyMembers whether discovery lists only the cluster's members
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
