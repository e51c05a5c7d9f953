package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.TemporaryEtcd;

/** A temporary etcd with its process and files. Thread-safe. */
final class TemporaryEtcdHandle implements TemporaryEtcd {
  private static final Logger LOGGER = LoggerFactory.getLogger(TemporaryEtcdHandle.class);

  private final TemporaryFiles files;
  private final Runnable gone;
  private Optional<TemporaryEtcdProcess> process = Optional.empty();
  private boolean closed;

  /**
   * Creates a handle without a process.
   *
   * @param gone called once, when the process and the files are gone
   */
  TemporaryEtcdHandle(TemporaryFiles files, Runnable gone) {
    this.files = files;
    this.gone = gone;
  }

  TemporaryFiles files() {
    return files;
  }

  /**
   * Takes ownership of a started etcd process. It replaces any earlier process, which has exited.
   */
  synchronized void attach(TemporaryEtcdProcess started) throws IOException {
    if (closed) {
      started.end();
      throw new IOException("e2d is stopping or has a new configuration");
    }
    process.ifPresent(TemporaryEtcdProcess::end);
    process = Optional.of(started);
  }

  @Override
  public synchronized String endpoint() {
    return process.map(TemporaryEtcdProcess::endpoint).orElseThrow();
  }

  /**
   * Stops etcd gracefully, so that its database is complete. The files remain until this handle is
   * closed.
   *
   * @return the database, without a hash
   */
  synchronized Path finish() {
    process.orElseThrow().finish();
    return files.database();
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    process.ifPresent(TemporaryEtcdProcess::end);
    try {
      files.remove();
      gone.run();
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("directory", files.workDir())
          .addKeyValue("error", e.toString())
          .log(
              "files of a temporary etcd could not be deleted; the next temporary etcd or start deletes"
                  + " them");
    }
  }
}
