package sh.crit.e2d.spi.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.service.DoctorView.Result;

/**
 * Finds a node's peers. A provider is an OSGi service whose property {@link #TYPE_PROPERTY} holds
 * the value of {@code discovery.type} that selects the provider.
 *
 * <p>The provider's bundle lists its types in the manifest header {@code E2D-Discovery-Types},
 * which is used to check the configuration before the OSGi framework starts. In an entry such as
 * {@code dns/a;needs=name;takes=port+server}, {@code needs} lists the required keys of {@code
 * discovery.matches}, and {@code takes} the optional ones. {@code needs=*} means at least one key
 * of any name, and {@code takes=*} any keys. If neither is given, any keys are allowed. {@code
 * env=A+B} lists environment variables of which one must be set.
 *
 * <p><b>Lifecycle.</b> May be registered and unregistered at any time; holds no state that matters
 * between calls. <b>Threading.</b> Called on a worker thread, one call at a time. Only {@link
 * #notice} may run concurrently with another method, though never with itself. <b>Errors.</b>
 * {@link E2dException}: retryable if another attempt may help. The caller retries with backoff, so
 * a provider does not retry itself. An empty answer means that there are certainly no peers, so
 * never return an empty or partial answer for a failure; the exception may carry a {@link
 * PartialAnswer}. Messages contain no secrets. <b>Cancellation.</b> Must return by the deadline and
 * when interrupted. After an interrupt, it restores the interrupt flag and throws CANCELLED.
 *
 * <p>Cloud providers do not return stopped, suspended or shelved machines as peers, even if those
 * hold a member's data. They report such machines in {@link #machines}, so that nodes without data
 * wait for them.
 */
@ConsumerType
public interface DiscoveryProvider {
  /** The service property that specifies the type. */
  String TYPE_PROPERTY = "e2d.discovery.type";

  /**
   * Returns the gossip addresses of the peers; this node's own may be among them.
   *
   * @return not null
   */
  Answer discover(Query query) throws E2dException;

  /**
   * Returns how often a waiting node calls {@link #discover} once nothing has changed for a minute:
   * every 5 to 25 seconds. Override this for a platform with a low rate limit. If the interval
   * exceeds five seconds, {@link #state} is called proportionally less often, and {@link #machines}
   * is called after each {@link #discover}, so that it can reuse that call's list. A node without a
   * quorum queries the provider again before it acts. Ignored unless {@link #machines} is
   * supported.
   */
  default Duration waitingInterval() {
    return Duration.ofSeconds(5);
  }

  /**
   * Watches for changes in the answer to a query, for as long as that query is configured.
   * Optional: without it the provider is only polled.
   *
   * @param query the query for {@link #discover}; it may be invalid
   * @param changed the callback to run when the answer may have changed, on any thread and at most
   *     about once a second. e2d then calls {@link #discover} immediately, even after a failure
   * @return a handle that stops the watch; not null. This method and closing the handle must both
   *     return immediately
   */
  default Watching watch(Query query, Runnable changed) {
    return () -> {};
  }

  /**
   * Returns all machines that match the query, in whatever state, plus those among the given IDs
   * that are proven to be gone. Optional: without it, nodes learn no zones from this provider, and
   * wait for an operator when a majority of the machines never returns. A waiting node calls this
   * method every five seconds, or after each {@link #waitingInterval}.
   *
   * <p>A cluster is recovered without the machines that are reported as gone, so report this only
   * with proof. A machine that is merely missing from a list is not gone. Never return an
   * incomplete list of the matching machines, except that machines in a warm pool must be left out.
   *
   * @param ids the IDs of machines whose nodes are unreachable, or that are listed in the backup
   *     store. They come from earlier answers, possibly on other nodes. A machine that does not
   *     match the query and is not proven to be gone is left out of the answer, and so is a machine
   *     of another provider, account or region
   * @return empty if this provider never describes machines; then {@link #notice} and {@link
   *     #lifecycle} are not called either
   */
  default Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    return Optional.empty();
  }

  /**
   * Looks up one machine, whether or not it matches the query. A node without data calls this about
   * twice a minute for each machine that is listed in its backup store but not returned by {@link
   * #machines}. The node restores nothing while one of these is stopped or starting. Optional:
   * without it, nodes wait only for matching machines.
   *
   * @param id the machine's ID. It is read from the backup store, so validate it
   * @return empty if the machine is unknown, in a warm pool, or of another provider, account or
   *     region. Nothing that this method returns counts as proof that the machine is gone
   * @throws E2dException on any failure, including when the platform cannot report the state; the
   *     last answer then remains valid
   */
  default Optional<CloudMachine.State> state(Query query, String id) throws E2dException {
    return Optional.empty();
  }

  /**
   * Returns what the platform has announced for this machine, such as its termination. Called every
   * two seconds, even while another method runs, so it must query only a local service. After a
   * failure the last answer remains valid.
   */
  default MachineNotice notice(Query query) throws E2dException {
    return MachineNotice.NONE;
  }

  /**
   * Answers a platform that waits for this machine before it completes a launch or termination:
   * lets it proceed, or asks it for more time.
   *
   * @param id the ID of this machine; empty if {@link #machines} has returned no machine with this
   *     machine's address
   * @return true if the platform is waiting or is about to; the call is then repeated within
   *     seconds. Otherwise it is repeated when the readiness changes, and about once a minute
   */
  default boolean lifecycle(Query query, String id, Readiness readiness) throws E2dException {
    return false;
  }

  /**
   * Called before each call of {@link #lifecycle} while this node copies or restores data. It must
   * not block.
   */
  default void noteProgress() {}

  /**
   * Checks for {@code e2d doctor} whether the platform is set up well for a cluster. Changes
   * nothing.
   *
   * @param id the ID of this machine, as for {@link #lifecycle}
   */
  default List<Advice> examine(Query query, String id) throws E2dException {
    return List.of();
  }

  /**
   * The result of one check of the platform.
   *
   * @param detail what was found, in one line
   * @param remedy what the operator can do; empty if the check has passed
   */
  record Advice(Result result, String detail, String remedy) {}

  /**
   * The step that the platform may take with this machine. If the platform is waiting to take a
   * different step, it must keep waiting.
   */
  enum Readiness {
    /** The platform must keep waiting. */
    BUSY,
    /** The platform may finish launching the machine. */
    IN_SERVICE,
    /** The platform may finish terminating the machine, or move it to a warm pool. */
    DISPENSABLE
  }

  /** An active watch. */
  @FunctionalInterface
  @ConsumerType
  interface Watching extends AutoCloseable {
    /** Stops the watch. No change is reported afterwards. */
    @Override
    void close();
  }

  /**
   * A request to a provider.
   *
   * @param matches the configuration's {@code discovery.matches}
   * @param defaultPort the gossip port of peers whose address has none
   * @param deadline the time limit for the whole call
   */
  record Query(Map<String, String> matches, int defaultPort, Duration deadline) {
    public Query {
      matches = Map.copyOf(matches);
    }
  }

  /**
   * The answer of a provider.
   *
   * @param peers the peers in the order in which they were found, without duplicates; a host may be
   *     a DNS name, which is resolved later
   * @param leftOut one line for operators about each thing that was found but is not a peer, with
   *     the reason; control characters are replaced by spaces
   */
  record Answer(List<HostPort> peers, List<String> leftOut) {
    public Answer {
      peers = peers.stream().distinct().toList();
      leftOut =
          leftOut.stream().map(line -> line.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ")).toList();
    }

    /** Returns an answer in which nothing was left out. */
    public static Answer of(List<HostPort> peers) {
      return new Answer(peers, List.of());
    }
  }
}
