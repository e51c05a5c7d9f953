package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.Pace;

/** Runs scratch etcds, and ends those that an earlier appliance has left. */
final class ScratchRunner implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(ScratchRunner.class);
  private static final String OPERATION = "etcd.scratch";

  private final ScratchStart start;
  private final ScratchRegister register;

  /** The running scratch etcds by their entry in the register. */
  private final Map<Path, ScratchHandle> running = new ConcurrentHashMap<>();

  ScratchRunner(ScratchStart start, ScratchRegister register) {
    this.start = start;
    this.register = register;
  }

  /** Ends and removes what earlier appliances have left. */
  synchronized void tidy() {
    register.tidy(running.keySet());
  }

  /** See {@link sh.crit.e2d.internal.etcd.restore.EtcdRestore#scratch}. */
  ScratchHandle run(Path database, boolean hashed, Path workDir, Pace pace) throws E2dException {
    ScratchHandle scratch = open(workDir, empty -> start.serve(database, hashed, pace, empty));
    LOGGER
        .atInfo()
        .addKeyValue("database", database)
        .addKeyValue("endpoint", scratch.endpoint())
        .log("a temporary etcd serves a restored database");
    return scratch;
  }

  /** Returns a scratch etcd that has applied a backlog to a copy of a database, and has ended. */
  ScratchHandle apply(Path database, Backlog backlog, Path workDir) throws E2dException {
    return open(workDir, empty -> start.apply(database, backlog, empty));
  }

  ScratchHandle runEmpty(Path workDir) throws E2dException {
    return open(workDir, start::serveEmpty);
  }

  private interface Use {
    void begin(ScratchHandle scratch) throws E2dException, IOException, InterruptedException;
  }

  private ScratchHandle open(Path workDir, Use use) throws E2dException {
    ScratchFiles files = new ScratchFiles(workDir);
    try {
      ScratchHandle scratch = enter(files);
      boolean serves = false;
      try {
        use.begin(scratch);
        serves = true;
      } finally {
        if (!serves) {
          scratch.close();
        }
      }
      return scratch;
    } catch (FileAlreadyExistsException e) {
      throw failure(ErrorCode.PRECONDITION_FAILED, files, "it is not empty", e);
    } catch (IOException e) {
      throw failure(
          ErrorCode.STORAGE_UNUSABLE,
          files,
          "no temporary etcd can run there: " + FileErrors.reason(e),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(ErrorCode.CANCELLED, files, "interrupted", e);
    }
  }

  /** Registers the directory first, so that a later appliance finds everything that is created. */
  private synchronized ScratchHandle enter(ScratchFiles files) throws IOException {
    tidy();
    boolean inUse = running.values().stream().anyMatch(handle -> handle.files().equals(files));
    if (!inUse) {
      // An appliance whose register was lost has left it.
      files.remove();
    }
    Path entry = register.enter(files.workDir());
    ScratchHandle handle = new ScratchHandle(files, () -> leave(entry));
    try {
      files.create();
    } catch (IOException e) {
      register.unregister(entry);
      throw e;
    }
    running.put(entry, handle);
    return handle;
  }

  private void leave(Path entry) {
    try {
      register.unregister(entry);
    } catch (IOException e) {
      LOGGER.debug("{} stays in the register: {}", entry, e.toString());
    }
    running.remove(entry);
  }

  /** Ends the running scratch etcds. */
  @Override
  public void close() {
    running.values().forEach(ScratchHandle::close);
  }

  private static E2dException failure(
      ErrorCode code, ScratchFiles files, String what, Exception cause) {
    return new E2dException(
        code, OPERATION, files.workDir().toString(), files.workDir() + ": " + what, cause);
  }
}
