package sh.crit.e2d.core.internal.companion;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/** Finds the leases that etcd clients would lose if a member did not answer their keep-alives. */
final class ClientSessions {
  /**
   * Matches the keys that the Kubernetes API server attaches to leases. The API server sends no
   * keep-alives, but rewrites these keys with new leases.
   */
  private static final Pattern API_SERVER_KEY = Pattern.compile("/(master|peerserver)leases/");

  private enum Holder {
    CLIENT,
    API_SERVER,
    E2D
  }

  private ClientSessions() {}

  /**
   * Returns the shortest TTL among the leases that clients keep alive; empty if all their TTLs
   * exceed the limit.
   */
  static Optional<Duration> shortest(EtcdCluster client, String url, Duration limit)
      throws E2dException {
    Map<Long, Duration> leases = client.leases(url, limit, HealthyCluster.DEADLINE);
    Set<Duration> ofApiServers = new HashSet<>();
    Set<Duration> withoutKeys = new HashSet<>();
    Set<Duration> sessions = new HashSet<>();
    for (Map.Entry<Long, Duration> lease : leases.entrySet()) {
      Set<Holder> holders = EnumSet.noneOf(Holder.class);
      client.leasedKeys(
          url, lease.getKey(), key -> holders.add(holderOf(key)), HealthyCluster.DEADLINE);
      if (holders.isEmpty()) {
        withoutKeys.add(lease.getValue());
      } else if (holders.contains(Holder.CLIENT)) {
        sessions.add(lease.getValue());
      } else if (holders.contains(Holder.API_SERVER)) {
        ofApiServers.add(lease.getValue());
      }
    }
    // A lease without keys is an idle client session, unless its TTL matches that of an API
    // server's lease. In that case it is taken to be an API server's previous lease.
    withoutKeys.removeAll(ofApiServers);
    sessions.addAll(withoutKeys);
    return sessions.stream().min(Duration::compareTo);
  }

  private static Holder holderOf(byte[] key) {
    String name = new String(key, StandardCharsets.UTF_8);
    if (name.equals(EtcdLock.KEY)) {
      return Holder.E2D;
    }
    return API_SERVER_KEY.matcher(name).find() ? Holder.API_SERVER : Holder.CLIENT;
  }
}
