package sh.crit.e2d.snapshot.internal.store;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** A store view that refuses every write and deletion, whatever the credentials would allow. */
public interface ReadingStore extends ForwardingStore {
  @Override
  default Upload write(String name) throws E2dException {
    throw refusal();
  }

  @Override
  default StoredObject copy(String from, String to, Condition condition) throws E2dException {
    throw refusal();
  }

  @Override
  default void delete(String name) throws E2dException {
    throw refusal();
  }

  private E2dException refusal() {
    String url = url(newest());
    return Failures.about(
        ErrorCode.STORAGE_UNUSABLE, "snapshot.store", url, "is read-only for this cluster");
  }
}
