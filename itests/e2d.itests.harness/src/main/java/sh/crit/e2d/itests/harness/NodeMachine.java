package sh.crit.e2d.itests.harness;

import java.util.List;

/** Where a node runs: on a {@link Loopback} address, or in a network namespace of its own. */
public interface NodeMachine {
  /** Returns its current IP address. */
  String address();

  /** Returns its address as it is written in URLs and lists of peers. */
  default String inUrl() {
    return address().contains(":") ? "[" + address() + "]" : address();
  }

  /** Returns the ports on which its node listens. */
  default Ports ports() {
    return Ports.DEFAULT;
  }

  /** Returns the configuration lines that its node needs to listen there. */
  default String settings() {
    return "";
  }

  /** Returns the words that run the command after them on this machine. */
  default List<String> prefix() {
    return List.of();
  }
}
