package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.Store;

/**
 * Detects within seconds that a backup store in a directory has lost its disk, even on a follower
 * or in an idle cluster. Other kinds of store charge for requests, so they are checked elsewhere,
 * and only every few minutes.
 */
public final class FolderCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FolderCheck.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final String url;
  private final Stores stores;
  private final BackupStatus status;
  private final Loop loop =
      new Loop("the check of the store's directory", Loop.UNLIMITED, LOG::error);

  public FolderCheck(String url, Stores stores, BackupStatus status) {
    this.url = url;
    this.stores = stores;
    this.status = status;
  }

  public void start() {
    loop.start("e2d-store-directory", INTERVAL, INTERVAL, this::check);
  }

  private void check() {
    if (!stores.serves(url)) {
      return;
    }
    try (Store store = stores.open(url)) {
      store.find(store.newest());
      status.recordResult(BackupStatus.Topic.FOLDER, "");
    } catch (E2dException e) {
      status.recordResult(BackupStatus.Topic.FOLDER, e.getMessage());
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
