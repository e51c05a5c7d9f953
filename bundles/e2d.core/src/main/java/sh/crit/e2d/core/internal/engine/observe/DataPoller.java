package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.data.DataDirectory;

/**
 * Polls the state of the local etcd data: from disk while etcd is stopped, and from etcd while it
 * runs. If a running etcd has never answered, the files on disk are used only in the cases of
 * {@code beforeQuorum} and {@code unlisted}. Used on the decision thread only.
 */
public final class DataPoller {
  private static final Duration DISK_INTERVAL = Duration.ofSeconds(5);
  private static final Duration UNTIL_KNOWN = Duration.ofMillis(500);
  private static final Duration ETCD_INTERVAL = Duration.ofSeconds(3);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);
  private static final Duration STATUS_DEADLINE = Duration.ofSeconds(2);

  private final Scheduler scheduler;
  private final DataDirectory directory;
  private final EtcdCluster cluster;
  private final String clientUrl;
  private final FactPoller<DataDescriptor> watch;
  private volatile long answeredNanos;
  private volatile long leaderId;
  private volatile boolean corruptionReported;

  DataPoller(EngineParts parts, String clientUrl, Runnable onNews) {
    this.scheduler = parts.scheduler();
    this.directory = parts.data();
    this.cluster = parts.cluster();
    this.clientUrl = clientUrl;
    this.watch = new FactPoller<DataDescriptor>(scheduler, "data directory", onNews).lasting();
    this.answeredNanos = scheduler.nanos();
  }

  /**
   * Inspects the data directory, and a second time if it looks corrupt, because a disk or a network
   * may fail briefly.
   */
  public static DataDescriptor inspect(DataDirectory directory) {
    DataDescriptor found = directory.inspect();
    return found.state() == DataDescriptor.State.CORRUPT ? directory.inspect() : found;
  }

  /**
   * Returns the last known state of the data. It stays valid while etcd does not answer, because no
   * other process writes to the data directory.
   */
  Fact<DataDescriptor> fact() {
    return watch.fact();
  }

  /** Sets the initial state of the data, as read before the engine started. */
  void begin(DataDescriptor read) {
    watch.reset(new Fact.Known<>(read, "data directory", scheduler.nanos()));
  }

  /** When etcd last answered, or else when this poller was created. */
  long answeredNanos() {
    return answeredNanos;
  }

  /** The leader that etcd reported when it last answered; 0 for none. */
  long leaderId() {
    return leaderId;
  }

  boolean isCorruptionReported() {
    return corruptionReported;
  }

  /** Makes the next poll read the data again. */
  void refresh() {
    watch.refresh();
  }

  void poll(
      boolean running, boolean startedFirst, boolean atGoal, String name, List<Member> members) {
    if (!running) {
      watch.poll(DISK_INTERVAL, () -> inspect(directory));
      return;
    }
    DataDescriptor before = watch.fact().value().orElse(DataDescriptor.absent());
    Duration usual = atGoal ? IDLE_INTERVAL : ETCD_INTERVAL;
    watch.poll(
        before.isIntact() ? usual : UNTIL_KNOWN,
        () -> askEtcd(before, name, members, startedFirst));
  }

  private DataDescriptor askEtcd(
      DataDescriptor before, String name, List<Member> members, boolean startedFirst)
      throws E2dException {
    try {
      EtcdCluster.MemberStatus s = cluster.status(clientUrl, STATUS_DEADLINE);
      answeredNanos = scheduler.nanos();
      leaderId = s.leaderId();
      corruptionReported = s.reportsCorruption();
      return new DataDescriptor(
          DataDescriptor.State.INTACT,
          s.clusterId(),
          s.memberId(),
          name,
          s.term(),
          0,
          s.index(),
          s.revision(),
          members.isEmpty() ? ownMembers(before) : members,
          "");
    } catch (E2dException e) {
      if (before.isIntact()) {
        return before;
      }
      return (startedFirst && members.isEmpty() ? beforeQuorum() : unlisted(members))
          .orElseThrow(() -> e);
    }
  }

  /**
   * Reads the data directory of an etcd that e2d's launcher started ahead of the engine. The result
   * is valid although etcd runs, because etcd adds nothing to its log before it has a quorum.
   */
  private Optional<DataDescriptor> beforeQuorum() {
    return Optional.of(directory.inspect()).filter(DataDescriptor::isIntact);
  }

  /**
   * Returns the local etcd's own member list. Without a quorum this is the list that matters,
   * because etcd waits for the votes of these members. The list that the cluster last reported may
   * have been decided by members that have since been lost.
   */
  private List<Member> ownMembers(DataDescriptor before) {
    try {
      return cluster.known(clientUrl, STATUS_DEADLINE);
    } catch (E2dException e) {
      return before.members();
    }
  }

  /**
   * Returns the data on disk if the cluster does not list its member ID. This happens when a
   * joining etcd gets a previous member's ID from a member with an outdated list, and it then hangs
   * forever. While etcd runs, only the IDs in its files are reliable: they are written once, before
   * anything else.
   */
  private Optional<DataDescriptor> unlisted(List<Member> members) {
    if (members.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(directory.inspect())
        .filter(DataDescriptor::isIntact)
        .filter(found -> members.stream().noneMatch(m -> m.id() == found.memberId()));
  }

  /** To be called when etcd was started. */
  void started() {
    leaderId = 0;
    Fact<DataDescriptor> before = watch.fact();
    boolean keeps = before.value().filter(DataDescriptor::isIntact).isPresent();
    watch.reset(keeps ? before : unknown("etcd has just started"));
  }

  /** Discards the known state. To be called when etcd has stopped or the directory has changed. */
  void changed() {
    watch.reset(unknown("being read after a change"));
  }

  private Fact<DataDescriptor> unknown(String reason) {
    return Fact.Unknown.failed(reason, "data directory", scheduler.nanos());
  }
}
