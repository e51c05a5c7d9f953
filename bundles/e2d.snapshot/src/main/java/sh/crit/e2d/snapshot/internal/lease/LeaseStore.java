package sh.crit.e2d.snapshot.internal.lease;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.catalog.SmallObjects;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;

/**
 * Stores the latest {@link LeaseRecord} of each cluster next to its backups. The record is
 * encrypted if the backups are. Thread-safe.
 */
public record LeaseStore(ChunkStore chunks) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseStore.class);
  private static final String OPERATION = "snapshot.leases";

  /** The download limit, which is twice the size of the largest record. */
  private static final int MAX_BYTES = 8 << 20;

  private static String name(Store store, long clusterId) {
    return store.newest() + ".leases/" + HexId.format(clusterId);
  }

  void write(Store store, LeaseRecord record) throws E2dException {
    String url = store.url(name(store, record.clusterId()));
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    try (FinishingOutputStream sealed = chunks.seal(url, false, Optional.empty(), stored)) {
      try (DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(packed)))) {
        record.writeTo(out);
      }
      packed.writeTo(sealed);
      sealed.finish();
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
    upload(store, record.clusterId(), stored.toByteArray());
  }

  /** Copies a cluster's lease record, if there is one, unchanged to another store. */
  public static void copy(Store from, Store to, long clusterId) throws E2dException {
    Optional<byte[]> stored = download(from, clusterId);
    if (stored.isPresent()) {
      upload(to, clusterId, stored.get());
    }
  }

  private static void upload(Store store, long clusterId, byte[] bytes) throws E2dException {
    SmallObjects.write(OPERATION, store, name(store, clusterId), bytes, Condition.NONE);
  }

  /**
   * Downloads the record. Returns empty instead of failing if it is missing or access is denied,
   * because a backup can be restored without it.
   */
  private static Optional<byte[]> download(Store store, long clusterId) throws E2dException {
    String name = name(store, clusterId);
    try (InputStream in = store.read(name, 0)) {
      return Optional.of(in.readNBytes(MAX_BYTES));
    } catch (IOException e) {
      throw Failures.ofStore(OPERATION, store.url(name), "cannot be read", e);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
      LOG.debug("there is no record of leases to read", e);
      return Optional.empty();
    }
  }

  /** Reads the record of a cluster; empty if it is missing, damaged or not authentic. */
  Optional<LeaseRecord> read(Store store, long clusterId) throws E2dException {
    Optional<byte[]> stored = download(store, clusterId);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    String url = store.url(name(store, clusterId));
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new GZIPInputStream(open(url, stored.get()))))) {
      return Optional.of(LeaseRecord.readFrom(in)).filter(r -> r.clusterId() == clusterId);
    } catch (IOException | E2dException e) {
      LOG.warn("{} is ignored, so lease TTLs count from the last write: {}", url, e.getMessage());
      return Optional.empty();
    }
  }

  private InputStream open(String url, byte[] stored) throws IOException, E2dException {
    InputStream in = new ByteArrayInputStream(stored);
    if (SealFormat.of(stored).equals(Optional.of(SealFormat.SEALED))) {
      return chunks.keys().open(SealFormat.SEALED, url, in);
    }
    if (chunks.encrypted()) {
      throw new IOException("it is not encrypted");
    }
    return in;
  }
}
