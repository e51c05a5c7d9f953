package sh.crit.e2d.shell.internal.command;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * Passes progress lines to their reader, on a separate thread that starts with the first line. This
 * way, a reader that stops reading (a suspended client, a terminal after Ctrl-S) cannot delay the
 * work, such as a backup. If lines are not read in time, the oldest are dropped.
 */
final class ProgressPump implements Consumer<String>, AutoCloseable {
  private static final int KEPT = 64;

  private final Consumer<String> reader;
  private final Deque<String> lines = new ArrayDeque<>();
  private Thread thread;
  private boolean ended;

  /**
   * @param reader receives the lines, always on the same thread, and may block
   */
  ProgressPump(Consumer<String> reader) {
    this.reader = reader;
  }

  @Override
  public synchronized void accept(String line) {
    if (lines.size() == KEPT) {
      lines.removeFirst();
    }
    lines.addLast(line);
    if (thread == null) {
      thread = DaemonThreads.start("e2d-shell-progress", this::pump);
    }
    notifyAll();
  }

  private void pump() {
    try {
      for (String line = next(); line != null; line = next()) {
        reader.accept(line);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized String next() throws InterruptedException {
    while (lines.isEmpty() && !ended) {
      wait();
    }
    return lines.pollFirst();
  }

  /**
   * Waits until the reader has received all lines, so that the command's result is printed after
   * them. Does not wait if the calling thread is interrupted.
   */
  @Override
  public void close() {
    try {
      Thread last = end();
      if (last != null) {
        last.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized Thread end() {
    ended = true;
    notifyAll();
    return thread;
  }
}
