package sh.crit.e2d.core.internal.engine.step;

import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/** Makes backups right before changes that may turn out to be a mistake. */
public interface PreChangeBackup {
  /** Whether backups are configured. */
  boolean configured();

  /**
   * Ensures that a verified backup holds everything that the local etcd currently holds. Takes a
   * backup unless the newest one has the same revision. Blocks until it is done, and returns soon
   * after its thread is interrupted.
   *
   * @param progress receives one line at a time, on the calling thread
   */
  Made make(Consumer<String> progress) throws E2dException;

  /**
   * The backup that {@code make} has taken or reused.
   *
   * @param id identifies the backup in its store
   * @param revision the etcd revision up to which the backup is known to be complete
   */
  record Made(String id, long revision) {}

  /**
   * Uploads the writes of the stopped local member that the backup store does not have yet. Blocks
   * until it is done.
   */
  void storeRemains() throws E2dException;
}
