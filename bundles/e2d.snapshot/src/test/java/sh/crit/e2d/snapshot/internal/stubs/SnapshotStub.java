package sh.crit.e2d.snapshot.internal.stubs;

import java.time.Duration;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface SnapshotStub extends Snapshot {
  @Override
  default boolean memberAnswers(Duration time) {
    return false;
  }
}
