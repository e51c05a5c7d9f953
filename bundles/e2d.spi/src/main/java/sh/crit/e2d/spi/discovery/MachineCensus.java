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
 * Implements {@link DiscoveryProvider#machines} for a platform that forgets a deleted machine. Such
 * a platform also reports the machines of other accounts as nonexistent, and may do so for a new
 * machine. So a machine is gone only if the list lacks it, the list has another machine of the same
 * scope, and the platform has reported it as nonexistent twice in a row, ten seconds apart.
 *
 * <p>A provider keeps one instance, and calls it on one thread at a time.
 */
public final class MachineCensus {
  private static final Logger LOG = System.getLogger(MachineCensus.class.getName());
  private static final Duration CONFIRMATION = Duration.ofSeconds(10);

  /**
   * The pause between lookups of an unlisted machine. A machine that has only lost its tag may stay
   * unreachable for days.
   */
  private static final Duration RECHECK = Duration.ofMinutes(1);

  private final Duration listLife;
  private final Duration lookupInterval;
  private final LongSupplier nanos;
  private final Lister lister;
  private final Lookup lookup;
  private final Map<String, Denials> denials = new HashMap<>();
  private Listed last;

  /** Lists the machines that match. */
  @FunctionalInterface
  @ConsumerType
  public interface Lister {
    /** Calls {@link PeerSearch#describe} for each matching machine. */
    void list(PeerSearch search) throws E2dException;
  }

  /** Asks the platform for one machine. */
  @FunctionalInterface
  @ConsumerType
  public interface Lookup {
    /**
     * Whether the platform's own error response says that there is no such machine. A bare status
     * 404 may come from a proxy.
     *
     * @param scope the scope of a listed machine
     * @param key as reported by another node, so check its form
     */
    boolean denies(PeerSearch search, String scope, String key) throws E2dException;
  }

  private record Listed(Map<String, String> matches, List<CloudMachine> machines, long endNanos) {}

  /**
   * The lookup state of a machine. {@code pause} is the pause after the next lookup that finds the
   * machine.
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
   * @param lookupInterval unlisted machines that still exist are looked up less and less often,
   *     until all of them together cause one request per interval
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
   * @param key identifies the machine within the scope permanently; without {@code @}
   */
  public static String id(String scope, String key) {
    return scope.isEmpty() ? key : key + "@" + scope;
  }

  /**
   * Answers {@link DiscoveryProvider#discover} from a new list, which {@link #machines} reuses if
   * it is complete.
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
