package sh.crit.e2d.snapshot.internal.delta;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.SmallObjects;
import sh.crit.e2d.snapshot.internal.codec.Codecs;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;

/**
 * Makes earlier versions of e2d wait instead of restoring a chain whose merged chunks they do not
 * see. The barrier is an empty chunk of a version that they do not know, with a name that sorts
 * before the first chunk.
 *
 * <p>At a barrier, such a version deletes no backups, and cannot begin as a standby. As the
 * leader's node it makes a full backup, which has no barrier. If the cluster is lost in the minute
 * after that, nodes of that version restore the backup without the changes in the former chain.
 */
public final class ChainBarrier {
  private static final int VERSION = 3;

  private ChainBarrier() {}

  /**
   * Passes the barrier of a backup on to the next one. Until the recorder has moved on, the latest
   * changes are only in the former chain, and earlier versions ignore a former chain that they
   * cannot read.
   */
  public static void inherit(Catalog catalog, Entry next) throws E2dException {
    Optional<Entry> former = catalog.listing().headOf(next.origin().clusterId());
    if (former.isPresent()
        && catalog.store().find(catalog.names().barrier(former.get().id())).isPresent()) {
      ensure(catalog, next.id());
    }
  }

  /** Writes the barrier unless it is there and intact, and reads it back. */
  static void ensure(Catalog catalog, String base) throws E2dException {
    Store store = catalog.store();
    String object = catalog.names().barrier(base);
    String url = store.url(object);
    try {
      byte[] bytes = content(url);
      if (!holds(store, object, bytes)) {
        SmallObjects.write("snapshot.merge", store, object, bytes, Condition.NONE);
        if (!holds(store, object, bytes)) {
          throw new IOException("it differs when it is read back");
        }
      }
    } catch (IOException e) {
      throw Failures.ofStore("snapshot.merge", url, "cannot be written", e);
    }
  }

  private static boolean holds(Store store, String object, byte[] bytes)
      throws IOException, E2dException {
    try (InputStream in = store.read(object, 0)) {
      return Arrays.equals(in.readNBytes(bytes.length + 1), bytes);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND);
      return false;
    }
  }

  /** It is never encrypted, so that it works with any key. */
  private static byte[] content(String url) throws IOException {
    byte[] magic = ChunkWriter.MAGIC.getBytes(StandardCharsets.US_ASCII);
    byte[] head =
        ByteBuffer.allocate(magic.length + Integer.BYTES).put(magic).putInt(VERSION).array();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (FinishingOutputStream out =
        Codecs.pack(new CompressionSettings(Compression.GZIP, 0), url, bytes, 1)) {
      out.write(head);
      out.write(Sha256.begin().digest(head));
      out.finish();
    }
    return bytes.toByteArray();
  }
}
