package sh.crit.e2d.core.internal.restore;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.step.Restorer;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * Asks the nodes whether they could restore a backup, before any node moves its data aside for the
 * restore. The answers may differ, because each node has its own access to the backup store,
 * encryption key and disk.
 *
 * <p>Each node needs free space of at least four times the backup's size, because the unpacked size
 * of the incremental backups is not known yet.
 */
public final class RestoreReadiness implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreReadiness.class);
  private static final String TOPIC = "restorable";

  /** The gossip topic that requests the ID and time of the newest backup that a node sees. */
  private static final String NEWEST = "newest-backup";

  /** The topic that asks whether a node has space for a backup that the asking node sends. */
  private static final String RECEIVE = "receivable";

  /** The topic that asks whether a node's etcd supports a given etcd storage version. */
  private static final String SUPPORT = "storage-version";

  /** The timeout of a request. Reading a store with a long history takes some seconds. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The timeout of a request for the newest backup. It is shorter, as the answer is optional. */
  private static final Duration NEWEST_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Limits the concurrent checks, so that a hanging backup store cannot block all threads that
   * answer other nodes.
   */
  private static final int MAX_CHECKS = 2;

  /**
   * Matches the revision in a backup ID. The ID is either that of a full backup, or has the form
   * ID@REVISION if it includes incremental backups.
   */
  private static final Pattern REVISION = Pattern.compile("(?:@|Z-)(\\d{1,18})(?:-\\w{8})?$");

  private final Questions questions;
  private final Semaphore checkSlots = new Semaphore(MAX_CHECKS);
  private final Gossip.Subscription answering;
  private final Gossip.Subscription receiving;
  private final Gossip.Subscription telling;
  private final Gossip.Subscription supporting;

  /** Checks whether a backup could be restored here. */
  public interface Probe {
    /**
     * Runs the check.
     *
     * @throws E2dException why the backup could not be restored
     */
    void at(String backup) throws E2dException;
  }

  /** Throws if this node's etcd cannot start on a database with the given storage version. */
  interface Support {
    void require(String storageVersion) throws E2dException;
  }

  /** The newest backup that this node sees. */
  interface Newest {
    Optional<BackupState.Offer> get() throws E2dException;
  }

  /** The size of a backup's database. */
  interface Size {
    long bytes() throws E2dException;
  }

  /**
   * Starts answering the other nodes' requests.
   *
   * @param asker decides which nodes may send a backup to this node
   * @param own checks whether this node could restore a backup
   * @param newest finds the newest backup
   * @param received where a received backup would be written
   */
  RestoreReadiness(
      Questions questions, Asker asker, Probe own, Support etcd, Newest newest, Path received) {
    this.questions = questions;
    this.receiving =
        questions.answer(
            RECEIVE,
            asker,
            bytes -> {
              RestoreSpace.require(received, Long.parseLong(bytes), "of that size");
              return "";
            });
    this.answering = questions.answer(TOPIC, Asker.ANYBODY, backup -> answer(own, backup));
    this.supporting =
        questions.answer(
            SUPPORT,
            Asker.ANYBODY,
            version -> {
              etcd.require(version);
              return "";
            });
    this.telling =
        questions.answer(
            NEWEST,
            Asker.ANYBODY,
            _ -> checked("", () -> newest.get().map(o -> o.id() + " " + o.time()).orElse("")));
  }

  /** Returns the nodes that see a newer backup than the chosen one, each with that backup's ID. */
  Map<NodeInfo, String> newerThan(Restorer.Known chosen, List<NodeInfo> others) {
    Map<NodeInfo, CompletableFuture<Reply>> replies = new LinkedHashMap<>();
    others.forEach(o -> replies.put(o, questions.ask(o, NEWEST, "", NEWEST_TIMEOUT)));
    Map<NodeInfo, String> newest = new LinkedHashMap<>();
    replies.forEach((node, reply) -> {
      Reply response = reply.join();
      String[] words = response.text().lines().findFirst().orElse("").split(" ", 2);
      if (response.outcome() == Outcome.ANSWERED
          && words.length == 2
          && words[1].matches("\\d{1,18}")
          && isNewer(words[0], Long.parseLong(words[1]), chosen)) {
        newest.put(node, words[0]);
      }
    });
    return newest;
  }

  /**
   * Whether a backup is newer than the chosen one. If either includes incremental backups,
   * revisions are compared, because the time is that of the full backup and may be a day too early.
   */
  private static boolean isNewer(String id, long millis, Restorer.Known chosen) {
    Matcher named = REVISION.matcher(id);
    boolean hasChanges = id.contains("@") || chosen.id().contains("@");
    return (hasChanges && chosen.revision() > 0 && named.find())
        ? Long.parseLong(named.group(1)) > chosen.revision()
        : millis > Instant.parse(chosen.time()).toEpochMilli();
  }

  private String answer(Probe own, String backup) throws E2dException {
    return checked(
        backup,
        () -> {
          own.at(backup);
          return "";
        });
  }

  private interface Answer {
    String get() throws E2dException;
  }

  private String checked(String backup, Answer answer) throws E2dException {
    if (!checkSlots.tryAcquire()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "core.restore",
          backup,
          "is still reading the store for earlier requests; check whether the store hangs there");
    }
    try {
      return answer.get();
    } finally {
      checkSlots.release();
    }
  }

  /**
   * Asks all nodes in parallel whether they could restore the backup. A node that cannot read the
   * backup passes if it has enough disk space, because this node has read the backup and will send
   * it.
   *
   * @throws E2dException PRECONDITION_FAILED with the first node that could not restore it, and why
   */
  void require(List<NodeInfo> others, String backup, Size size) throws E2dException {
    Map<NodeInfo, CompletableFuture<Reply>> replies = new LinkedHashMap<>();
    for (NodeInfo other : others) {
      replies.put(other, questions.ask(other, TOPIC, backup, TIMEOUT));
    }
    for (Map.Entry<NodeInfo, CompletableFuture<Reply>> each : replies.entrySet()) {
      Reply reply = each.getValue().join();
      String name = each.getKey().name();
      if (reply.outcome() == Outcome.UNKNOWN) {
        LOG.warn("it is unknown whether {} can restore {}: it {}", name, backup, reply.text());
      } else if (reply.outcome() == Outcome.REFUSED && canReceive(each.getKey(), size)) {
        LOG.info("{} will receive backup {} from this node: it {}", name, backup, reply.text());
      } else if (reply.outcome() != Outcome.ANSWERED) {
        throw unready(name, backup, reply);
      }
    }
  }

  /**
   * Checks that each other node's etcd, with its flags, supports the backup's storage version. If
   * it does not, receiving the backup from this node would not help.
   */
  void requireSupport(List<NodeInfo> others, String backup, String storageVersion)
      throws E2dException {

    for (NodeInfo other : others) {
      Reply reply = questions.ask(other, SUPPORT, storageVersion, TIMEOUT).join();
      if (reply.outcome() != Outcome.ANSWERED && reply.outcome() != Outcome.UNKNOWN) {
        throw unready(other.name(), backup, reply);
      }
    }
  }

  private static E2dException unready(String name, String backup, Reply reply) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "core.restore",
        name,
        "not all nodes can restore backup "
            + backup
            + "; nothing was changed: "
            + name
            + " "
            + reply.text());
  }

  private boolean canReceive(NodeInfo other, Size size) {
    try {
      Reply reply = questions.ask(other, RECEIVE, "" + size.bytes(), TIMEOUT).join();
      return reply.outcome() == Outcome.ANSWERED;
    } catch (E2dException e) {
      LOG.warn(
          "{} may not have enough disk space for the backup: {}", other.name(), e.getMessage());
      return false;
    }
  }

  @Override
  public void close() {
    answering.close();
    receiving.close();
    telling.close();
    supporting.close();
  }
}
