package sh.crit.e2d.core.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.step.Restorer;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.snapshot.RestoreView;

/** A store with one backup or none. Records what was done with it. */
public final class BenchBackups implements Restorer {
  public final List<String> done = new ArrayList<>();
  public Optional<BackupState.Offer> newest = Optional.empty();
  public Optional<String> withheld = Optional.empty();
  public String problem = "";
  public String etcdVersion = "3.5.30";
  public Optional<E2dException> failure = Optional.empty();

  /** What the operator is asked. */
  public Optional<BackupState.Choice> choice = Optional.empty();

  /** The error when the backup is verified. */
  public Optional<E2dException> unproven = Optional.empty();

  /** The answer of other nodes to whether they could restore a backup. */
  public Optional<E2dException> unready = Optional.empty();

  public boolean recoveryPrepared;

  @Override
  public void prepareRecovery(long clusterId, boolean ordered) {
    recoveryPrepared = true;
  }

  @Override
  public Optional<BackupState.Offer> newest() throws E2dException {
    check();
    return newest;
  }

  @Override
  public Optional<String> withheld() {
    return withheld;
  }

  @Override
  public Optional<BackupState.Choice> choice() {
    return choice;
  }

  @Override
  public void release(String backup) {
    done.add("release " + backup);
  }

  @Override
  public void prepare(Ballot ballot, String name) throws E2dException {
    check();
    done.add("prepare " + ballot.backup() + " as " + name);
  }

  @Override
  public Known find(String backup) throws E2dException {
    check();
    String[] state = backup.split("@", 2);
    long revision = state.length == 2 ? Long.parseLong(state[1]) : 17;
    return new Known(
        backup,
        "2026-01-02T03:04:05Z",
        revision,
        4096,
        true,
        problem,
        etcdVersion,
        Optional.empty());
  }

  @Override
  public void prove(String backup) throws E2dException {
    check();
    done.add("prove " + backup);
    if (unproven.isPresent()) {
      throw unproven.get();
    }
  }

  @Override
  public void requireReady(List<NodeInfo> others, String backup) throws E2dException {
    done.add("ask " + String.join(", ", others.stream().map(NodeInfo::name).toList()));
    if (unready.isPresent()) {
      throw unready.get();
    }
  }

  @Override
  public void adopt(Ballot ballot) throws E2dException {
    check();
    done.add("adopt " + ballot.backup());
  }

  @Override
  public void tidy() {
    done.add("tidy");
  }

  @Override
  public void mark(List<String> endpoints, Ballot ballot, Duration deadline) throws E2dException {
    check();
    done.add("mark " + ballot.backup());
  }

  private void check() throws E2dException {
    if (failure.isPresent()) {
      throw failure.get();
    }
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
