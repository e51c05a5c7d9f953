package sh.crit.e2d.common.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.ToLongFunction;
import sh.crit.e2d.common.files.FileTree;

/**
 * Measures the I/O and CPU time of a process, because neither etcd nor its command-line tool
 * reports progress. Not thread-safe.
 */
public final class ProcessWork {
  private final ProcessInfo process;
  private final ToLongFunction<ProcessInfo> counter;
  private long bytes;
  private Duration cpu;

  /** The bytes that a process has read or written, and the CPU time that it has used. */
  public record Amount(long bytes, Duration processor) {}

  /**
   * Starts measuring.
   *
   * @param counter returns the process's total of the bytes that count as work
   */
  public ProcessWork(ProcessHandle handle, ToLongFunction<ProcessInfo> counter) {
    this.process = ProcessInfo.of(handle);
    this.counter = counter;
    this.bytes = counter.applyAsLong(process);
    this.cpu = process.cpuTime();
  }

  /** Returns the work since the last call, or since the beginning. */
  public Amount sinceLastCall() {
    Amount before = new Amount(bytes, cpu);
    bytes = counter.applyAsLong(process);
    cpu = process.cpuTime();
    return new Amount(bytes - before.bytes(), cpu.minus(before.processor()));
  }

  /**
   * Returns a byte count that grows while a process reads a database from disk, builds its index in
   * memory, or receives or writes a database. A {@link StallDetector} detects when the count stops
   * growing.
   *
   * @param directory the database's directory, whose size is added to the count if it can be read
   */
  public static long loaded(long pid, Path directory) {
    long loaded =
        ProcessHandle.of(pid).map(ProcessInfo::of).map(ProcessInfo::bytesLoaded).orElse(0L);
    try {
      return loaded + FileTree.size(directory);
    } catch (IOException e) {
      return loaded;
    }
  }

  /** Returns the bytes that a process has written. */
  public static long written(long pid) {
    return ProcessHandle.of(pid).map(ProcessInfo::of).map(ProcessInfo::bytesWritten).orElse(0L);
  }
}
