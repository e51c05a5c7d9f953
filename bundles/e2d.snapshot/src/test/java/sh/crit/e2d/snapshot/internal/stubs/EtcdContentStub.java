package sh.crit.e2d.snapshot.internal.stubs;

import java.nio.file.Path;
import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdContent;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface EtcdContentStub extends EtcdContent {
  @Override
  default long authVersion(Path database) throws E2dException {
    return 0;
  }

  @Override
  default long authVersion(Path database, long revision, long index) throws E2dException {
    return authVersion(database);
  }

  @Override
  default long askAuthVersion(String endpoint, Duration deadline) throws E2dException {
    return 0;
  }

  @Override
  default boolean changesExceed(Path database, long after, long upTo, long bytes)
      throws E2dException {
    return false;
  }
}
