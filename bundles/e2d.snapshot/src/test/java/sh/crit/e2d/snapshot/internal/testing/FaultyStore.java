package sh.crit.e2d.snapshot.internal.testing;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.ObjectLink;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** Fails at the calls that a test selects, before or after they take effect. */
public final class FaultyStore implements Store {
  private static final List<String> CHANGES = List.of("write ", "copy ", "delete ");

  private final Store inner;
  private final Plan plan;

  /** The faults, with a count of calls over all stores that share it. */
  public static final class Plan {
    public final List<String> calls = Collections.synchronizedList(new ArrayList<>());

    /** The number of the first call that fails, from 1 on. */
    public int failsAt = Integer.MAX_VALUE;

    /** Whether all later calls fail too, like in a network failure. */
    public boolean forGood;

    /** Whether the call takes effect, and only its answer is lost. */
    public boolean afterwards;

    /** Whether all changes of the store are refused. */
    public boolean readOnly;

    /** The ending of the names of objects that cannot be read, like archived ones. */
    public String archived = "";

    /** The old versions of each store, by the name of its newest object. */
    public Map<String, OldVersions> versions = Map.of();

    public Optional<StoreDiagnostics> diagnostics = Optional.empty();

    /** What the server makes of the condition of an upload. */
    public Function<Condition, Condition> conditions = Function.identity();

    /** Whether lists are empty, whatever was written. */
    public boolean listsNothing;

    /** Whether the disk has no space for another byte. */
    public BooleanSupplier isFull = () -> false;

    /** The ending of the names of objects that are silently altered. */
    public String lies = "";

    /** An action that runs before the call with that number, for changes by others. */
    public Runnable meanwhile = () -> {};

    public int meanwhileAt = Integer.MAX_VALUE;

    /** The number of the call that hangs until it is interrupted. */
    public int hangsAt = Integer.MAX_VALUE;

    /** Counted down when a call hangs. */
    public final CountDownLatch hanging = new CountDownLatch(1);

    private void hang() {
      hanging.countDown();
      waitForever();
    }

    private boolean fails(String call) {
      calls.add(call);
      int number = calls.size();
      if (number == hangsAt) {
        hang();
        return true;
      }
      if (number == meanwhileAt) {
        meanwhile.run();
      }
      return number == failsAt || (forGood && number > failsAt);
    }
  }

  /** Keeps the thread interrupted, as interruptible code must do. */
  private static void waitForever() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public FaultyStore(Store inner, Plan plan) {
    this.inner = inner;
    this.plan = plan;
  }

  @Override
  public Optional<ObjectLink> link(String name) throws E2dException {
    return inner.link(name);
  }

  @Override
  public Optional<OldVersions> oldVersions() {
    return Optional.ofNullable(plan.versions.get(newest()));
  }

  @Override
  public Optional<StoreDiagnostics> diagnostics() {
    return plan.diagnostics;
  }

  private interface Call<T> {
    T run() throws E2dException;
  }

  private <T> T call(String name, Call<T> call) throws E2dException {
    boolean fails = plan.fails(name);
    if (plan.readOnly && CHANGES.stream().anyMatch(name::startsWith)) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE, "store", "store", "the store: access is denied");
    }
    if (fails && !plan.afterwards) {
      throw gone();
    }
    T result = call.run();
    if (fails) {
      throw gone();
    }
    return result;
  }

  private static E2dException gone() {
    return new E2dException(ErrorCode.UNREACHABLE, "store", "store", "the store is gone");
  }

  @Override
  public String newest() {
    return inner.newest();
  }

  @Override
  public String url(String name) {
    return inner.url(name);
  }

  @Override
  public Optional<StoredObject> find(String name) throws E2dException {
    return call("find " + name, () -> inner.find(name));
  }

  @Override
  public List<StoredObject> list(String prefix) throws E2dException {
    return call("list " + prefix, () -> plan.listsNothing ? List.of() : inner.list(prefix));
  }

  @Override
  public InputStream read(String name, long offset) throws E2dException {
    if (!plan.archived.isEmpty() && name.endsWith(plan.archived)) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE, "store", name, name + ": the object is archived");
    }
    InputStream in = call("read " + name, () -> inner.read(name, offset));
    return new FilterInputStream(in) {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        if (plan.fails("bytes of " + name)) {
          throw new IOException("the store is gone");
        }
        return super.read(bytes, offset, length);
      }
    };
  }

  @Override
  public Upload write(String name) throws E2dException {
    Upload upload = call("write " + name, () -> inner.write(name));
    return new Upload() {
      @Override
      public OutputStream stream() {
        return new FaultyStream(upload.stream(), name);
      }

      @Override
      public StoredObject complete(Condition condition) throws E2dException {
        return call("complete " + name, () -> upload.complete(plan.conditions.apply(condition)));
      }

      @Override
      public void close() {
        upload.close();
      }
    };
  }

  private final class FaultyStream extends OutputStream {
    private final OutputStream to;
    private final String name;

    FaultyStream(OutputStream to, String name) {
      this.to = to;
      this.name = name;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    /** Simulates a torn write: only half of the data is stored. */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (plan.isFull.getAsBoolean()) {
        throw new IOException("No space left on device");
      }
      boolean fails = plan.fails("bytes to " + name);
      byte[] sent = Arrays.copyOfRange(bytes, offset, offset + length);
      if (length > 0 && !plan.lies.isEmpty() && name.endsWith(plan.lies)) {
        sent[length - 1] ^= 1;
      }
      to.write(sent, 0, fails ? length / 2 : length);
      if (fails) {
        throw new IOException("the store is gone");
      }
    }
  }

  @Override
  public StoredObject copy(String from, String to, Condition condition) throws E2dException {
    return call("copy to " + to, () -> inner.copy(from, to, condition));
  }

  @Override
  public void delete(String name) throws E2dException {
    call(
        "delete " + name,
        () -> {
          inner.delete(name);
          return true;
        });
  }

  @Override
  public boolean wasUsed() {
    return inner.wasUsed();
  }

  @Override
  public void close() {
    inner.close();
  }
}
