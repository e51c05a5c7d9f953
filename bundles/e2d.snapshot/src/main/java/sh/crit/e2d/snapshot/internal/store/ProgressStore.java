package sh.crit.e2d.snapshot.internal.store;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** Wraps a store, and reports each of its responses and all transferred bytes to a listener. */
final class ProgressStore implements ForwardingStore {
  private static final int MEBI = 20;

  private final Store store;
  private final Listener sign;
  private final Map<String, Long> sizes = new ConcurrentHashMap<>();

  /** Observes the work of a store. It is called on the threads that do the work. */
  interface Listener {
    /** Reports progress. The next report may take {@code timeout} longer than usual to arrive. */
    void progressed(Duration timeout);

    /** Called when a store operation begins. */
    default void called() {}

    default void transferred(long uploaded, long downloaded) {}
  }

  ProgressStore(Store store, Listener sign) {
    this.store = store;
    this.sign = sign;
  }

  private Store called() {
    sign.called();
    return store;
  }

  private <T> T progressed(T answer) {
    sign.progressed(Duration.ZERO);
    return answer;
  }

  private StoredObject sized(StoredObject object) {
    sizes.put(object.name(), object.size());
    return progressed(object);
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public Optional<StoredObject> find(String name) throws E2dException {
    return progressed(called().find(name));
  }

  @Override
  public List<StoredObject> list(String prefix) throws E2dException {
    List<StoredObject> objects = called().list(prefix);
    objects.forEach(this::sized);
    return progressed(objects);
  }

  @Override
  public InputStream read(String name, long offset) throws E2dException {
    return new FilterInputStream(progressed(called().read(name, offset))) {
      @Override
      public int read() throws IOException {
        int value = in.read();
        sign.transferred(0, value < 0 ? 0 : 1);
        return progressed(value);
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        sign.transferred(0, Math.max(0, count));
        return progressed(count);
      }
    };
  }

  @Override
  public Upload write(String name) throws E2dException {
    return write(name, 0);
  }

  @Override
  public Upload write(String name, long expectedBytes) throws E2dException {
    Upload upload = progressed(called().write(name, expectedBytes));
    AtomicLong written = new AtomicLong();
    OutputStream stream =
        new FilterOutputStream(upload.stream()) {
          @Override
          public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            written.addAndGet(length);
            sign.transferred(length, 0);
            sign.progressed(Duration.ZERO);
          }
        };
    return new Upload() {
      @Override
      public OutputStream stream() {
        return stream;
      }

      @Override
      public StoredObject complete(Condition condition) throws E2dException {
        // Allow an extra second for each MiB, because a file system may not write the bytes to disk
        // until this point.
        sign.progressed(Duration.ofSeconds(written.get() >> MEBI));
        return sized(upload.complete(condition));
      }

      @Override
      public void close() {
        upload.close();
      }
    };
  }

  /**
   * Copies an object. A copy reports no progress, so it is allowed an extra second for each MiB.
   */
  @Override
  public StoredObject copy(String from, String to, Condition condition) throws E2dException {
    sign.progressed(Duration.ofSeconds(sizes.getOrDefault(from, 0L) >> MEBI));
    return progressed(called().copy(from, to, condition));
  }

  @Override
  public void delete(String name) throws E2dException {
    called().delete(name);
    sign.progressed(Duration.ZERO);
  }

  @Override
  public boolean wasUsed() {
    return store.wasUsed();
  }
}
