package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.etcd.internal.binary.ProcessFinder;
import sh.crit.e2d.internal.files.NodeFiles;

/** Moves the data that a restore has prepared into this node's data directory. */
final class PreparedData {
  private static final Logger LOGGER = LoggerFactory.getLogger(PreparedData.class);
  private static final String OPERATION = "etcd.adopt";

  private final NodeFiles files;

  PreparedData(NodeFiles files) {
    this.files = files;
  }

  /** See {@link sh.crit.e2d.internal.etcd.restore.EtcdRestore#adopt}. */
  void adopt(Path prepared) throws E2dException {
    Path from = prepared.toAbsolutePath().normalize();
    try {
      requireComplete(from);
      requireFree();
      Files.createDirectories(files.dataDir(), Permissions.OWNER_DIRECTORY);
      // Check that both directories can be synced before anything is moved.
      DurableFile.sync(from);
      DurableFile.sync(files.dataDir());
      // Delete the record of etcd's last start, because an older etcd version may run the new data.
      if (Files.deleteIfExists(files.etcdLaunch())) {
        DurableFile.sync(files.home());
      }
      Files.move(from.resolve("member"), files.member(), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          files.member().toString(),
          from + " cannot become " + files.member() + ": " + FileErrors.reason(e),
          e);
    }
    finish(from);
    LOGGER
        .atInfo()
        .addKeyValue("from", from)
        .addKeyValue("to", files.member())
        .log("this node now uses the restored data");
  }

  private void requireComplete(Path from) throws E2dException {
    for (String part : new String[] {"member/wal", "member/snap/db"}) {
      if (!Files.exists(from.resolve(part))) {
        throw refusal(from, "there is no " + part + " in it; restore it first");
      }
    }
  }

  private void requireFree() throws IOException, E2dException {
    Optional<ProcessHandle> etcd = new ProcessFinder(files).find();
    if (etcd.isPresent()) {
      throw refusal(
          files.dataDir(),
          "etcd is using it, process " + etcd.get().pid() + "; it must be stopped first");
    }
    // An empty directory is allowed, because the rename replaces it.
    if (FileTree.exists(files.member()) && !isEmptyDirectory(files.member())) {
      throw refusal(files.member(), "member data already exists; it must be moved aside first");
    }
  }

  private static boolean isEmptyDirectory(Path path) throws IOException {
    if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.findAny().isEmpty();
    }
  }

  /**
   * Makes the completed move durable. If the sync fails, a crash can at worst undo the whole move.
   */
  private void finish(Path from) {
    try {
      DurableFile.sync(files.dataDir());
      DurableFile.sync(from);
    } catch (IOException e) {
      LOGGER.warn("the move to {} may not survive a power failure: {}", files.member(), e);
    }
    try {
      Files.delete(from);
    } catch (NoSuchFileException | DirectoryNotEmptyException e) {
      LOGGER.debug("{} is left unchanged: {}", from, e.toString());
    } catch (IOException e) {
      LOGGER.warn("the empty directory {} could not be deleted: {}", from, e.toString());
    }
  }

  private static E2dException refusal(Path subject, String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, OPERATION, subject.toString(), subject + ": " + why);
  }
}
