package sh.crit.e2d.spi.discovery;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;

/**
 * Implements {@link DiscoveryProvider#machines} for a platform that keeps no record of deleted
 * machines. Such a platform also answers "no such machine" for the machines of other accounts, and
 * may do so for a new machine. So a machine counts as gone only if it is not in the list of
 * matching machines, that list has another machine of the same scope (such as a project), and the
 * platform has answered "no such machine" twice in a row, ten seconds apart.
 *
 * <p>A provider keeps one instance, and calls it on one thread at a time.
 */
public final class MachineCensus {
  private static final Logger LOG = System.getLogger(MachineCensus.class.getName());
  private static final Duration CONFIRMATION = Duration.ofSeconds(10);

  /**
   * The pause between lookups of an unlisted machine. Lookups may go on for days if the machine
   * still exists and has only lost the tag by which it was discovered.
   */
  private static final Duration RECHECK = Duration.ofMinutes(1);

  private final Duration listLife;
  private final Duration lookupInterval;
  private final LongSupplier nanos;
  private final Lister lister;
  private final Lookup lookup;
  private final Map<String, Denials> denials = new HashMap<>();
  private Listed last;

  /** Lists the machines that match the discovery query. */
  @FunctionalInterface
  @ConsumerType
  public interface Lister {
    /** Calls {@link PeerSearch#describe} for each matching machine. */
    void list(PeerSearch search) throws E2dException;
  }

  /** Asks the platform whether a machine exists. */
  @FunctionalInterface
  @ConsumerType
  public interface Lookup {
    /**
     * Whether the platform's own error response says that there is no such machine. A bare status
     * 404 is not enough, because it may come from a proxy.
     *
     * @param scope the scope in the machine's ID, which a listed machine also has
     * @param key the key in the machine's ID. Another node has reported it, so validate it
     */
    boolean denies(PeerSearch search, String scope, String key) throws E2dException;
  }

  private record Listed(Map<String, String> matches, List<CloudMachine> machines, long endNanos) {}

  /**
   * The lookup state of an unlisted machine. {@code inRow} counts consecutive "no such machine"
   * answers. {@code pause} is how long to wait if the next lookup finds that the machine exists.
   */
  private record Denials(int inRow, long nextNanos, Duration pause) {
    boolean prove() {
      return inRow >= 2;
    }
  }

  /**
   * Creates an empty census.
   *
   * @param listLife how long a list is reused, to stay within the platform's rate limit
   */
  public MachineCensus(Duration listLife, LongSupplier nanos, Lister lister, Lookup lookup) {
    this(listLife, Duration.ZERO, nanos, lister, lookup);
  }

  /**
   * Creates a census for a platform with a low rate limit.
   *
   * @param lookupInterval the target interval between lookups. Unlisted machines that still exist
   *     are looked up less and less often, until together they cause one request per interval
   */
  public MachineCensus(
      Duration listLife,
      Duration lookupInterval,
      LongSupplier nanos,
      Lister lister,
      Lookup lookup) {
    this.listLife = listLife;
    this.lookupInterval = lookupInterval;
    this.nanos = nanos;
    this.lister = lister;
    this.lookup = lookup;
  }

  /**
   * Builds the ID of a machine.
   *
   * @param scope something that only machines of one account share, such as a project or a network.
   *     If it is empty, the machine is never reported as gone
   * @param key identifies the machine within the scope permanently; must not contain {@code @}
   */
  public static String id(String scope, String key) {
    return scope.isEmpty() ? key : key + "@" + scope;
  }

  /**
   * Implements {@link DiscoveryProvider#discover} by listing the machines again. If the list is
   * complete, {@link #machines} reuses it.
   */
  public DiscoveryProvider.Answer discover(PeerSearch search) throws E2dException {
    long endNanos = after(listLife);
    lister.list(search);
    if (search.hasAllMachines()) {
      last = new Listed(search.matches(), search.machines(), endNanos);
    }
    return search.complete();
  }

  /** Returns the matching machines, plus the machines with the given IDs that are gone. */
  public List<CloudMachine> machines(PeerSearch search, Set<String> ids) throws E2dException {
    List<CloudMachine> all = new ArrayList<>(listed(search));
    gone(search, all, ids).forEach(id -> all.add(CloudMachine.gone(id)));
    return all;
  }

  /** Returns the IDs whose machines are gone, given the result of {@link #listed}. */
  public Set<String> gone(PeerSearch search, List<CloudMachine> listed, Set<String> ids)
      throws E2dException {
    Set<String> missing = new HashSet<>(ids);
    Set<String> scopes = new HashSet<>();
    for (CloudMachine machine : listed) {
      missing.remove(machine.id());
      scopes.add(scope(machine.id()));
    }
    missing.removeIf(id -> scope(id).isEmpty() || !scopes.contains(scope(id)));
    denials.keySet().retainAll(missing);
    for (String id : missing) {
      Denials known = denials.getOrDefault(id, new Denials(0, nanos.getAsLong(), RECHECK));
      if (!known.prove() && hasCome(known.nextNanos())) {
        denials.put(id, ask(search, id, known, missing.size()));
      }
    }
    missing.removeIf(id -> !denials.get(id).prove());
    return missing;
  }

  /** The machines that match, from the last list if that is recent enough. */
  public List<CloudMachine> listed(PeerSearch search) throws E2dException {
    if (last == null || hasCome(last.endNanos()) || !last.matches().equals(search.matches())) {
      long endNanos = after(listLife);
      lister.list(search);
      last = new Listed(search.matches(), search.machines(), endNanos);
    }
    return last.machines();
  }

  /** Looks up one machine. A failed lookup proves nothing, and does not invalidate the list. */
  private Denials ask(PeerSearch search, String id, Denials before, int missing)
      throws E2dException {
    Duration limit = Collections.max(List.of(RECHECK, lookupInterval.multipliedBy(missing)));
    Duration longer = Collections.min(List.of(before.pause().multipliedBy(2), limit));
    try {
      return lookup.denies(search, scope(id), id.substring(0, id.indexOf('@')))
          ? new Denials(before.inRow() + 1, after(CONFIRMATION), RECHECK)
          : new Denials(0, after(before.pause()), longer);
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      LOG.log(Level.DEBUG, "cannot tell whether {0} is gone: {1}", id, e.getMessage());
      return new Denials(
          0, after(e.code() == ErrorCode.UNREACHABLE ? CONFIRMATION : RECHECK), before.pause());
    }
  }

  private static String scope(String id) {
    return id.contains("@") ? id.substring(id.indexOf('@') + 1) : "";
  }

  private long after(Duration time) {
    return nanos.getAsLong() + time.toNanos();
  }

  private boolean hasCome(long timeNanos) {
    return nanos.getAsLong() - timeNanos >= 0;
  }
}
