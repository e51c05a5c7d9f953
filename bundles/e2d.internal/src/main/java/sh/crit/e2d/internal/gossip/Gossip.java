package sh.crit.e2d.internal.gossip;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Shares each e2d process's {@link NodeInfo} with its peers.
 *
 * <p><b>Lifecycle.</b> Joins in the background as soon as it has a configuration; {@link #publish}
 * and {@link #seeds} may be called before that. <b>Threading.</b> Any thread; no method blocks on
 * the network. Listeners run on the provider's thread and must return at once. <b>Errors.</b> No
 * exceptions; while gossip cannot join, {@link #state} gives the reason, and it tries again.
 * <b>Cancellation.</b> Closing the service leaves the group.
 *
 * <p>Guarantees: a sighting contains what a peer has published, with the time when it was received;
 * silence proves nothing. Duties: a provider never invents, merges or re-dates sightings, and never
 * reports this node itself.
 */
public interface Gossip {
  /** Sets the state that this node publishes; sent at once and again at intervals. */
  void publish(NodeInfo self);

  /** Sets where to look for peers; addresses that do not answer are tried again. */
  void seeds(List<HostPort> addresses);

  /**
   * The last argument of {@link #publish}; empty before the first call, or if the provider does not
   * report it.
   */
  Optional<NodeInfo> published();

  /**
   * The last argument of {@link #seeds}; empty before the first call, or if the provider does not
   * report it.
   */
  List<HostPort> currentSeeds();

  /** The last message of every peer since the start, including peers that are unreachable now. */
  List<PeerSighting> sightings();

  /** The state of gossip itself. */
  State state();

  /** Whether it listens only on loopback, so that no other machine can reach it. */
  boolean isOnLoopback();

  /** Calls a listener when a sighting has changed in more than its time. */
  Subscription onChange(Runnable listener);

  /**
   * The state of gossip.
   *
   * @param joined whether this node listens and takes part
   * @param secured whether it is encrypted and authenticated
   * @param problem one line; empty if there is no problem
   */
  record State(boolean joined, boolean secured, String problem) {}

  /** A subscription that ends when closed. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
