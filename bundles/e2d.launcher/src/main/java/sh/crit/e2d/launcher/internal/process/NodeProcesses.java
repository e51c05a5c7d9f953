package sh.crit.e2d.launcher.internal.process;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.internal.files.SharedFiles;

/**
 * Finds a node's processes even if the node's files were deleted: etcd by its arguments, e2d by the
 * lock file that it holds open. Only considers processes that see the same files as this one, and
 * that belong to the current user or, when run as root, to the user of the e2d service. Finds none
 * on a machine without /proc.
 */
public final class NodeProcesses {
  private static final Path LOCK = Path.of("e2d", "appliance.lock");
  private static final char SUSPENDED = 'T';
  private static final String UID = "unix:uid";

  private NodeProcesses() {}

  /**
   * The e2d process in the node's PID file. A process that runs on another data directory is
   * ignored, because a copied data directory contains the PID file of the original.
   *
   * @throws IOException if the PID file cannot be read
   */
  public static Optional<ProcessHandle> recordedE2d(NodeFiles files) throws IOException {
    return recorded(files.e2dPid(), files.e2dLock());
  }

  /**
   * The etcd process in the node's PID file, unless the data directory is a copy and this etcd runs
   * on the original.
   *
   * @throws IOException if the PID file cannot be read
   */
  public static Optional<ProcessHandle> recordedEtcd(NodeFiles files) throws IOException {
    return recorded(files.etcdPid(), files.database());
  }

  private static Optional<ProcessHandle> recorded(Path record, Path open) throws IOException {
    return ProcessRecord.read(record)
        .flatMap(ProcessRecord::find)
        .filter(process -> !ProcessInfo.of(process).holdsOnlyAnother(open))
        .filter(process -> isOfAuthor(process, record));
  }

  /**
   * Whether a PID file can be trusted. When e2d runs as root, each user who could have written the
   * file must also be allowed to signal the process. This includes the owners of the two
   * directories above the file, because they can replace it with a link.
   */
  private static boolean isOfAuthor(ProcessHandle process, Path record) {
    if (!SystemService.isRoot()) {
      return true;
    }
    try {
      Object user = Files.getAttribute(Path.of("/proc", Long.toString(process.pid())), UID);
      for (Path path : List.of(record, record.getParent(), record.getParent().getParent())) {
        if (!Stream.of(
                Files.getAttribute(path, UID),
                Files.getAttribute(path, UID, LinkOption.NOFOLLOW_LINKS))
            .allMatch(author -> author.equals(0) || author.equals(user))) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The e2d processes that hold a data directory's lock, even if the lock file was deleted. */
  public static List<ProcessHandle> e2dProcesses(NodeFiles files) {
    Path dataDir = real(files.dataDir());
    return find(
        process -> command(process).isE2d() && dataDirs(process).anyMatch(dataDir::equals),
        dataDir);
  }

  /**
   * The thread name by which an e2d process shows that it waits for the disk of a data directory,
   * where it cannot write a file yet. The name is short, because the kernel keeps only 15
   * characters.
   */
  public static String waitingThread(NodeFiles files) {
    return "disk-" + Integer.toHexString(files.dataDir().toString().hashCode());
  }

  /**
   * The e2d processes that wait for the disk of a data directory, including those of other users.
   */
  public static List<ProcessHandle> waiting(NodeFiles files) {
    return ProcessHandle.allProcesses()
        .filter(handle -> command(ProcessInfo.of(handle)).isE2d())
        .filter(handle -> ProcessInfo.of(handle).hasThread(waitingThread(files)))
        .filter(handle -> SharedFiles.same(handle, files.dataDir()).orElse(true))
        .toList();
  }

  /**
   * The etcd servers on a data directory, but only if e2d has used that directory. kubeadm's etcd
   * uses the same default directory, and a command without a configuration must not mistake that
   * etcd for e2d's.
   */
  public static List<ProcessHandle> etcds(NodeFiles files) {
    Path dataDir = files.dataDir();
    Path home = real(files.home());
    return find(
        process ->
            command(process).isEtcdOn(dataDir)
                && (Files.exists(home)
                    || process.openFiles().stream().anyMatch(file -> file.startsWith(home))),
        dataDir);
  }

  /** The etcd servers of other users with this data directory in their arguments. */
  public static List<ProcessHandle> etcdsOfOthers(NodeFiles files) {
    Path dataDir = files.dataDir();
    return ProcessHandle.allProcesses()
        .filter(handle -> command(ProcessInfo.of(handle)).isEtcdOn(dataDir))
        .filter(handle -> ProcessInfo.of(handle).isOfAnotherUser())
        .toList();
  }

  /**
   * The data directory of the e2d process that was started from this installation with this
   * configuration.
   *
   * @param configuration an absolute path; empty for the built-in configuration
   * @return empty if there is no such process, or more than one
   */
  public static Optional<Path> dataDir(Path home, Optional<Path> configuration) {
    List<Path> found =
        find(process -> startedWith(command(process), home, configuration), home).stream()
            .flatMap(handle -> dataDirs(ProcessInfo.of(handle)))
            .distinct()
            .toList();
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }

  /** Whether the process was suspended by SIGSTOP or a debugger. */
  public static boolean suspended(ProcessHandle process) {
    return ProcessInfo.of(process).state() == SUSPENDED;
  }

  private static NodeCommandLine command(ProcessInfo process) {
    return new NodeCommandLine(process.commandLine());
  }

  private static boolean startedWith(
      NodeCommandLine command, Path home, Optional<Path> configuration) {
    return command.isE2d()
        && command.home().map(home::equals).orElse(false)
        && command.configuration().equals(configuration);
  }

  private static Stream<Path> dataDirs(ProcessInfo e2d) {
    return e2d.openFiles().stream()
        .filter(file -> file.endsWith(LOCK))
        .map(file -> file.getParent().getParent());
  }

  private static List<ProcessHandle> find(Predicate<ProcessInfo> wanted, Path place) {
    long self = ProcessHandle.current().pid();
    return ProcessHandle.allProcesses()
        .filter(handle -> handle.pid() != self)
        .filter(handle -> matches(handle, wanted))
        .filter(handle -> SharedFiles.same(handle, place).orElse(false))
        .toList();
  }

  private static boolean matches(ProcessHandle handle, Predicate<ProcessInfo> wanted) {
    ProcessInfo process = ProcessInfo.of(handle);
    return wanted.test(process)
        && process.state() != 'Z'
        && (process.isOfOurUser() || isOfService(handle));
  }

  private static boolean isOfService(ProcessHandle handle) {
    return SystemService.isRoot()
        && SystemService.installed()
            .filter(service -> handle.info().user().equals(Optional.of(service.user())))
            .isPresent();
  }

  /**
   * Returns the path as it appears in the kernel's list of open files, even if the directory was
   * deleted.
   */
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      Path parent = path.getParent();
      return parent == null || Files.exists(path) ? path : real(parent).resolve(path.getFileName());
    }
  }

  /** The error for an unreadable process record. */
  public static E2dException unreadable(String operation, Path record, IOException cause) {
    String why =
        cause instanceof AccessDeniedException
            ? "only root and the user that runs e2d can run its commands; use sudo"
            : cause.getMessage();
    String message = record + " cannot be read: " + why;
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, operation, record.toString(), message, cause);
  }
}
