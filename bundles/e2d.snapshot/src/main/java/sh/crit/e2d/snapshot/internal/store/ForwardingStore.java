package sh.crit.e2d.snapshot.internal.store;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.ObjectLink;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/** A store that delegates its read operations to another store. */
public interface ForwardingStore extends Store {
  Store store();

  @Override
  default String newest() {
    return store().newest();
  }

  @Override
  default String url(String name) {
    return store().url(name);
  }

  @Override
  default Optional<StoredObject> find(String name) throws E2dException {
    return store().find(name);
  }

  @Override
  default List<StoredObject> list(String prefix) throws E2dException {
    return store().list(prefix);
  }

  @Override
  default InputStream read(String name, long offset) throws E2dException {
    return store().read(name, offset);
  }

  @Override
  default Optional<ObjectLink> link(String name) throws E2dException {
    return store().link(name);
  }

  @Override
  default void close() {
    store().close();
  }
}
