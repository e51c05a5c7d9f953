package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.process.ChildEnvironment;
import sh.crit.e2d.common.process.ProcessWork;
import sh.crit.e2d.common.process.StallDetector;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.etcd.data.internal.DatabaseCopy;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSelector;
import sh.crit.e2d.etcd.internal.binary.ProcessFinder;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;
import sh.crit.e2d.internal.etcd.process.Defragmenter;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Defragments the database of a stopped etcd with etcdutl or etcdctl. The tool works on a hard link
 * to the database in a separate directory, and this class then replaces the database with the
 * result.
 *
 * <p>The tool must not work in the member's directory, because it releases its lock on the database
 * before it renames the new file. If the tool outlived e2d, the next etcd would wait for that lock,
 * and then write to a file that has been unlinked.
 */
final class OfflineDefragmenter implements Defragmenter {
  private static final Logger LOGGER = LoggerFactory.getLogger(OfflineDefragmenter.class);
  private static final String OPERATION = "etcd.defragment";
  private static final String DATABASE = "member/snap/db";

  /**
   * How long the tool may show no progress. Syncing gigabytes to a slow disk can take minutes,
   * during which no progress is visible.
   */
  private static final Duration STALL = Duration.ofMinutes(10);

  private static final Duration END_TIMEOUT = Duration.ofSeconds(10);
  private static final long LOOK_MILLIS = 200;

  /** A database file grows in steps of this size. */
  private static final long STEP = 16 << 20;

  private final NodeFiles files;
  private final EtcdSelector selector;
  private final StartSpace space;
  private volatile Optional<String> abandoned = Optional.empty();

  OfflineDefragmenter(NodeFiles files, EtcdSelector selector, StartSpace space) {
    this.files = files;
    this.selector = selector;
    this.space = space;
  }

  /** Returns the work directory. It is next to the database, which may be on a separate disk. */
  private static Path workDirectory(NodeFiles files) {
    return files.member().resolve("snap/defrag");
  }

  private static String argument(Path work) {
    return "--data-dir=" + work;
  }

  /**
   * Cleans up after a defragmentation, even one whose e2d process was killed: stops the tool, which
   * would keep the database locked, and deletes its work directory.
   */
  static void tidy(NodeFiles files) {
    Path work = workDirectory(files);
    try {
      if (FileTree.exists(work)) {
        for (ProcessHandle tool : ProcessTable.withArgument(argument(work), work)) {
          ChildProcess.found(tool).end(Duration.ZERO, END_TIMEOUT);
        }
        FileTree.delete(work);
      }
    } catch (IOException e) {
      LOGGER.warn("cannot delete {}, which is not needed: {}", work, FileErrors.reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void check(long inUse) throws E2dException {
    // Allow for overhead, because the tool fills the database pages to only 90%.
    long size = inUse + inUse / 8 + STEP;
    space.mustSufficeForCopy("a defragmented copy of the database", database().getParent(), size);
    // Throws if etcd's tool is missing.
    tool();
  }

  private Path database() {
    return files.dataDir().resolve(DATABASE);
  }

  /** Finds etcdutl or etcdctl. Any version works, because it copies entries uninterpreted. */
  private Path tool() throws E2dException {
    EtcdBinary configured = selector.configured();
    return selector
        .nextOnData()
        .tool()
        .or(configured::tool)
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.ETCD_MISSING,
                OPERATION,
                configured.path().toString(),
                "no etcdutl beside "
                    + configured.path()
                    + "; install it there (etcdctl for etcd 3.4), so that etcd can be"
                    + " defragmented without blocking requests"));
  }

  @Override
  public void abandon(String why) {
    abandoned = Optional.of(why);
  }

  @Override
  public void run() throws E2dException {
    abandoned = Optional.empty();
    if (new ProcessFinder(files).find().isPresent()) {
      throw failure(ErrorCode.PRECONDITION_FAILED, "etcd is using it", null);
    }
    Path tool = tool();
    Path work = workDirectory(files);
    tidy(files);
    try {
      Path copy = work.resolve(DATABASE);
      Files.createDirectories(copy.getParent(), Permissions.OWNER_DIRECTORY);
      Files.createLink(copy, database());
      rewrite(tool, work);
      DatabaseCopy.replace(database(), copy);
    } catch (IOException e) {
      throw failure(ErrorCode.STORAGE_UNUSABLE, FileErrors.reason(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(ErrorCode.CANCELLED, "interrupted", e);
    } finally {
      tidy(files);
    }
  }

  private void rewrite(Path tool, Path work)
      throws IOException, InterruptedException, E2dException {
    Path output = work.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(tool.toString(), "defrag", argument(work))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    ChildEnvironment.isolate(builder);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    try {
      await(process, work);
    } finally {
      process.destroyForcibly();
    }
    if (process.exitValue() != 0) {
      String said =
          Files.readAllLines(output, StandardCharsets.ISO_8859_1).stream()
              .filter(line -> line.matches("(Error|Failed|panic).*"))
              .findFirst()
              .or(space::exhausted)
              .orElse("exit code " + process.exitValue());
      throw failure(ErrorCode.FAILED, tool.getFileName() + " failed: " + said, null);
    }
  }

  private void await(Process process, Path work) throws InterruptedException, E2dException {
    long pid = process.pid();
    StallDetector watch =
        new StallDetector(
            STALL,
            System::nanoTime,
            () -> ProcessWork.loaded(pid, work) + ProcessWork.written(pid));
    while (!process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
      if (abandoned.isPresent()) {
        throw failure(ErrorCode.CANCELLED, abandoned.get(), null);
      }
      if (watch.isStalled()) {
        String why = "no progress for " + HumanText.duration(STALL) + "; check the disk";
        throw failure(ErrorCode.FAILED, why, null);
      }
    }
  }

  private E2dException failure(ErrorCode code, String why, Exception cause) {
    return new E2dException(
        code,
        OPERATION,
        database().toString(),
        "the database was not defragmented, and keeps its content: " + why,
        cause);
  }
}
