package sh.crit.e2d.launcher.internal.audit;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.AuditLog;

/**
 * The audit log of a running node. Each line goes to the node's log, and through a separate thread
 * to the file. Lines that the disk does not accept are kept in memory until it does.
 */
public final class NodeAuditLog implements AuditLog, AutoCloseable {
  /** Is outside of {@code sh.crit.e2d}, so that e2d's log level and reports leave it alone. */
  private static final Logger LOG = LoggerFactory.getLogger("audit");

  private static final long WAIT_SECONDS = 2;
  private static final int MOST_UNWRITTEN = 1000;

  /** The limit for equal lines of an automatic action, whose retries would displace all others. */
  private static final int REPEATS = 5;

  private static final long REPEATS_NANOS = Duration.ofHours(1).toNanos();

  private final AuditFile file;
  private final Queue<AuditEntry> unwritten = new LinkedBlockingQueue<>(MOST_UNWRITTEN);
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          0,
          1,
          WAIT_SECONDS,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MOST_UNWRITTEN),
          DaemonThreads.named("e2d-audit"),
          new ThreadPoolExecutor.DiscardPolicy());
  private final Map<List<?>, Integer> repeats = new HashMap<>();
  private long countedSinceNanos = System.nanoTime();
  private volatile Optional<String> name;

  /**
   * Writes nothing yet.
   *
   * @param configuredName the node's name; empty if it is generated
   */
  public NodeAuditLog(AuditFile file, String configuredName) {
    this.file = file;
    this.name =
        configuredName.isEmpty() ? NodeName.saved(file.files()) : Optional.of(configuredName);
  }

  @Override
  public void append(AuditEntry entry) {
    if (entry.automatic() && isRepeated(entry)) {
      return;
    }
    name = name.or(() -> NodeName.saved(file.files()));
    AuditEntry named = entry.on(name.orElseGet(NodeName::ofMachine));
    LOG.info("{}", AuditFile.line(named));
    if (!unwritten.offer(named)) {
      LOG.warn("the previous line is missing in {}", file.files().auditLog(0));
    }
    if (entry.automatic()) {
      writer.execute(this::write);
    } else {
      flush();
    }
  }

  private synchronized boolean isRepeated(AuditEntry entry) {
    if (System.nanoTime() - countedSinceNanos > REPEATS_NANOS) {
      repeats.clear();
      countedSinceNanos = System.nanoTime();
    }
    return repeats.merge(List.of(entry.command(), entry.result()), 1, Integer::sum) > REPEATS;
  }

  private void write() {
    try {
      for (AuditEntry next = unwritten.peek(); next != null; next = unwritten.peek()) {
        file.append(next);
        unwritten.remove();
      }
    } catch (IOException e) {
      LOG.warn("cannot write the audit log: {}", FileErrors.fileAndReason(e));
    }
  }

  private void flush() {
    Future<?> written = writer.submit(this::write);
    try {
      written.get(WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("the audit log has not been written yet: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<AuditEntry> newest(int limit) throws IOException {
    close();
    return file.newest(limit);
  }

  /** Waits briefly for the lines that are not in the file yet. The log stays usable. */
  @Override
  public void close() {
    if (!unwritten.isEmpty()) {
      flush();
    }
  }
}
