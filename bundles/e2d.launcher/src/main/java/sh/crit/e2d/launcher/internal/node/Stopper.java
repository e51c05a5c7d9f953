package sh.crit.e2d.launcher.internal.node;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/** Stops the processes of a node: its etcd and its e2d process, or only e2d. */
public final class Stopper {
  /** How long to wait for e2d to exit. It exceeds the total of e2d's own shutdown timeouts. */
  private static final Duration E2D_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration DETACH_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration FOR_ETCD = Duration.ofSeconds(30);

  private final NodeFiles files;

  /**
   * Does nothing yet.
   *
   * @param files the node's files
   */
  public Stopper(NodeFiles files) {
    this.files = files;
  }

  /**
   * Stops etcd, then e2d, whichever of them is running. Returns when both have exited.
   *
   * @throws E2dException if one of them does not exit
   */
  public Stopped stop() throws E2dException, InterruptedException {
    List<ProcessHandle> e2dProcesses = e2dProcesses();
    Optional<ProcessHandle> etcd = new OrphanedEtcd(files).find();
    for (ProcessHandle e2d : e2dProcesses) {
      requireAwake(e2d, "stop");
      askToStop(e2d);
      requireEnd(e2d, "stop", E2D_TIMEOUT);
    }
    new OrphanedEtcd(files).stop(FOR_ETCD);
    // Checking the lock also detects an e2d process whose PID file was lost.
    ProcessLock.requireFree(files);
    if (etcd.isEmpty()) {
      requireNoneOfOthers();
    }
    return new Stopped(pid(e2dProcesses.stream().findFirst()), pid(etcd));
  }

  /**
   * Stops e2d but not its etcd, so that another version of e2d can take over. It sends SIGUSR1
   * instead of using the control socket, because that works with every version: a version that does
   * not handle the signal exits as well, and leaves etcd running.
   *
   * @return the e2d process that has exited, empty if none was running, and the etcd that keeps
   *     serving
   * @throws E2dException if e2d does not exit
   */
  public Stopped detach() throws E2dException, InterruptedException {
    List<ProcessHandle> e2dProcesses = e2dProcesses();
    for (ProcessHandle e2d : e2dProcesses) {
      requireAwake(e2d, "detach");
      signal(e2d.pid());
      requireEnd(e2d, "detach", DETACH_TIMEOUT);
    }
    return new Stopped(pid(e2dProcesses.stream().findFirst()), pid(new OrphanedEtcd(files).find()));
  }

  /**
   * Finds the e2d process in the PID file, and any others whose files were deleted or whose disk is
   * not mounted yet. There is at most one process, unless files were lost.
   *
   * @throws E2dException if the PID file cannot be read
   */
  private List<ProcessHandle> e2dProcesses() throws E2dException {
    try {
      return Stream.of(
              NodeProcesses.recordedE2d(files).stream().toList(),
              NodeProcesses.e2dProcesses(files),
              NodeProcesses.waiting(files))
          .flatMap(List::stream)
          .distinct()
          .toList();
    } catch (IOException e) {
      throw NodeProcesses.unreadable("launcher.stop", files.e2dPid(), e);
    }
  }

  /**
   * Fails if the process is suspended, because it would never exit.
   *
   * @param verb the requested action, for the message
   * @throws E2dException if the process is suspended, with the command to resume it
   */
  private static void requireAwake(ProcessHandle e2d, String verb) throws E2dException {
    if (NodeProcesses.suspended(e2d)) {
      throw failed(
          verb,
          e2d.pid(),
          "e2d (process %d) is suspended and cannot %s; resume it with kill -CONT %d"
              .formatted(e2d.pid(), verb, e2d.pid()),
          null);
    }
  }

  private void requireEnd(ProcessHandle e2d, String verb, Duration timeout)
      throws E2dException, InterruptedException {
    if (!OrphanedEtcd.ended(e2d, timeout)) {
      throw failed(
          verb,
          e2d.pid(),
          "e2d (process %d) has not exited within %d s; see %s"
              .formatted(e2d.pid(), timeout.toSeconds(), files.logs()),
          null);
    }
  }

  private void requireNoneOfOthers() throws E2dException {
    for (ProcessHandle etcd : NodeProcesses.etcdsOfOthers(files)) {
      throw failed(
          "stop",
          etcd.pid(),
          "etcd (process "
              + etcd.pid()
              + ") runs for "
              + files.dataDir()
              + " as another user and was not touched; stop it as that user",
          null);
    }
  }

  /**
   * Requests the shutdown through the control socket, where e2d answers once etcd has stopped. Then
   * sends SIGTERM, in case e2d did not answer or refused. The signal is harmless if e2d has
   * accepted the request.
   */
  private void askToStop(ProcessHandle e2d) throws E2dException {
    try {
      new ControlClient(files).shutdown();
    } catch (E2dException e) {
      if (e.code() != ErrorCode.NOT_RUNNING && e.code() != ErrorCode.UNREACHABLE) {
        throw e;
      }
    }
    e2d.destroy();
  }

  /**
   * Sends SIGUSR1 by running kill. Java itself can send only SIGKILL and SIGTERM, and SIGTERM would
   * stop etcd too.
   */
  private static void signal(long pid) throws E2dException, InterruptedException {
    try {
      Process kill =
          new ProcessBuilder("/bin/sh", "-c", "kill -s USR1 " + pid)
              .redirectErrorStream(true)
              .redirectInput(Redirect.from(new File("/dev/null")))
              .start();
      String said = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      boolean gone = ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty();
      if (kill.waitFor() != 0 && !gone) {
        throw failed(
            "detach", pid, "e2d (process " + pid + ") cannot receive the signal: " + said, null);
      }
    } catch (IOException e) {
      throw failed("detach", pid, "cannot run kill: " + e.getMessage(), e);
    }
  }

  private static E2dException failed(String verb, long pid, String message, Throwable cause) {
    return new E2dException(
        ErrorCode.FAILED, "launcher." + verb, Long.toString(pid), message.strip(), cause);
  }

  private static OptionalLong pid(Optional<ProcessHandle> process) {
    return process.map(handle -> OptionalLong.of(handle.pid())).orElse(OptionalLong.empty());
  }

  /**
   * The stopped processes.
   *
   * @param appliance the process ID of e2d; empty if it was not running
   * @param etcd the process ID of etcd; empty if it was not running
   */
  public record Stopped(OptionalLong appliance, OptionalLong etcd) {}
}
