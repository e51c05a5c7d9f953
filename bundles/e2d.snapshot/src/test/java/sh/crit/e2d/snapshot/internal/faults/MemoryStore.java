package sh.crit.e2d.snapshot.internal.faults;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.ObjectNames;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** A store in memory. What it holds outlives it, as a disk outlives the process. */
final class MemoryStore implements Store {
  private final Contents contents;
  private volatile boolean closed;

  /** What is stored, and under which URL. */
  static final class Contents {
    final String folder;
    final NavigableMap<String, Kept> objects = new ConcurrentSkipListMap<>();

    /** The objects that listings do not show yet. */
    volatile Predicate<String> unlisted = name -> false;

    /** The objects that a lifecycle rule has put out of reach. */
    volatile Predicate<String> archived = name -> false;

    /** The objects that cannot be written. */
    volatile Predicate<String> refused = name -> false;

    /** Deleted objects that listings still show. */
    final List<StoredObject> stillListed = new CopyOnWriteArrayList<>();

    private final AtomicLong versions = new AtomicLong();
    private final InstantSource clock;

    Contents(String folder, InstantSource clock) {
      this.folder = folder;
      this.clock = clock;
    }

    StoredObject put(String name, byte[] bytes, Condition condition) throws E2dException {
      if (refused.test(name)) {
        throw failure(ErrorCode.STORAGE_UNUSABLE, name, "is not accepted");
      }
      synchronized (this) {
        Optional<StoredObject> there = Optional.ofNullable(objects.get(name)).map(Kept::object);
        if (!condition.holds(there)) {
          throw failure(ErrorCode.PRECONDITION_FAILED, name, "was written by somebody else");
        }
        String version = Long.toString(versions.incrementAndGet());
        StoredObject object = new StoredObject(name, bytes.length, clock.instant(), version);
        objects.put(name, new Kept(object, Bytes.of(bytes)));
        return object;
      }
    }

    Map<String, Kept> copy() {
      return Map.copyOf(objects);
    }

    void restore(Map<String, Kept> copy) {
      objects.clear();
      objects.putAll(copy);
    }

    private E2dException failure(ErrorCode code, String name, String what) {
      return new E2dException(code, "store", folder + name, folder + name + ": " + what);
    }
  }

  /** An object and its bytes. */
  record Kept(StoredObject object, Bytes bytes) {}

  MemoryStore(Contents contents) {
    this.contents = contents;
  }

  @Override
  public String newest() {
    return "etcd.snapshot";
  }

  @Override
  public String url(String name) {
    return contents.folder + name;
  }

  private Kept kept(String name) throws E2dException {
    Kept kept = contents.objects.get(name);
    if (kept == null) {
      throw contents.failure(ErrorCode.NOT_FOUND, name, "there is no such object");
    }
    return kept;
  }

  @Override
  public Optional<StoredObject> find(String name) {
    return Optional.ofNullable(contents.objects.get(name)).map(Kept::object);
  }

  @Override
  public List<StoredObject> list(String prefix) {
    return Stream.concat(
            contents.objects.values().stream().map(Kept::object), contents.stillListed.stream())
        .filter(object -> object.name().startsWith(prefix))
        .filter(object -> !contents.unlisted.test(object.name()))
        .sorted(Comparator.comparing(StoredObject::name))
        .toList();
  }

  @Override
  public InputStream read(String name, long offset) throws E2dException {
    byte[] bytes = kept(name).bytes().toArray();
    if (contents.archived.test(name)) {
      throw contents.failure(ErrorCode.STORAGE_UNUSABLE, name, "is archived");
    }
    return new ByteArrayInputStream(Arrays.copyOfRange(bytes, (int) offset, bytes.length));
  }

  @Override
  public Upload write(String name) throws E2dException {
    ObjectNames.check(name);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    return new Upload() {
      @Override
      public OutputStream stream() {
        return bytes;
      }

      @Override
      public StoredObject complete(Condition condition) throws E2dException {
        if (closed) {
          throw contents.failure(ErrorCode.UNREACHABLE, name, "the store was closed");
        }
        return contents.put(name, bytes.toByteArray(), condition);
      }

      @Override
      public void close() {
        bytes.reset();
      }
    };
  }

  @Override
  public StoredObject copy(String from, String to, Condition condition) throws E2dException {
    return contents.put(to, kept(from).bytes().toArray(), condition);
  }

  @Override
  public void delete(String name) {
    contents.objects.remove(name);
  }

  @Override
  public void close() {
    closed = true;
  }
}
