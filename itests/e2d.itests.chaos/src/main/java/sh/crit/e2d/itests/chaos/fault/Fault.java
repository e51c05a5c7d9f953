package sh.crit.e2d.itests.chaos.fault;

import java.util.Set;
import java.util.function.Consumer;

/**
 * A kind of fault.
 *
 * @param name on the command line and in the report
 * @param script causes it, and says what has to happen then
 */
public record Fault(String name, Role role, Consumer<Scene> script, Set<Trait> traits) {
  /** How it can be combined with another fault. */
  enum Role {
    /** It has one victim for a few seconds, and can be the first or the second. */
    BRIEF,
    /** It is over when its command returns, and so can only be the second. */
    ORDER,
    /**
     * It lasts until its verdict. It can be the second if the cluster bears two unhealthy members.
     */
    SICKNESS,
    /** It can only be the first. */
    FIRST,
    ALONE
  }

  /** What else is to be known before it is played. */
  public enum Trait {
    /** Its victim has to join again. */
    TAKES_DATA,
    /** A quorum that needs its victim commits hardly anything, so nobody can join through it. */
    STALLS_QUORUM,
    /** It takes so long that it is played only when it is named. */
    ON_REQUEST,
    /** It needs cgroups and loop devices. */
    ROOT,
    NFT,
    LIBFAKETIME
  }

  /** Whether the outcome can be judged if another fault strikes while this one lasts. */
  public boolean admits(Fault second, int size) {
    if (size == 1 || role == Role.ORDER || role == Role.ALONE) {
      return false;
    }
    boolean bearsTwo = size >= 5;
    boolean costsVoter = has(Trait.TAKES_DATA) || has(Trait.STALLS_QUORUM);
    return switch (second.role) {
      case BRIEF, ORDER -> bearsTwo || !costsVoter || !second.has(Trait.TAKES_DATA);
      case SICKNESS -> bearsTwo && role == Role.SICKNESS;
      case FIRST, ALONE -> false;
    };
  }

  public boolean isBrief() {
    return role == Role.BRIEF;
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
