package sh.crit.e2d.standby.internal.follow;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.operation.OversizedBackup;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/** Plans and carries out turning a running cluster into a standby, or reinitializing a standby. */
public record FollowOperation(StandbyParts parts) {

  private static final Logger LOG = LoggerFactory.getLogger(FollowOperation.class);

  /** The role of the cluster when it receives the command. */
  private enum Position {
    PRIMARY,
    STANDBY,
    /** A previous primary, from which another cluster has taken over. */
    SUPERSEDED
  }

  /**
   * Plans the operation.
   *
   * @param named the URL of the backup store to follow; empty for the default
   */
  public PreparedOperation prepare(String named) throws E2dException {
    StandbyNode node = parts.node();
    State state = parts.state();
    Optional<ClusterRole> role = ClusterRole.of(state);
    Succession own = parts.store().read(node.ownStore()).record();
    if (own.stage() == Stage.REQUESTED) {
      throw StandbyParts.refused(own.other() + " is taking over at the moment");
    }
    Position position = position(own, role);
    String source = named.isEmpty() ? defaultSource(position, own, role) : named;
    String backup = backup(state, source);
    // Only plan the restore, which throws if any member cannot take part.
    node.restore(backup, List::of);
    boolean superseded = position == Position.SUPERSEDED;
    OptionalLong since = superseded ? since(own, role) : OptionalLong.empty();
    List<String> effects = effects(source, since, position);
    long bytes = parts.store().replication().backups(source).bytes(FollowedBackups.plain(backup));
    OversizedBackup.warning(bytes, node.status().dbQuota()).ifPresent(effects::add);
    return PreparedOperation.of(
        HexId.format(state.clusterId()) + " " + source + " " + superseded,
        effects,
        () -> {
          List<String> done = new ArrayList<>();
          if (since.isPresent()) {
            done.add(new OnlyHereList(parts).write(since.getAsLong()));
          }
          done.addAll(follow(state, source, backup));
          return done;
        });
  }

  private static Position position(Succession own, Optional<ClusterRole> role) {
    if (role.filter(ClusterRole::isStandby).isPresent()) {
      return Position.STANDBY;
    }
    boolean superseded = own.stops(role.map(ClusterRole::supersedes).orElse(0L));
    return superseded ? Position.SUPERSEDED : Position.PRIMARY;
  }

  /** Returns the store whose data replaces the cluster's, if the command specifies none. */
  private String defaultSource(Position position, Succession own, Optional<ClusterRole> role)
      throws E2dException {
    return switch (position) {
      case STANDBY -> nextOf(role.orElseThrow());
      case SUPERSEDED -> own.successor();
      case PRIMARY -> parts.node().follow();
    };
  }

  private List<String> effects(String source, OptionalLong since, Position position)
      throws E2dException {
    List<String> effects = new ArrayList<>();
    if (since.isPresent()) {
      effects.add(new OnlyHereList(parts).describe(since.getAsLong()));
    } else if (position == Position.SUPERSEDED) {
      effects.add(
          "the keys that only this cluster has cannot be listed, because it is unknown where the clusters diverged; they remain in this cluster's backup");
    } else if (position == Position.PRIMARY) {
      effects.add("all data of this cluster is replaced, and it stops accepting writes");
    }
    effects.add("etcd stops on all nodes, and each member moves its data aside");
    effects.add(
        "the cluster starts with the newest backup of " + source + ", as a read-only standby");
    return effects;
  }

  /**
   * Returns the backup store that a standby follows by default: the configured or current one, or
   * its successor's store if another cluster has taken over from it.
   */
  private String nextOf(ClusterRole role) throws E2dException {
    boolean configured = role.supersedes() == 0 && !parts.node().follow().isEmpty();
    String source = configured ? parts.node().follow() : role.source();
    Succession record = parts.store().read(source).record();
    return record.stops(0) && record.stage() != Stage.REQUESTED ? record.successor() : source;
  }

  /**
   * Returns the revision after which the cluster has changes that its successor lacks; empty if it
   * is unknown.
   */
  public static OptionalLong since(Succession own, Optional<ClusterRole> role) {
    if (own.revision() != 0) {
      return OptionalLong.of(own.revision());
    }
    return role.filter(r -> r.isPrimary() && !own.cluster().isEmpty())
        .map(r -> OptionalLong.of(r.takeover().ownRevision()))
        .orElse(OptionalLong.empty());
  }

  private String backup(State state, String source) throws E2dException {
    if (source.isEmpty()) {
      throw StandbyParts.refused(
          "no cluster has taken over from this one; specify the store to follow: e2d follow URL");
    }
    if (source.equals(parts.node().ownStore())) {
      throw StandbyParts.refused(source + " is this cluster's own store");
    }
    Succession theirs = parts.store().read(source).record();
    if (theirs.stage() == Stage.SUCCEEDED || theirs.stage() == Stage.REQUESTED) {
      throw StandbyParts.refused(
          "the cluster of " + source + " is not a primary: " + theirs.other() + " replaces it");
    }
    Backups.Offer offer = FollowedBackups.newest(parts, source);
    if (offer.clusterId() == state.clusterId()) {
      throw StandbyParts.refused(source + " has this cluster's own backups");
    }
    Path target = parts.node().home().resolve("restore");
    parts.store().replication().backups(source).probe(FollowedBackups.plain(offer.id()), target);
    return offer.id();
  }

  /**
   * Writes the URL of the store to follow into the cluster's own succession record, and then
   * restores the backup. All nodes, including those that start later, learn from that record where
   * the backup is.
   */
  private List<String> follow(State state, String source, String backup) throws E2dException {
    StandbyStore.Read read = parts.store().read(parts.node().ownStore());
    Succession before = read.record();
    long id = before.stops(0) ? before.id() : parts.node().newId();
    Succession next = before.at(Stage.FOLLOWING, id, source, before.cluster());
    parts.memory().see(parts.store().replace(read, next));
    try {
      return parts.node().restore(backup, () -> parts.restores().reserve(state)).action().run();
    } catch (E2dException e) {
      undo(before, id);
      throw e;
    }
  }

  private void undo(Succession before, long id) {
    try {
      StandbyStore.Read read = parts.store().read(parts.node().ownStore());
      if (read.record().id() == id) {
        Succession back =
            read.record().at(before.stage(), before.id(), before.successor(), before.cluster());
        parts.memory().see(parts.store().replace(read, back));
      }
    } catch (E2dException e) {
      LOG.warn("the cluster's store still says that it is a standby: {}", e.getMessage());
    }
  }
}
