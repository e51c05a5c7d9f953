package sh.crit.e2d.snapshot.internal.restore;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.SuspectChanges;
import sh.crit.e2d.snapshot.internal.catalog.UserChanges;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;

/**
 * The reasons to distrust a restorable state (a backup plus its later changes). A state with any
 * doubts is restored only if the operator chooses it.
 *
 * @param users the change of etcd's users or roles that the state lacks
 * @param suspect the first backup whose later changes are part of the state and may come from a
 *     member whose data differed from the majority's
 */
public record Doubts(Point state, Optional<UserChanges.Found> users, Optional<Entry> suspect) {

  /**
   * Looks for doubts about a state.
   *
   * @param running the state of a member that still runs, if any
   */
  public static Doubts about(
      Point state, Catalog catalog, Listing listing, Optional<Origin> running) throws E2dException {
    Entry base = state.chain().base();
    return new Doubts(
        state,
        UserChanges.after(catalog, listing, base, state.chain().bases(), running),
        aboutChanges(state, listing).suspect());
  }

  /** Looks only for suspect changes, which needs no request to the store. */
  static Doubts aboutChanges(Point state, Listing listing) {
    Entry base = state.chain().base();
    return new Doubts(
        state,
        Optional.empty(),
        base.isContradicted() || !state.replays()
            ? Optional.empty()
            : SuspectChanges.firstUsed(listing, base, state.revision()));
  }

  /** Returns the doubts as a phrase to append to the backup's name; empty if there are none. */
  public Optional<String> warning() {
    return Optional.of(
            Stream.concat(
                    suspect.map(first -> SuspectChanges.upTo(first, state.revision())).stream(),
                    users.map(this::previousUsers).stream())
                .collect(Collectors.joining("; it also ")))
        .filter(words -> !words.isEmpty());
  }

  /** Whether authentication is disabled in the state, and was enabled later. */
  private boolean opensKeys() {
    // An even auth version means that authentication is enabled.
    return state.chain().base().origin().authVersion() % 2 == 1
        && users.filter(change -> change.version() > 0 && change.version() % 2 == 0).isPresent();
  }

  private String previousUsers(UserChanges.Found change) {
    String when = change.until() < state.revision() ? "revision " + change.until() : "it";
    return (opensKeys()
            ? "has authentication disabled and outdated users and roles, so anybody can read its keys"
            : "has outdated users and roles")
        + ": they were changed after "
        + when;
  }

  /** Returns the warning with the commands to choose from; empty if there are no doubts. */
  Optional<String> question() {
    return warning().map(why -> "backup %s %s; %s".formatted(state.id(), why, choices()));
  }

  private String choices() {
    long safe =
        Math.min(
            users.map(UserChanges.Found::until).orElse(Long.MAX_VALUE),
            suspect.map(first -> first.origin().revision()).orElse(Long.MAX_VALUE));
    if (safe >= state.revision()) {
      return "no later state can be used; to restore it anyway: e2d restore " + state.id();
    }
    Entry base = state.chain().base();
    PointId earlier =
        new PointId(
            base.id(),
            safe > base.origin().revision() ? OptionalLong.of(safe) : OptionalLong.empty());
    return ("to restore the newest keys anyway: e2d restore %s; to restore the"
            + " state of revision %s, without the later writes: e2d restore %s")
        .formatted(state.id(), safe, earlier);
  }
}
