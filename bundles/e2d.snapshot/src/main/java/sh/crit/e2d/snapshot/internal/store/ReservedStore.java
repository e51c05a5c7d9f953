package sh.crit.e2d.snapshot.internal.store;

import java.io.OutputStream;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskReserve.ReservedException;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * A backup store in a directory, which refuses to write backups, incremental backups and control
 * plane files into the space of the {@link DiskReserve}. Other objects, such as markers and lease
 * records, are always written: they are small, and a restore goes wrong without them.
 */
record ReservedStore(Store store, StoreFolder folder) implements ForwardingStore {
  /** The message contains no numbers, so that it stays the same and is logged only once. */
  private static final String REFUSAL =
      "the rest of the disk is kept for etcd or the kubelet; free some space, or use a store on another disk";

  @Override
  public Upload write(String name) throws E2dException {
    return write(name, 0);
  }

  @Override
  public Upload write(String name, long expectedBytes) throws E2dException {
    boolean backup = folder.names().idOfObject(name).isPresent();
    // Detect an incremental backup. The revision check excludes the barrier, an object without
    // changes that e2d 1.1.0 or older names like an incremental backup at revision 0.
    boolean changes = folder.names().place(name).filter(at -> at.from() > 0).isPresent();
    boolean files = name.startsWith(folder.names().files());
    Optional<DiskReserve> reserve =
        backup || changes || files ? folder.reserve() : Optional.empty();
    if (reserve.isEmpty()) {
      return store.write(name, expectedBytes);
    }
    // Start the upload before measuring the space, because starting it deletes the files that a
    // killed writer has left behind.
    Upload upload = store.write(name, expectedBytes);
    long held = folder.held();
    long left = backup ? 0 : folder.leftByChanges();
    // Only a plain .db object has a known minimum size, because any other format may be compressed.
    long least = name.endsWith(".db") ? expectedBytes : 0;
    DiskReserve.SpaceCheck check =
        (bytes, written) -> {
          long rest = Math.max(bytes, least - written);
          if (reserve.get().measure(held + written).balance() < rest + left) {
            if (backup) {
              folder.backupExceeds(written + rest);
            }
            folder.noteRefusal();
            throw new ReservedException(REFUSAL);
          }
        };
    return checked(upload, DiskReserve.checked(upload.stream(), check), backup);
  }

  private Upload checked(Upload upload, OutputStream stream, boolean backup) {
    return new Upload() {
      @Override
      public OutputStream stream() {
        return stream;
      }

      @Override
      public StoredObject complete(Condition condition) throws E2dException {
        StoredObject stored = upload.complete(condition);
        if (backup) {
          folder.noteBackup();
        }
        return stored;
      }

      @Override
      public void close() {
        upload.close();
      }
    };
  }

  @Override
  public StoredObject copy(String from, String to, Condition condition) throws E2dException {
    long bytes = folder.sizeOf(from);
    if (folder.space().filter(disk -> disk.balance() < bytes).isPresent()) {
      ReservedException refusal = new ReservedException(REFUSAL);
      throw Failures.ofStore("snapshot.store", url(to), "cannot be written", refusal);
    }
    return store.copy(from, to, condition);
  }

  @Override
  public void delete(String name) throws E2dException {
    store.delete(name);
    if (folder.names().idOfObject(name).isPresent()) {
      folder.changed();
    }
  }

  @Override
  public boolean wasUsed() {
    return store.wasUsed();
  }
}
