package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.common.process.ProcessInfo;

/**
 * An etcd process. Its exit code is available only if this e2d process started it. An etcd that an
 * earlier e2d process started can only be observed.
 */
final class ChildProcess {
  /** How long to wait after SIGKILL. A killed process exits immediately, unless its disk hangs. */
  static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

  private static final String NAME_FLAG = "--name=";

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ProcessHandle handle;
  private final Optional<Process> own;
  private final String memberName;

  /**
   * Whether this JVM is etcd's parent process. This includes an etcd that e2d's launcher started.
   */
  private final boolean child;

  private final CountDownLatch reaped = new CountDownLatch(1);

  private ChildProcess(ProcessHandle handle, Optional<Process> own, String memberName) {
    this.handle = handle;
    this.own = own;
    this.memberName = memberName;
    this.child = handle.parent().equals(Optional.of(ProcessHandle.current()));
    if (child && own.isEmpty()) {
      var _ = handle.onExit().thenRun(reaped::countDown);
    }
  }

  /** Wraps a process that this e2d process started. */
  static ChildProcess started(Process process, String memberName) {
    return new ChildProcess(process.toHandle(), Optional.of(process), memberName);
  }

  /** Wraps a process that an earlier e2d process, or a person, started. */
  static ChildProcess found(ProcessHandle handle) {
    String name =
        ProcessInfo.of(handle).commandLine().stream()
            .filter(argument -> argument.startsWith(NAME_FLAG))
            .map(argument -> argument.substring(NAME_FLAG.length()))
            .findFirst()
            .orElse("");
    return new ChildProcess(handle, Optional.empty(), name);
  }

  long pid() {
    return handle.pid();
  }

  boolean adopted() {
    return own.isEmpty();
  }

  boolean alive() {
    return ProcessInfo.isAlive(handle);
  }

  /** Returns the member name with which it was started, empty if unknown. */
  String memberName() {
    return memberName;
  }

  /**
   * Waits for etcd to exit, and returns whether it has. If etcd is a child of this JVM, its exit
   * wakes the waiting thread. Otherwise etcd is polled.
   */
  boolean awaitEnd(Duration timeout) throws InterruptedException {
    if (own.isPresent()) {
      return own.get().waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
    long begin = System.nanoTime();
    for (long left = timeout.toNanos();
        left > 0 && alive();
        left = timeout.toNanos() - (System.nanoTime() - begin)) {
      if (reaped.await(child ? left : Math.min(left, LOOK_NANOS), TimeUnit.NANOSECONDS)) {
        return true;
      }
    }
    return !alive();
  }

  /**
   * Returns the exit code; empty if etcd is still running or was not started by this e2d process.
   */
  OptionalInt exitCode() {
    return own.filter(process -> !process.isAlive())
        .map(process -> OptionalInt.of(process.exitValue()))
        .orElse(OptionalInt.empty());
  }

  /** Sends SIGTERM; returns whether that was possible. */
  boolean terminate() {
    return handle.destroy();
  }

  /**
   * Sends SIGTERM, and SIGKILL if the process does not exit in time; returns whether it has exited.
   */
  boolean end(Duration timeout, Duration killTimeout) throws InterruptedException {
    terminate();
    if (awaitEnd(timeout)) {
      return true;
    }
    kill();
    return awaitEnd(killTimeout);
  }

  /**
   * Sends SIGQUIT, which makes etcd print its stack traces and exit, and SIGCONT in case etcd is
   * suspended. Returns true if the signals may have been sent.
   */
  boolean quit() throws InterruptedException {
    return signal("kill -s QUIT $0; kill -s CONT $0", KILL_TIMEOUT);
  }

  /** Sends SIGSTOP, and SIGCONT after the given time. Returns true if they may have been sent. */
  boolean suspend(Duration time) throws InterruptedException {
    return signal(
        "trap '' HUP INT TERM; kill -s STOP $0; sleep " + time.toSeconds() + "; kill -s CONT $0",
        time.plus(KILL_TIMEOUT));
  }

  /** Sends signals with a shell script, because Java cannot send them. The shell outlives e2d. */
  private boolean signal(String script, Duration timeout) throws InterruptedException {
    if (!alive()) {
      return false;
    }
    try {
      return new ProcessBuilder("/bin/sh", "-c", script, Long.toString(pid()))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (IOException e) {
      return false;
    }
  }

  /** Sends SIGKILL; returns whether that was possible. */
  boolean kill() {
    return handle.destroyForcibly();
  }
}
