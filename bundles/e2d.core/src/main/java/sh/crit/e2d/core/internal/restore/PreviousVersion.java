package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Backups.LastEtcd;

/**
 * Finds the etcd version that a lost cluster ran. This is the version of the cluster's last backup
 * in any node's backup store, even if an older backup is restored. A failing store does not prevent
 * the restore.
 */
final class PreviousVersion implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PreviousVersion.class);
  private static final String TOPIC = "last-etcd";
  private static final Pattern ANSWER = Pattern.compile("([\\w.+-]{1,50}) (\\d{1,18})");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Supplier<Optional<Backups>> backups;
  private final StoreRestorer.Peers peers;
  private final Gossip.Subscription answering;

  /**
   * Allows one read of the backup store at a time, so that a hanging store cannot block all threads
   * that answer other nodes.
   */
  private final Semaphore readings = new Semaphore(1);

  PreviousVersion(Supplier<Optional<Backups>> backups, StoreRestorer.Peers peers) {
    this.backups = backups;
    this.peers = peers;
    this.answering = peers.questions().answer(TOPIC, Asker.ANYBODY, this::answer);
  }

  /** Returns the etcd version that the lost cluster ran; empty if it is unknown. */
  String of(Ballot ballot) {
    Optional<BackupState> own = peers.seen().get().flatMap(seen -> seen.backup().value());
    Optional<LastEtcd> here = mayHold(own) ? inOwnStore(ballot.backup()) : Optional.empty();
    Optional<String> read =
        own.map(BackupState::store).filter(store -> here.isPresent() && !store.isEmpty());
    List<CompletableFuture<Reply>> asked =
        peers.knownNodes().get().stream()
            .filter(node -> ballot.includes(node.peerUrl()) && mayHold(node.backup()))
            .filter(node -> read.isEmpty() || !read.equals(node.backup().map(BackupState::store)))
            // A restarted node appears twice for a while. Keep its current process, which comes
            // first.
            .collect(Collectors.toMap(NodeInfo::peerUrl, node -> node, (first, later) -> first))
            .values()
            .stream()
            .map(node -> peers.questions().ask(node, TOPIC, ballot.backup(), TIMEOUT))
            .toList();
    return Stream.concat(here.stream(), asked.stream().flatMap(reply -> parse(reply.join())))
        .max(Comparator.comparingLong(LastEtcd::time))
        .map(LastEtcd::version)
        .orElse("");
  }

  /**
   * Whether a node's backup store may contain backups. True if the store's state is unknown,
   * because a node announces nothing about its store once its etcd is running.
   */
  private static boolean mayHold(Optional<BackupState> store) {
    return store
        .filter(s -> s.kind() != BackupState.Kind.HOLDS && s.kind() != BackupState.Kind.READING)
        .isEmpty();
  }

  private static Stream<LastEtcd> parse(Reply reply) {
    return Stream.of(ANSWER.matcher(reply.text()))
        .filter(found -> reply.outcome() == Outcome.ANSWERED && found.matches())
        .map(found -> new LastEtcd(found.group(1), Long.parseLong(found.group(2))));
  }

  private String answer(String backup) {
    try {
      if (!readings.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        return "";
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
    try {
      return inOwnStore(backup).map(last -> last.version() + " " + last.time()).orElse("");
    } finally {
      readings.release();
    }
  }

  private Optional<LastEtcd> inOwnStore(String backup) {
    try {
      return backups.get().orElseThrow(StoreRestorer::notStarted).lastEtcd(backup);
    } catch (E2dException e) {
      LOG.warn(
          "this node's store does not record which etcd version the cluster ran: {}",
          e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    answering.close();
  }
}
