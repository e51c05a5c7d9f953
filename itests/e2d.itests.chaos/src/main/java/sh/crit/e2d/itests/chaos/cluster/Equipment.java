package sh.crit.e2d.itests.chaos.cluster;

import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.itests.harness.Access;

/**
 * What the machines of a cluster have.
 *
 * @param megabytes the size of each disk
 * @param groups the cgroups below which each machine gets its own; empty without root
 * @param root how an operator gets into etcd
 * @param environment a command that goes before those of each appliance, and sets variables
 */
public record Equipment(int megabytes, List<Path> groups, Access root, List<String> environment) {
  /**
   * The disk holds two segments of etcd's log and a prepared one, a small database, and as much for
   * data that is moved aside.
   */
  static final Equipment PLAIN = new Equipment(700, List.of(), Access.OPEN, List.of());

  boolean isLimitable() {
    return !groups.isEmpty();
  }
}
