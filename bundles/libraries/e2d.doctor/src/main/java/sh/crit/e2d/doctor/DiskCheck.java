package sh.crit.e2d.doctor;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.SyncTime;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * Measures how long the data directory's disk takes to sync. It leaves no file or directory behind.
 * Thread-safe.
 *
 * <p>An in-memory file system causes a warning. The check fails if the median sync time is at least
 * half of etcd's heartbeat interval, or if the disk cannot be written or is stalled.
 */
public final class DiskCheck {
  private static final int SYNCS = 200;
  private static final Duration MEASURING = Duration.ofSeconds(2);
  private static final long TIMEOUT_SECONDS = 8;

  /** etcd's documentation recommends this limit for the 99th percentile of the sync time. */
  private static final double ADVISED_MILLIS = 10;

  private static final String FASTER =
      "put dataDir on a local SSD that nothing else keeps busy, or give the volume more IOPS";

  private final Path directory;
  private final Timers timers;
  private FutureTask<Finding> last;

  /**
   * Creates the check. If the directory does not exist yet, its nearest existing ancestor is
   * measured.
   */
  public DiskCheck(Path directory, Timers timers) {
    this.directory = directory;
    this.timers = timers;
  }

  /** Runs the check. Returns within seconds, even if the disk is stalled. */
  public Finding run(String node) {
    try {
      return measurement(node).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return new Finding(
          node,
          "disk",
          Result.FAILED,
          "the disk of " + directory + " has not answered for seconds",
          "look for errors with dmesg, and for a frozen or detached volume");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Finding(node, "disk", Result.UNCHECKED, "was interrupted", "try again");
    } catch (ExecutionException e) {
      throw new IllegalStateException("the disk cannot be measured", e.getCause());
    }
  }

  /**
   * Starts a measurement, or returns the running one, so that a stalled disk blocks only one
   * thread.
   */
  private synchronized Future<Finding> measurement(String node) {
    if (last == null || last.isDone()) {
      FutureTask<Finding> next = new FutureTask<>(() -> measure(node));
      DaemonThreads.named("e2d-doctor-disk").newThread(next).start();
      last = next;
    }
    return last;
  }

  private Finding measure(String node) {
    Path place = directory;
    while (!Files.exists(place) && place.getParent() != null) {
      place = place.getParent();
    }
    try {
      List<Duration> times = syncs(place);
      return isInMemory(place)
          ? new Finding(
              node,
              "disk",
              Result.WARNING,
              place + " is in memory, so a restart of the machine loses the data",
              "put dataDir on a disk")
          : judge(node, place, times);
    } catch (AccessDeniedException e) {
      return new Finding(
          node,
          "disk",
          Result.UNCHECKED,
          "this user may not write to " + place,
          "run e2d doctor as root, or as the owner of dataDir");
    } catch (IOException e) {
      return new Finding(
          node,
          "disk",
          Result.FAILED,
          "cannot write to " + place + ": " + FileErrors.reason(e),
          "free some space, mount the disk writable, or choose another dataDir");
    }
  }

  private static boolean isInMemory(Path place) {
    try {
      return Set.of("tmpfs", "ramfs").contains(Files.getFileStore(place).type());
    } catch (IOException e) {
      // In some containers Java cannot find the mount, so assume a disk.
      return false;
    }
  }

  private static List<Duration> syncs(Path place) throws IOException {
    List<Duration> times = new ArrayList<>();
    // Java unlinks the file as it opens it, so nothing is left behind if the process is killed.
    try (FileChannel file =
        FileChannel.open(
            place.resolve(".e2d-doctor-" + UUID.randomUUID()),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      long begin = System.nanoTime();
      do {
        times.add(SyncTime.measure(file.position(0)));
      } while (times.size() < SYNCS && System.nanoTime() - begin < MEASURING.toNanos());
    }
    return times;
  }

  Finding judge(String node, Path place, List<Duration> times) {
    double[] millis = times.stream().mapToDouble(time -> time.toNanos() / 1e6).sorted().toArray();
    double median = millis[(millis.length - 1) / 2];
    double high = millis[(millis.length - 1) * 99 / 100];
    String detail =
        String.format(
            Locale.ROOT,
            "a sync in %s takes %.1f ms, and 99 %% take up to %.1f ms",
            place,
            median,
            high);
    if (median * 2 >= timers.heartbeatMillis()) {
      return new Finding(
          node,
          "disk",
          Result.FAILED,
          detail + ", with a heartbeat of " + timers.heartbeatMillis() + " ms",
          FASTER);
    }
    return high > ADVISED_MILLIS
        ? new Finding(node, "disk", Result.WARNING, detail + "; etcd advises 10 ms", FASTER)
        : new Finding(node, "disk", Result.PASSED, detail, "");
  }
}
