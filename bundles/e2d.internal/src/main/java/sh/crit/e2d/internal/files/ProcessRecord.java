package sh.crit.e2d.internal.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Identifies a process by its ID, start time and executable, because the system may reuse the ID
 * alone.
 *
 * @param pid the process ID
 * @param started the start time, in a format that is unique for this boot of this machine
 * @param command the executable that the process runs
 */
public record ProcessRecord(long pid, String started, String command) {
  /**
   * The index of the start time in /proc/PID/stat, counted after the parenthesised command name.
   */
  private static final int START_TICKS_FIELD = 19;

  /** The kernel appends this to the name of a deleted executable. */
  private static final String DELETED = " (deleted)";

  /** The record of a running process; empty if it has exited. */
  public static Optional<ProcessRecord> of(long pid) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .flatMap(handle ->
            startOf(handle)
                .map(started ->
                    new ProcessRecord(pid, started, handle.info().command().orElse(""))));
  }

  /**
   * Reads a record from a file. Returns empty if the file is missing or invalid, for example after
   * a power failure.
   *
   * @throws IOException if the file exists and cannot be read
   */
  public static Optional<ProcessRecord> read(Path file) throws IOException {
    Map<String, String> fields = new LinkedHashMap<>();
    try {
      for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
        int equals = line.indexOf('=');
        if (equals > 0) {
          fields.put(line.substring(0, equals), line.substring(equals + 1));
        }
      }
      return Optional.of(
          new ProcessRecord(
              Long.parseLong(fields.getOrDefault("pid", "")),
              fields.getOrDefault("started", ""),
              fields.getOrDefault("command", "")));
    } catch (NoSuchFileException | NumberFormatException e) {
      return Optional.empty();
    } catch (FileSystemException e) {
      if (isBelowAFile(file)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Whether a parent of the path is a regular file. Then no record exists, which is not a read
   * error.
   */
  private static boolean isBelowAFile(Path file) {
    for (Path above = file.getParent(); above != null; above = above.getParent()) {
      if (Files.isRegularFile(above)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Writes the record to a temporary file and renames it; only the owner can read it.
   *
   * @throws IOException if the directory cannot be written
   */
  public void write(Path file) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    Files.createFile(
        fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(fresh, "pid=" + pid + "\nstarted=" + started + "\ncommand=" + command + "\n");
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /**
   * Returns the process that this record describes; empty if it has exited or its ID was reused.
   */
  public Optional<ProcessHandle> find() {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(handle -> startOf(handle).map(started::equals).orElse(false))
        .filter(handle -> sameCommand(handle.info().command().orElse("")));
  }

  /**
   * Compares only the file names of the executables. An upgrade deletes the executable of a running
   * process and may move it first, in which case the kernel shows its last path.
   */
  private boolean sameCommand(String now) {
    return name(now).equals(name(command));
  }

  private static String name(String command) {
    String place =
        command.endsWith(DELETED)
            ? command.substring(0, command.length() - DELETED.length())
            : command;
    return place.substring(place.lastIndexOf('/') + 1);
  }

  /**
   * Returns the start time of a process. On Linux, this is the boot ID plus the ticks since boot,
   * which is unique and independent of the wall clock. On other systems, it is the wall-clock time.
   */
  private static Optional<String> startOf(ProcessHandle handle) {
    Path stat = Path.of("/proc", Long.toString(handle.pid()), "stat");
    try {
      String line = Files.readString(stat, StandardCharsets.ISO_8859_1);
      String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
      String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).trim();
      return Optional.of(boot + ":" + fields[START_TICKS_FIELD]);
    } catch (IOException | RuntimeException e) {
      return handle.info().startInstant().map(instant -> Long.toString(instant.toEpochMilli()));
    }
  }
}
