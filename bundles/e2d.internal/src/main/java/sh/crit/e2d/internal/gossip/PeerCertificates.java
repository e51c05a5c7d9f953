package sh.crit.e2d.internal.gossip;

import java.util.Map;

/** Knows the peer certificates of the other nodes from their gossip. Never blocks. Thread-safe. */
public interface PeerCertificates {
  /** The common name of every peer certificate that e2d issues. */
  String ISSUED_NAME = "e2d-peer";

  /**
   * Returns the common name of each node's peer certificate, by the node's peer URL. A node is
   * missing if it has no such certificate, or runs e2d 1.1.0.
   */
  Map<String, String> commonNames();
}
