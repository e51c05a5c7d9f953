package sh.crit.e2d.snapshot.internal.restore;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.spi.storage.Store;

/**
 * Refuses unencrypted backups if encryption is configured, until the operator approves one.
 * Otherwise anybody who can write to the store could choose the cluster's content. If encryption is
 * not configured, restoring an encrypted backup turns encryption on. Safe for several threads.
 */
final class PlainBackups {
  private final boolean encrypted;
  private final InheritedEncryption inheritance;
  private volatile Optional<String> withheld = Optional.empty();
  private volatile Optional<String> refused = Optional.empty();
  private volatile String released = "";

  PlainBackups(boolean encrypted, InheritedEncryption inheritance) {
    this.inheritance = inheritance;
    this.encrypted = encrypted;
  }

  /** Checks a backup that is about to be offered. */
  void beforeOffer(Store store, Entry entry) throws E2dException {
    // An encrypted backup may turn encryption on, which restarts this service. Trigger that here,
    // before the restore begins.
    if (entry.seal().isPresent()) {
      inheritance.inherit();
    }
    boolean lacks = isRequired(entry) && BackupReader.inspect(store, entry).seal().isEmpty();
    withheld = lacks ? Optional.of(entry.id()) : Optional.empty();
    if (lacks) {
      throw notEncrypted(store, entry);
    }
  }

  /**
   * Checks a backup again just before it is read, because its object may have been replaced since
   * it was offered.
   */
  void beforeReading(Store store, Entry inspected) throws E2dException {
    if (inspected.seal().isPresent()) {
      inheritance.inherit();
    }
    if (isRequired(inspected) && inspected.seal().isEmpty()) {
      refused = Optional.of(inspected.id());
      throw notEncrypted(store, inspected);
    }
  }

  private boolean isRequired(Entry entry) {
    return encrypted && !entry.id().equals(released);
  }

  /** Returns the ID of the newest backup, if it is withheld because it is not encrypted. */
  Optional<String> withheld() {
    return withheld;
  }

  /** Returns the ID of the last backup that was refused when it was about to be read. */
  Optional<String> refused() {
    return refused;
  }

  void release(String backup) {
    released = backup;
    refused = Optional.empty();
  }

  private static E2dException notEncrypted(Store store, Entry entry) {
    String url = store.url(entry.object());
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION,
        "snapshot.newest",
        url,
        "%s: %s. If it is yours, run on each node: e2d restore %s"
            .formatted(url, BackupProblems.NOT_ENCRYPTED, entry.id()));
  }
}
