package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;
import sh.crit.e2d.internal.files.ProcessRecord;

/**
 * The files of one temporary etcd. Their directory contains a marker file, and a directory without
 * the marker is never deleted.
 *
 * @param workDir the absolute path of the directory
 */
record TemporaryFiles(Path workDir) {
  private static final String MARK = "e2d-scratch";

  TemporaryFiles {
    workDir = workDir.toAbsolutePath().normalize();
  }

  Path data() {
    return workDir.resolve("data");
  }

  /** Returns the path of the database in etcd's data. */
  Path database() {
    return data().resolve("member/snap/db");
  }

  Path log() {
    return workDir.resolve("etcd.log");
  }

  /** Returns the file that holds the {@link ProcessRecord} of the temporary etcd. */
  Path pid() {
    return workDir.resolve("etcd.pid");
  }

  private Path mark() {
    return workDir.resolve(MARK);
  }

  /**
   * Creates the directory, or uses an empty one, and adds the marker file.
   *
   * @throws FileAlreadyExistsException if the directory is not empty
   */
  void create() throws IOException {
    Files.createDirectories(workDir.getParent(), Permissions.OWNER_DIRECTORY);
    if (!FileTree.exists(workDir)) {
      Files.createDirectory(workDir, Permissions.OWNER_DIRECTORY);
    }
    if (!names().isEmpty()) {
      throw new FileAlreadyExistsException(workDir.toString(), null, "is not empty");
    }
    Files.createFile(mark(), Permissions.OWNER_FILE);
  }

  /** Whether this is the directory of a temporary etcd. */
  boolean isOurs() throws IOException {
    return Files.isDirectory(workDir, LinkOption.NOFOLLOW_LINKS) && FileTree.exists(mark());
  }

  /**
   * Kills the processes that use the directory, and deletes it. A directory without the marker is
   * not touched.
   *
   * @throws IOException if a process or a file remains
   */
  void remove() throws IOException {
    if (!isOurs()) {
      return;
    }
    ProcessRecord.read(pid())
        .flatMap(ProcessRecord::find)
        .filter(handle -> ProcessTable.sees(handle, workDir))
        .ifPresent(ProcessHandle::destroyForcibly);
    // Also search by argument, in case e2d died before it had written the process record.
    LeftoverProcesses.end(RestoreTool.dataDirArgument(data()), data());
    RestoreDirectory.tidy(data());
    // The marker is deleted last, so that an interrupted removal can be finished later.
    for (Path name : names()) {
      if (!name.equals(mark())) {
        FileTree.deleteGradually(name);
      }
    }
    FileTree.delete(workDir);
  }

  private List<Path> names() throws IOException {
    if (!Files.isDirectory(workDir, LinkOption.NOFOLLOW_LINKS)) {
      throw new NotDirectoryException(workDir.toString());
    }
    try (Stream<Path> names = Files.list(workDir)) {
      return names.toList();
    }
  }
}
