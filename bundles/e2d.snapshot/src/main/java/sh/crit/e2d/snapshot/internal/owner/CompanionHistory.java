package sh.crit.e2d.snapshot.internal.owner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Tells whether a companion's etcd continues the history that restores use. Its ID does not,
 * because etcd derives that from the addresses of the founders. A cluster that has gone back soon
 * reaches its former revision again, so the answer is kept in a file. One thread at a time.
 */
public final class CompanionHistory {
  private static final Logger LOG = LoggerFactory.getLogger(CompanionHistory.class);

  /** More revisions than a cluster makes between the readings of its index and its revision. */
  public static final long UNLOGGED = 500_000;

  private final Path file;
  private final OwnMember member;
  private Known known;
  private List<Object> comparedAt = List.of();
  private OwnMember.Lineage compared = OwnMember.Lineage.UNKNOWN;

  /**
   * The content of the file. A timeline is named with its cluster.
   *
   * @param cluster the ID that etcd had last
   * @param continued the last timeline that it has continued
   * @param left the timeline of its own ID that it does not continue; or empty
   * @param leftAt its last revision since, until it reached that of the timeline
   * @param leftTerm its term at that revision
   * @param members those with which it has continued, without those that it had when it left
   */
  private record Known(
      String cluster,
      String continued,
      String left,
      long leftAt,
      long leftTerm,
      Set<Long> members) {
    static final Known NONE = new Known("", "", "", 0, 0, Set.of());

    Known {
      Stream.of(cluster, continued, left, members).forEach(Objects::requireNonNull);
    }
  }

  public CompanionHistory(NodeFiles files, OwnMember member) {
    this.file = files.companionHistory();
    this.member = member;
    this.known = load(file);
  }

  private static Known load(Path file) {
    try {
      return Objects.requireNonNull(Gsons.COMPACT.fromJson(Files.readString(file), Known.class));
    } catch (IOException | RuntimeException e) {
      LOG.trace("it is not known which history the cluster has continued", e);
      return Known.NONE;
    }
  }

  private static String timeline(Entry backup) {
    return HexId.format(backup.origin().clusterId()) + "/" + backup.origin().timeline().number();
  }

  /** Whether the cluster has the ID of an owner of the store, but does not continue its history. */
  boolean hasLeft(Listing listing, Origin seen) throws E2dException {
    String cluster = HexId.format(seen.clusterId());
    Optional<Entry> head = listing.lastOwnedBy(seen.clusterId());
    if (head.isEmpty()) {
      save(
          new Known(
              cluster,
              known.continued(),
              known.left(),
              known.leftAt(),
              known.leftTerm(),
              known.members()));
      return false;
    }
    if (isOn(listing, head.get(), seen)) {
      // A wiped founder may be read for a moment before the changes show that it has gone back.
      Set<Long> members = members();
      save(
          new Known(
              cluster,
              timeline(head.get()),
              "",
              0,
              0,
              known.members().containsAll(members) ? known.members() : members));
      return false;
    }
    // A member that lags, or is cut off, shows nothing.
    if (!known.left().equals(timeline(head.get()))
        && (!member.catchUp() || isOn(listing, head.get(), member.origin()))) {
      return false;
    }
    note(head.get(), seen);
    return true;
  }

  /** Notes that the cluster does not continue a backup and its changes. */
  void leave(Entry head, Origin now) throws E2dException {
    if (!known.left().equals(timeline(head))) {
      note(head, now);
    }
  }

  private void note(Entry head, Origin now) throws E2dException {
    boolean again = known.left().equals(timeline(head));
    if (head.origin().clusterId() == now.clusterId()
        && (!again || known.leftAt() < head.origin().revision())) {
      Set<Long> missing = new HashSet<>(known.members());
      missing.removeAll(again ? Set.<Long>of() : members());
      save(
          new Known(
              HexId.format(now.clusterId()),
              known.continued(),
              timeline(head),
              now.revision(),
              now.term(),
              missing));
    }
  }

  private boolean isOn(Listing listing, Entry head, Origin now) throws E2dException {
    if (!goesOn(head.origin(), now) || lineage(head, now) == OwnMember.Lineage.OTHER) {
      return false;
    }
    if (known.left().equals(timeline(head))) {
      // The right disk is mounted again, or a member that was wiped has joined the others.
      boolean leap = compared == OwnMember.Lineage.SAME || now.term() != known.leftTerm();
      return (leap && head.origin().revision() > known.leftAt())
          || !Collections.disjoint(known.members(), members());
    }
    return known.continued().equals(timeline(head))
        || listing
            .divergedHead()
            .filter(head::sameCluster)
            .map(Entry::origin)
            .filter(apart -> apart.revision() > head.origin().revision() && goesOn(apart, now))
            .isEmpty();
  }

  /** A restore begins a new log, and each revision takes an entry of the log. */
  static boolean goesOn(Origin last, Origin now) {
    long revisions = now.revision() - last.revision();
    long entries = now.index() - last.index();
    return now.term() >= last.term()
        && revisions >= 0
        && entries >= 0
        && revisions <= entries + UNLOGGED;
  }

  /** A hash holds up etcd's writes, and other data comes only with another term or member. */
  private OwnMember.Lineage lineage(Entry head, Origin now) throws E2dException {
    List<Object> at = List.of(timeline(head), now.term(), member.endpoint(), known.left());
    if (!at.equals(comparedAt)) {
      compared = member.lineage(head, now.etcdVersion());
      comparedAt = at;
    }
    return compared;
  }

  private Set<Long> members() throws E2dException {
    return member.members().stream().map(Member::id).collect(Collectors.toSet());
  }

  /**
   * Returns the ID of this node's cluster if the history that restores use is another one's, and
   * never was its own. It writes nothing, so any process may ask.
   */
  public Optional<String> stranger(Listing listing, Optional<Origin> running) throws E2dException {
    Optional<Entry> head = listing.head();
    if (head.isEmpty() || known.continued().equals(timeline(head.get()))) {
      return Optional.empty();
    }
    if (running.isPresent()) {
      boolean own =
          running.get().clusterId() == head.get().origin().clusterId()
              && isOn(listing, head.get(), running.get());
      return own ? Optional.empty() : Optional.of(HexId.format(running.get().clusterId()));
    }
    if (known.cluster().isEmpty()) {
      // Any cluster that has been backed up beside the owner may be the one that is meant.
      return listing.entries().stream()
          .filter(any -> Files.exists(file))
          .filter(
              e ->
                  e.origin().timeline().diverged()
                      && !e.sameCluster(head.get())
                      && e.origin().timeline().number() >= head.get().origin().timeline().number())
          .map(e -> HexId.format(e.origin().clusterId()))
          .findFirst();
    }
    return Optional.of(known.cluster())
        .filter(
            id ->
                !id.equals(HexId.format(head.get().origin().clusterId()))
                    || known.left().equals(timeline(head.get())));
  }

  /** Whether a command stands for a configuration with which no companion has run here. */
  boolean isUnknown() {
    return known.cluster().isEmpty() && Files.exists(file);
  }

  private void save(Known next) {
    try {
      if (!next.equals(known)) {
        known = next;
        DurableFile.replace(file, Gsons.COMPACT.toJson(next) + "\n");
      }
    } catch (IOException e) {
      LOG.warn(
          "the cluster's place in its history cannot be saved: {}", FileErrors.fileAndReason(e));
    }
  }
}
