package sh.crit.e2d.snapshot.internal.controlplane;

import java.io.IOException;
import java.io.InputStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.pipeline.CountedInput;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * Writes and reads saved versions of the Kubernetes control plane files. They are always encrypted,
 * whatever the format of the backups.
 */
record SealedFiles(KeyRing keys) {
  static final String OPERATION = "snapshot.files";

  record Opened(ControlPlaneFiles files, String keyId) {}

  /** The ID of the key that encrypts new versions. */
  String keyId() throws E2dException {
    return keys.current("the control plane files").id();
  }

  StoredObject write(Catalog catalog, FileVersion version, ControlPlaneFiles files)
      throws E2dException {
    String name = version.object(catalog);
    try (Upload upload = catalog.store().write(name)) {
      try (FinishingOutputStream out = keys.cipher().seal(keys.current(name), upload.stream())) {
        FileArchive.write(version, files, out);
        out.finish();
      }
      return upload.complete(Condition.NONE);
    } catch (IOException e) {
      // The message omits the object's name, which differs at each attempt.
      throw Failures.ofStore(OPERATION, catalog.url(), "cannot be written", e);
    }
  }

  Opened read(Catalog catalog, FileVersion version) throws E2dException {
    String name = version.object(catalog);
    String url = catalog.store().url(name);
    try (InputStream stored = catalog.store().read(name, 0);
        OpenedInputStream in = keys.open(SealFormat.SEALED, url, new CountedInput(stored, url))) {
      return new Opened(FileArchive.read(version, in), in.keyId());
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
  }

  /**
   * Rethrows a failure that is not specific to one version: a cancellation or an unreachable store.
   */
  static void rethrowIfTemporary(E2dException e) throws E2dException {
    if (e.code() == ErrorCode.CANCELLED || e.code() == ErrorCode.UNREACHABLE) {
      throw e;
    }
    // An interrupt also makes reads of intact files fail, so treat the failure as a cancellation.
    if (Thread.currentThread().isInterrupted()) {
      throw new E2dException(ErrorCode.CANCELLED, OPERATION, "", "the operation was cancelled", e);
    }
  }
}
