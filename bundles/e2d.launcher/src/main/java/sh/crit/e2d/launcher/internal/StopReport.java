package sh.crit.e2d.launcher.internal;

import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.node.Stopper.Stopped;

/** Formats the output of e2d stop and e2d detach, which says which processes were stopped. */
final class StopReport {
  private StopReport() {}

  /** The answer in JSON, with 0 for a process that was not running. */
  record Pids(String dataDir, long appliancePid, long etcdPid) {}

  /** Returns the one-line report of a stop. */
  static String of(Stopped stopped, NodeFiles files) {
    String etcd = etcd(stopped);
    if (stopped.appliance().isEmpty()) {
      return etcd.isEmpty()
          ? "no process was running for " + files.dataDir()
          : "stopped " + etcd + "; e2d was not running";
    }
    String e2d = "e2d (process " + stopped.appliance().getAsLong() + ")";
    return "stopped " + (etcd.isEmpty() ? e2d : etcd + " and " + e2d);
  }

  /** Returns the one-line report of a detach, which stops e2d but leaves etcd running. */
  static String ofDetached(Stopped ended, NodeFiles files) {
    String etcd = etcd(ended);
    String left =
        etcd.isEmpty()
            ? "etcd is not running"
            : etcd + " keeps serving, and the next start adopts it";
    if (ended.appliance().isEmpty()) {
      return "e2d was not running for " + files.dataDir() + "; " + left;
    }
    return "e2d (process " + ended.appliance().getAsLong() + ") has stopped; " + left;
  }

  private static String etcd(Stopped stopped) {
    return stopped.etcd().isPresent() ? "etcd (process " + stopped.etcd().getAsLong() + ")" : "";
  }
}
