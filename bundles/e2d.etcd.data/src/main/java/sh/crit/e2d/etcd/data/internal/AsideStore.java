package sh.crit.e2d.etcd.data.internal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;

/** Moves member data into a directory of its own instead of deleting it. */
final class AsideStore {
  private static final Logger LOG = LoggerFactory.getLogger(AsideStore.class);
  private static final String OPERATION = "etcd.move-aside";

  private final NodeFiles files;
  private final Clock clock;
  private final AsideRetention retention;

  AsideStore(NodeFiles files, Clock clock) {
    this.files = files;
    this.clock = clock;
    this.retention = new AsideRetention(files.aside());
  }

  /** See {@link sh.crit.e2d.internal.etcd.data.DataDirectory#moveAside}. */
  Path take(String reason) throws E2dException {
    AsideName name = AsideName.of(clock.instant(), reason);
    Path target = null;
    try {
      refuseWhileInUse();
      target = newDirectory(name).resolve("member");
      // Sync the new directories before the move. Otherwise, after a crash, the data could be gone
      // from the old path and missing from the new one.
      sync(target.getParent(), files.aside(), files.home(), files.dataDir());
      Files.move(files.member(), target, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      removeEmpty(target);
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          files.member().toString(),
          files.member() + " cannot be moved below " + files.aside() + ": " + e,
          e);
    }
    LOG.atInfo()
        .addKeyValue("from", files.member())
        .addKeyValue("to", target)
        .addKeyValue("reason", reason)
        .log("moved member data aside");
    makeDurable(target);
    retention.prune(target.getParent());
    // Free up space for the new member data, which will be about as large as the old.
    long database = target.resolve(files.member().relativize(files.database())).toFile().length();
    retention.evictForSpace(DiskReserve.of(files.home(), database), database + DiskReserve.NEW_LOG);
    return target;
  }

  /** See {@link sh.crit.e2d.internal.etcd.data.DataDirectory#freeUpSpace}. */
  Optional<String> freeUpSpace() {
    DiskReserve reserve = DiskReserve.of(files.home(), files.database().toFile().length());
    if (retention.evictForSpace(reserve, 0)) {
      return Optional.of(
          DiskReserve.WARNING
              + "old data in %s uses disk space that etcd may need; delete what you no longer need there"
                  .formatted(files.aside()));
    }
    return FreeSpace.ofSystem(files.dataDir()) >= DiskReserve.TO_BEGIN
        ? Optional.empty()
        : Optional.of(
            DiskReserve.WARNING
                + "less than %s are free on the file system of %s; etcd stops when it cannot allocate its next WAL file: free some space"
                    .formatted(HumanText.size(DiskReserve.TO_BEGIN), files.dataDir()));
  }

  /**
   * Backs up a WAL file that is about to be changed. The copy is durable when this returns.
   *
   * @param file the file, below the member directory
   * @param used how many bytes are in use; the rest are zeros, and become a hole in a sparse file
   * @param reason the reason to put in the directory's name, as for {@link #take}
   * @throws IOException if copying failed; a partial copy is deleted if possible
   */
  Path copy(Path file, long used, String reason) throws IOException {
    Path directory = newDirectory(AsideName.of(clock.instant(), reason));
    Path copy = directory.resolve(MemberFiles.name(file));
    try {
      copyUsed(file, used, copy);
      sync(directory, files.aside(), files.home(), files.dataDir());
    } catch (IOException e) {
      Files.deleteIfExists(copy);
      removeEmpty(copy);
      throw e;
    }
    retention.prune(directory);
    return copy;
  }

  private static void copyUsed(Path file, long used, Path copy) throws IOException {
    try (FileChannel from = FileChannel.open(file, StandardOpenOption.READ);
        FileChannel to =
            FileChannel.open(
                copy,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                Permissions.OWNER_FILE)) {
      long at = 0;
      while (at < used) {
        long count = from.transferTo(at, used - at, to);
        if (count <= 0) {
          throw new EOFException(file + ": became shorter while it was copied");
        }
        at += count;
      }
      if (used < from.size()) {
        to.write(ByteBuffer.allocate(1), from.size() - 1);
      }
      to.force(true);
    }
  }

  private void refuseWhileInUse() throws IOException, E2dException {
    if (!FileTree.exists(files.member())) {
      throw refusal("there is no member data to move aside");
    }
    // If this data directory is a copy, its PID file refers to the etcd that runs on the original.
    // Ignore that process.
    Optional<ProcessHandle> etcd =
        ProcessRecord.read(files.etcdPid())
            .flatMap(ProcessRecord::find)
            .filter(process -> !ProcessInfo.of(process).holdsOnlyAnother(files.database()));
    if (etcd.isPresent()) {
      throw refusal("etcd is using it, process " + etcd.get().pid() + "; it must be stopped first");
    }
  }

  private E2dException refusal(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        OPERATION,
        files.member().toString(),
        files.member() + ": " + why);
  }

  private Path newDirectory(AsideName wanted) throws IOException {
    Files.createDirectories(files.aside(), Permissions.OWNER_DIRECTORY);
    AsideName name = wanted;
    while (true) {
      try {
        return Files.createDirectory(
            files.aside().resolve(name.toString()), Permissions.OWNER_DIRECTORY);
      } catch (FileAlreadyExistsException e) {
        name = name.nextCopy();
      }
    }
  }

  private static void removeEmpty(Path target) {
    if (target != null) {
      try {
        Files.deleteIfExists(target.getParent());
      } catch (IOException e) {
        LOG.warn(
            "the empty directory {} could not be deleted: {}", target.getParent(), e.toString());
      }
    }
  }

  /**
   * Makes the move durable. A failure is only logged: the move has happened, and a crash could only
   * undo it as a whole.
   */
  private void makeDurable(Path target) {
    try {
      sync(target.getParent(), files.dataDir());
    } catch (IOException e) {
      LOG.warn("the move to {} may not survive a power failure: {}", target, e.toString());
    }
  }

  private static void sync(Path... directories) throws IOException {
    for (Path directory : directories) {
      DurableFile.sync(directory);
    }
  }
}
