package sh.crit.e2d.etcd.internal.binary;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.files.SharedFiles;

/** Finds processes on this machine by their arguments. */
public final class ProcessTable {
  private static final List<String> DATA_DIR_FLAGS = List.of("--data-dir", "-data-dir");

  private ProcessTable() {}

  /**
   * Returns every etcd that runs on a data directory, whoever started it, oldest first. This
   * includes a process that is about to become etcd (setsid before its exec), but not one that
   * merely waits for an etcd that it started (sudo, timeout).
   */
  public static List<ProcessHandle> etcdOn(Path dataDir) {
    List<ProcessHandle> all =
        ProcessHandle.allProcesses()
            .filter(handle -> isEtcdOn(ProcessInfo.of(handle).commandLine(), dataDir))
            .filter(ProcessInfo::isAlive)
            .filter(handle -> sees(handle, dataDir))
            .toList();
    return all.stream()
        .filter(handle -> handle.descendants().noneMatch(all::contains))
        .sorted(
            Comparator.comparing(
                (ProcessHandle handle) -> handle.info().startInstant().orElse(null),
                Comparator.nullsLast(Comparator.naturalOrder())))
        .toList();
  }

  /**
   * Returns every process that has exactly this argument, and that sees the same file at {@code
   * path} as e2d does.
   *
   * @param path the path that the argument contains
   */
  public static List<ProcessHandle> withArgument(String argument, Path path) {
    return ProcessHandle.allProcesses()
        .filter(handle -> ProcessInfo.of(handle).commandLine().contains(argument))
        .filter(ProcessInfo::isAlive)
        .filter(handle -> sees(handle, path))
        .toList();
  }

  /** Whether the arguments are those of an etcd server on that data directory. */
  static boolean isEtcdOn(List<String> commandLine, Path dataDir) {
    String wanted = dataDir.toString();
    if (commandLine.stream().noneMatch(argument -> isServer(argument, wanted))
        || commandLine.stream().anyMatch(ProcessTable::isTool)) {
      return false;
    }
    for (int i = 1; i < commandLine.size(); i++) {
      String argument = commandLine.get(i);
      String next = i + 1 < commandLine.size() ? commandLine.get(i + 1) : "";
      for (String flag : DATA_DIR_FLAGS) {
        if (argument.equals(flag + "=" + wanted)
            || (argument.equals(flag) && next.equals(wanted))) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Whether an argument is the etcd binary, or a flag that only the server has. The data directory
   * is excluded, because it is often named etcd too.
   */
  private static boolean isServer(String argument, String dataDir) {
    if (argument.startsWith("-")) {
      return argument.replaceFirst("^--?", "").startsWith("listen-peer-urls");
    }
    return !argument.equals(dataDir) && (argument.equals("etcd") || argument.endsWith("/etcd"));
  }

  /** Whether an argument is one of etcd's tools, which also take a data directory. */
  private static boolean isTool(String argument) {
    return argument.endsWith("etcdutl") || argument.endsWith("etcdctl");
  }

  /** Whether a process sees the same file at a path as e2d does; true if that is unknown. */
  public static boolean sees(ProcessHandle handle, Path path) {
    return SharedFiles.same(handle, path).orElse(true);
  }
}
