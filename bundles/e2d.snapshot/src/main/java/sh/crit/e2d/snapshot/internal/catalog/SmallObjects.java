package sh.crit.e2d.snapshot.internal.catalog;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** Reads and writes objects that fit into memory. */
public final class SmallObjects {
  static final String OPERATION = "snapshot.catalog";

  /** At most this many bytes are read. e2d's own small objects are never larger. */
  private static final int LARGEST = 64 << 10;

  private SmallObjects() {}

  public static String read(Store store, String name) throws E2dException {
    try (InputStream in = store.read(name, 0)) {
      return new String(in.readNBytes(LARGEST), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw Failures.ofStore(OPERATION, store.url(name), "cannot be read", e);
    }
  }

  static StoredObject write(Store store, String name, String text, Condition condition)
      throws E2dException {
    return write(OPERATION, store, name, text.getBytes(StandardCharsets.UTF_8), condition);
  }

  public static StoredObject write(
      String operation, Store store, String name, byte[] bytes, Condition condition)
      throws E2dException {
    try (Upload upload = store.write(name)) {
      upload.stream().write(bytes);
      return upload.complete(condition);
    } catch (IOException e) {
      throw Failures.ofStore(operation, store.url(name), "cannot be written", e);
    }
  }
}
