package sh.crit.e2d.testkit.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reserves TCP ports for processes that a test starts a moment later.
 *
 * <p>A port that the system assigns for 0 may be assigned again at once, to another socket or to an
 * outgoing connection, and the process that was to listen there ends with "address already in use".
 * These ports are below the range from which systems assign, and belong to one JVM until it ends: a
 * lock on a byte of a shared file marks them as taken.
 *
 * <p>Thread-safe.
 */
public final class FreePorts {
  private static final int FIRST = 10_240;
  // Linux assigns from 32768 on, all others from 49152 on.
  private static final int END = 32_768;

  private static final FileChannel CLAIMS = claims();
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(END - FIRST));

  private FreePorts() {}

  /** Reserves a port of 127.0.0.1. */
  public static int next() {
    return next(List.of("127.0.0.1"));
  }

  /** Reserves a port of that address of this machine. */
  public static int next(String host) {
    return next(List.of(host));
  }

  /**
   * Reserves a port on which nobody listens at any of these addresses.
   *
   * @param hosts addresses of this machine
   * @throws AssertionError when there is none
   */
  public static int next(List<String> hosts) {
    for (int tries = FIRST; tries < END; tries++) {
      int candidate = FIRST + Math.floorMod(NEXT.getAndIncrement(), END - FIRST);
      if (claim(candidate, hosts)) {
        return candidate;
      }
    }
    throw new AssertionError("no port from " + FIRST + " to " + (END - 1) + " is free on " + hosts);
  }

  private static FileChannel claims() {
    try {
      String name = "e2d-test-ports-" + System.getProperty("user.name");
      Path file = Path.of(System.getProperty("java.io.tmpdir"), name);
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The lock comes first, because the check listens for a moment, which would trouble the port's
   * owner. That of a free port is never released, so that nobody else gets it while a test runs.
   */
  private static boolean claim(int port, List<String> hosts) {
    try {
      FileLock lock = CLAIMS.tryLock(port, 1, false);
      if (lock != null && !hosts.stream().allMatch(host -> isFree(host, port))) {
        lock.release();
        return false;
      }
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isFree(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(host, port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
