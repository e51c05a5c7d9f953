package sh.crit.e2d.snapshot.internal.faults;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** A store that a test can observe and disturb before each call. */
class WatchedStore implements Store {
  private final Route route;

  /** Returns the store that serves a call. */
  interface Route {
    Store to(String verb, String name) throws E2dException;
  }

  WatchedStore(Route route) {
    this.route = route;
  }

  Stores everywhere() {
    Stores stores = new Stores();
    stores.add(
        new StorageProvider() {
          @Override
          public boolean accepts(String url) {
            return true;
          }

          @Override
          public Store open(String url) {
            return WatchedStore.this;
          }
        });
    return stores;
  }

  @Override
  public String newest() {
    return "etcd.snapshot";
  }

  @Override
  public String url(String name) {
    return "mem://store/" + name;
  }

  @Override
  public Optional<StoredObject> find(String name) throws E2dException {
    return route.to("find", name).find(name);
  }

  @Override
  public List<StoredObject> list(String prefix) throws E2dException {
    return route.to("list", prefix).list(prefix);
  }

  @Override
  public InputStream read(String name, long offset) throws E2dException {
    return route.to("read", name).read(name, offset);
  }

  @Override
  public Upload write(String name) throws E2dException {
    return route.to("write", name).write(name);
  }

  @Override
  public StoredObject copy(String from, String to, Condition condition) throws E2dException {
    return route.to("copy", to).copy(from, to, condition);
  }

  @Override
  public void delete(String name) throws E2dException {
    route.to("delete", name).delete(name);
  }

  @Override
  public void close() {
    // The stores behind it belong to the test.
  }
}
