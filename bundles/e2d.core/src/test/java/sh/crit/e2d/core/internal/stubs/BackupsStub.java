package sh.crit.e2d.core.internal.stubs;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreMeter;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface BackupsStub extends Backups {
  @Override
  default Optional<Offer> newest(RestoreMeter progress) throws E2dException {
    return newest();
  }

  @Override
  default long progress() {
    return 0;
  }

  @Override
  default Optional<String> withheld() {
    return Optional.empty();
  }

  @Override
  default Optional<BackupState.Choice> choice() {
    return Optional.empty();
  }

  @Override
  default void release(String id) {}

  @Override
  default Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException {
    return fetch(id, to);
  }

  @Override
  default Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress)
      throws E2dException {
    return fetch(id, to, progress);
  }

  @Override
  default Optional<Basis> basis(String id, Instant now, boolean inPlaceRestores)
      throws E2dException {
    return Optional.empty();
  }

  @Override
  default boolean hasPreviousUsers(String id) throws E2dException {
    return false;
  }

  @Override
  default LastSessions lastSessions(long clusterId) throws E2dException {
    return LastSessions.NONE;
  }

  @Override
  default long highestRevision() throws E2dException {
    return 0;
  }

  @Override
  default void noteRevision(long revision) throws E2dException {}

  @Override
  default Optional<LastEtcd> lastEtcd(String id) throws E2dException {
    return Optional.empty();
  }

  @Override
  default long bytes(String id) throws E2dException {
    return 0;
  }
}
