package sh.crit.e2d.core.internal;

import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;

/** Backups that succeed or fail as the test sets. */
public final class BenchSafeguard implements PreChangeBackup {
  public boolean configured;
  public int made;
  public Optional<E2dException> failure = Optional.empty();

  /** The revision of the next backup. Each backup increases it by one. */
  public long revision = 40;

  /** Runs while a backup is made, to change the cluster meanwhile. */
  public Runnable meanwhile = () -> {};

  @Override
  public boolean configured() {
    return configured;
  }

  @Override
  public Made make(Consumer<String> progress) throws E2dException {
    made++;
    meanwhile.run();
    progress.accept("backup b" + made + " is stored; reading it back");
    if (failure.isPresent()) {
      throw failure.get();
    }
    return new Made("b" + made, revision++);
  }

  @Override
  public void storeRemains() throws E2dException {}
}
