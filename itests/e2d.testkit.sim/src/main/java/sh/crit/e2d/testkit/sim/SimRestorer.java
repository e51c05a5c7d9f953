package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.step.Restorer;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;

/**
 * The restores of one process of an appliance. They take long, and sometimes fail. If the node's
 * own store does not provide the backup, it comes from another reachable node that can read it.
 */
final class SimRestorer implements Restorer {
  private static final long SLOWEST = 20_000_000_000L;

  private final SimStore store;
  private final Elsewhere elsewhere;
  private final SimDisk.DiskContent diskContent;
  private final EtcdHost host;
  private final SimScheduler scheduler;
  private String prepared = "";
  private String name = "";

  /** Knows the backups of other machines. */
  interface Elsewhere {
    /** Whether any reachable node can read a backup. */
    boolean reads(String backup);

    /** Whether a node cannot be asked. */
    boolean isUnresponsive();

    /** Called before data is created from a backup. */
    void restores(Ballot ballot);
  }

  SimRestorer(
      SimStore store,
      Elsewhere elsewhere,
      SimDisk.DiskContent diskContent,
      EtcdHost host,
      SimScheduler scheduler) {
    this.store = store;
    this.elsewhere = elsewhere;
    this.diskContent = diskContent;
    this.host = host;
    this.scheduler = scheduler;
  }

  @Override
  public Optional<BackupState.Offer> newest() throws E2dException {
    scheduler.block();
    requireAnswer();
    return store.newest(host.node());
  }

  private void requireAnswer() throws E2dException {
    if (!store.answers(host.node())) {
      throw failure(ErrorCode.UNREACHABLE, "the store does not answer");
    }
  }

  private void requireReadable(String backup) throws E2dException {
    scheduler.blockFor(SLOWEST);
    if (!store.reads(host.node(), backup) && !elsewhere.reads(backup)) {
      requireAnswer();
      // As in PeerBackups: an unreachable node may have it.
      ErrorCode code = elsewhere.isUnresponsive() ? ErrorCode.UNREACHABLE : ErrorCode.NOT_FOUND;
      throw failure(code, "no reachable node can read " + backup);
    }
  }

  @Override
  public void prepare(Ballot ballot, String as) throws E2dException {
    prepared = "";
    requireReadable(ballot.backup());
    if (scheduler.fails()) {
      throw failure(ErrorCode.UNREACHABLE, "the store does not answer");
    }
    requireSpace();
    prepared = ballot.token();
    name = as;
  }

  @Override
  public Known find(String backup) throws E2dException {
    String id =
        newest()
            .map(BackupState.Offer::id)
            .orElseThrow(() -> failure(ErrorCode.NOT_FOUND, "there is no backup"));
    return new Known(id, "then", 1, 1, true, "", "", Optional.empty());
  }

  @Override
  public void prove(String backup) throws E2dException {
    requireReadable(backup);
  }

  /** A node that cannot read the backup gets it from another one. */
  @Override
  public void requireReady(List<NodeInfo> others, String backup) {}

  @Override
  public void adopt(Ballot ballot) throws E2dException {
    scheduler.block();
    if (!prepared.equals(ballot.token()) || host.disk().data().isPresent()) {
      throw failure(ErrorCode.PRECONDITION_FAILED, "nothing is prepared, or there is data");
    }
    requireSpace();
    prepared = "";
    elsewhere.restores(ballot);
    host.restore(ballot.founders(), ballot.token(), name, store.version(ballot.backup()));
  }

  /** Only the ownership of a shared store depends on the jump of the term. */
  @Override
  public void prepareRecovery(long clusterId, boolean ordered) {
    if (store.isSharedBetweenSites()) {
      host.disk().data().ifPresent(data -> data.raiseTerm(RestoreTime.TERM_BUMP));
    }
  }

  @Override
  public void tidy() {
    prepared = "";
  }

  @Override
  public void mark(List<String> endpoints, Ballot ballot, Duration deadline) throws E2dException {
    scheduler.block();
    if (scheduler.fails()) {
      throw failure(ErrorCode.UNREACHABLE, "nobody answers");
    }
  }

  private void requireSpace() throws E2dException {
    if (diskContent.isFull()) {
      throw failure(ErrorCode.STORAGE_UNUSABLE, "no space left on device");
    }
  }

  private static E2dException failure(ErrorCode code, String why) {
    return new E2dException(code, "sim.restore", "backup", why);
  }

  @Override
  public long progress() {
    return 0;
  }

  @Override
  public Optional<RestoreView> underWay() {
    return Optional.empty();
  }

  @Override
  public Optional<String> withheld() {
    return Optional.empty();
  }

  @Override
  public Optional<BackupState.Choice> choice() {
    return Optional.empty();
  }

  @Override
  public void release(String backup) throws E2dException {}

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public Ballot withTerms(Ballot ballot) throws E2dException {
    return ballot;
  }

  @Override
  public List<String> newerElsewhere(List<NodeInfo> others, Known chosen) {
    return List.of();
  }

  @Override
  public List<String> effectsOnClients(List<NodeInfo> members) {
    return List.of();
  }
}
