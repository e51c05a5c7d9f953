package sh.crit.e2d.internal.gossip;

import java.util.Map;

/** Knows the peer certificates of the other nodes from their gossip. Never blocks. Thread-safe. */
public interface PeerCertificates {
  /** The common name of every peer certificate that e2d issues. */
  String ISSUED_NAME = "e2d-peer";

  /** Returns what is known at the moment. */
  CommonNames commonNames();

  /**
   * The common names in the other nodes' peer certificates.
   *
   * @param byPeerUrl the names. A node is missing if it has no such certificate, or runs e2d 1.1.0
   * @param complete whether no known node is missing, and enough are known for the whole cluster
   */
  record CommonNames(Map<String, String> byPeerUrl, boolean complete) {
    /** The names while gossip does not run. */
    public static final CommonNames UNKNOWN = new CommonNames(Map.of(), false);
  }
}
