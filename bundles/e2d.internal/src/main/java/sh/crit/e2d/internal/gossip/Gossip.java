package sh.crit.e2d.internal.gossip;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Shares each e2d process's {@link NodeInfo} with its peers. The last message from a peer, with the
 * time when it was received, is called a sighting.
 *
 * <p><b>Lifecycle.</b> Joins in the background as soon as it has a configuration; {@link #publish}
 * and {@link #seeds} may be called before that. <b>Threading.</b> May be called from any thread; no
 * method blocks on the network. Listeners run on the implementation's thread and must return at
 * once. <b>Errors.</b> No exceptions. While gossip cannot join, it keeps trying, and {@link #state}
 * gives the reason. <b>Cancellation.</b> Closing the service leaves the group.
 *
 * <p>An implementation must never invent or merge sightings, change their times, or report this
 * node itself. The absence of messages proves nothing about a peer.
 */
public interface Gossip {
  /** Sets the state that this node publishes. It is sent at once, and then periodically. */
  void publish(NodeInfo self);

  /** Sets where to look for peers; addresses that do not answer are tried again. */
  void seeds(List<HostPort> addresses);

  /**
   * Returns the last argument of {@link #publish}; empty before the first call, or if the
   * implementation does not report it.
   */
  Optional<NodeInfo> published();

  /**
   * Returns the last argument of {@link #seeds}; empty before the first call, or if the
   * implementation does not report it.
   */
  List<HostPort> currentSeeds();

  /** Returns the last message of every peer seen since startup, even if it is unreachable now. */
  List<PeerSighting> sightings();

  /** The state of gossip itself. */
  State state();

  /** Whether gossip listens only on loopback, so that no other machine can reach it. */
  boolean isOnLoopback();

  /** Registers a listener for changes of sightings. A newer time alone is not a change. */
  Subscription onChange(Runnable listener);

  /**
   * The state of gossip.
   *
   * @param joined whether this node listens and takes part
   * @param secured whether gossip is encrypted and authenticated
   * @param problem a one-line description of the current problem; empty if there is none
   */
  record State(boolean joined, boolean secured, String problem) {}

  /** A subscription that ends when closed. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
