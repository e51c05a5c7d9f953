package sh.crit.e2d.snapshot.internal.recording;

import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.RecorderClaim;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Elects one of a cluster's companions as the recorder, which makes the backups and records etcd's
 * changes. A companion is an e2d node that backs up an etcd which it does not run. The election
 * uses only the backup store, because companions must not write to etcd. The recorder keeps
 * renewing a {@link RecorderClaim}, and another companion takes over when the claim has not been
 * renewed for a while. No clocks are compared.
 *
 * <p>Two concurrent recorders only waste work, because each batch of changes is written
 * conditionally. So a node records whenever it is in doubt, for example when it cannot read the
 * store. If each node has its own backup directory, all nodes record. A new recorder continues
 * after the last stored change, long before Kubernetes makes etcd compact the later changes.
 *
 * <p>When the recorder is lost or cut off, another companion takes over within about 45 seconds.
 * Companions do not communicate with each other, so the recorder sends the alerts. The other
 * companions also send an alert once the problem has lasted for 10 minutes, or if none of them can
 * record.
 *
 * <p>Thread-safe.
 */
public final class RecorderElection implements BackupDuty {

  private static final Logger LOG = LoggerFactory.getLogger(RecorderElection.class);

  private static final Duration RENEWAL = Duration.ofSeconds(10);
  private static final Duration SILENCE = Duration.ofSeconds(25);
  private static final Duration WITHOUT_CLUSTER = Duration.ofSeconds(1);
  private static final Duration BEFORE_STOP = Duration.ofSeconds(2);

  private final Catalog.Opening store;
  private final OwnMember member;

  private final Timing timing;
  private final RandomGenerator random;
  private final Loop loop = new Loop("the election of the backup node", Loop.BRIEF, LOG::error);

  private volatile String name = "";

  /** The cluster ID that etcd reported last; 0 if etcd did not answer the last request. */
  private volatile long cluster;

  private volatile String object = "";
  private volatile Optional<Claim> own = Optional.empty();
  private volatile Optional<Rival> rival = Optional.empty();

  /**
   * Whether this node may have written a claim without knowing it, before a crash or in a request
   * that got no response. A claim with this node's name is then treated as its own.
   */
  private volatile boolean unconfirmed;

  private record Claim(long cluster, StoredObject object) {}

  /** Another node's claim, and the time since which it has been unchanged. */
  private record Rival(String version, String node, Duration since) {}

  public RecorderElection(
      Catalog.Opening store, OwnMember member, Timing timing, RandomGenerator random) {

    this.store = store;
    this.member = member;

    this.timing = timing;
    this.random = random;
  }

  @Override
  public void start() {
    loop.repeatOn(timing::after, Duration.ZERO, this::turn, RENEWAL);
  }

  @Override
  public boolean provesSharedStore() {
    return true;
  }

  @Override
  public boolean leads(MemberStatus now) {
    return leads();
  }

  @Override
  public boolean leads() {
    return cluster != 0 && livingRival().isEmpty();
  }

  @Override
  public CompanionView view() {
    return leads()
        ? new CompanionView(true, name)
        : new CompanionView(false, livingRival().map(Rival::node).orElse(""));
  }

  private Optional<Rival> livingRival() {
    return rival.filter(other -> timing.elapsed().minus(other.since()).compareTo(SILENCE) < 0);
  }

  /**
   * Runs one election round, and returns the pause until the next. A node whose etcd member has no
   * quorum stops renewing its claim, so that another node takes over. Such a member still answers,
   * but receives none of the changes.
   */
  private Duration turn() {
    MemberStatus status;
    try {
      status = member.status();
    } catch (E2dException e) {
      LOG.debug("this node cannot record without a member", e);
      cluster = 0;
      return WITHOUT_CLUSTER;
    }
    long now = status.clusterId();
    boolean current = status.leaderId() != 0 && member.catchUp();
    name = member.node();

    try (Catalog catalog = store.open()) {
      RecorderClaim claim = new RecorderClaim(catalog, now);
      turnTo(claim);
      if (current) {
        contend(claim);
      } else {
        observe(claim);
      }
    } catch (E2dException e) {
      LOG.debug("the claim of the recorder is not settled", e);
      if (e.code() == ErrorCode.PRECONDITION_FAILED) {
        own = Optional.empty();
        return WITHOUT_CLUSTER;
      }
    }
    cluster = now;
    return RENEWAL;
  }

  /**
   * Resets the election state if the name of the claim object has changed. The old state says
   * nothing about the new claim, which this node may have held before.
   */
  private void turnTo(RecorderClaim claim) {
    if (!claim.name().equals(object)) {
      object = claim.name();
      own = Optional.empty();
      rival = Optional.empty();
      unconfirmed = true;
    }
  }

  private void contend(RecorderClaim claim) throws E2dException {
    Optional<StoredObject> seen = own.isPresent() ? own.map(Claim::object) : observe(claim);
    if (livingRival().isPresent()) {
      return;
    }
    StoredObject written;
    try {
      written = claim.write(name, random.nextLong(), seen);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        unconfirmed = true;
      }
      throw e;
    }
    unconfirmed = false;
    if (own.isEmpty()) {
      LOG.info("this node takes the backups and records the changes");
    }
    own = Optional.of(new Claim(claim.clusterId(), written));
    rival = Optional.empty();
  }

  /** Reads the claim from the store, and remembers which node holds it. */
  private Optional<StoredObject> observe(RecorderClaim claim) throws E2dException {
    Optional<StoredObject> seen = claim.find();
    own = own.filter(last -> Condition.unchanged(last.object()).holds(seen));
    if (seen.isEmpty() || own.isPresent()) {
      rival = Optional.empty();
    } else if (rival.filter(last -> last.version().equals(seen.get().version())).isEmpty()) {
      noteWriter(claim.node(), seen.get());
    }
    return seen;
  }

  /**
   * Records who wrote the claim. Two machines may have the same name, so the name alone does not
   * make a claim this node's own.
   */
  private void noteWriter(String node, StoredObject seen) {
    if (unconfirmed && node.equals(name)) {
      rival = Optional.empty();
      return;
    }
    if (rival.filter(last -> last.node().equals(node)).isEmpty()) {
      LOG.info("{} takes the backups and records the changes", node);
    }
    rival = Optional.of(new Rival(seen.version(), node, timing.elapsed()));
  }

  /**
   * Releases the claim, so that the next node need not wait. The wait is limited, so a hanging
   * store cannot block the shutdown.
   */
  @Override
  public void close() {
    loop.close();
    try {
      if (own.isPresent()) {
        DaemonThreads.start("e2d-resign", () -> resign(own.orElseThrow()))
            .join(BEFORE_STOP.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void resign(Claim last) {
    try (Catalog catalog = store.open()) {
      RecorderClaim claim = new RecorderClaim(catalog, last.cluster());
      if (Condition.unchanged(last.object()).holds(claim.find())) {
        claim.delete();
      }
    } catch (E2dException e) {
      LOG.debug("the next recorder waits until the claim has stood still", e);
    }
  }
}
