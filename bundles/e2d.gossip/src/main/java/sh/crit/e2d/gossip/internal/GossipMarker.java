package sh.crit.e2d.gossip.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Reads and writes the marker of {@link PlainFallback} through e2d's etcd client, which may be
 * missing while bundles start or are replaced.
 *
 * @param clientTls whether the members serve clients with TLS. The marker is then read with TLS
 *     even if they also advertise http
 */
record GossipMarker(Supplier<EtcdCluster> cluster, Supplier<EtcdKeys> keys, boolean clientTls)
    implements PlainFallback.Etcd {
  private static final Logger LOG = LoggerFactory.getLogger(GossipMarker.class);
  private static final Bytes KEY = Bytes.of(PlainFallback.MARKER);
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private interface Call<T> {
    T with(EtcdCluster cluster, EtcdKeys keys) throws E2dException;
  }

  @Override
  public Optional<Boolean> isMarked(String url) {
    String secure = clientTls ? url.replaceFirst("^http:", "https:") : url;
    return call((_, keys) -> keys.exists(secure, KEY, DEADLINE));
  }

  @Override
  public void mark(String url) {
    call((_, keys) ->
        keys.put(List.of(url), List.of(new EtcdKeys.Entry(KEY, Bytes.of("true"), 0, 0))));
  }

  @Override
  public Optional<List<Member>> members(String url) {
    return call((cluster, _) -> cluster.read(List.of(url), DEADLINE).members());
  }

  private <T> Optional<T> call(Call<T> call) {
    EtcdCluster forMembers = cluster.get();
    EtcdKeys forKeys = keys.get();
    try {
      return forMembers == null || forKeys == null
          ? Optional.empty()
          : Optional.of(call.with(forMembers, forKeys));
    } catch (E2dException e) {
      LOG.debug("etcd does not answer: {}", e.getMessage());
      return Optional.empty();
    }
  }
}
