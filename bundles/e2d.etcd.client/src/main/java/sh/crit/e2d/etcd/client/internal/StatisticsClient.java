package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.api.StatusResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.transport.http.EtcdPage;

/** Provides each member's metrics, read over HTTP, and the last status that any call received. */
final class StatisticsClient implements EtcdStatistics {
  /**
   * The maximum number of lines to read: more than any etcd emits, even with all optional
   * histograms.
   */
  private static final int MAX_LINES = 100_000;

  /** Long-lived clients by endpoint. Closing the channel pool closes them. */
  private final Map<String, MemberClient> lasting = new HashMap<>();

  private final ChannelPool channels;
  private final Function<StatusResponse, EtcdCluster.MemberStatus> converter;
  private final Supplier<MetricsListeners> listeners;

  /** For each client URL, the listener that last served the member's metrics. */
  private final Map<String, Endpoint> lastListeners = new ConcurrentHashMap<>();

  StatisticsClient(
      ChannelPool channels,
      Function<StatusResponse, EtcdCluster.MemberStatus> converter,
      Supplier<MetricsListeners> listeners) {
    this.listeners = listeners;
    this.channels = channels;
    this.converter = converter;
  }

  @Override
  public Optional<EtcdCluster.MemberStatus> lastStatus(String endpoint) {
    return channels.statuses().of(endpoint).map(converter);
  }

  @Override
  public List<String> metrics(String endpoint, List<String> prefixes, Duration silence)
      throws E2dException {
    Endpoint member = channels.endpoint(endpoint);
    List<Endpoint> candidates = new ArrayList<>(listeners.get().of(member));
    Endpoint last = lastListeners.get(endpoint);
    if (candidates.remove(last)) {
      candidates.add(0, last);
    }
    List<String> failures = new ArrayList<>();
    for (Endpoint listener : candidates) {
      Optional<String> identity = identity(endpoint).filter(any -> !listener.equals(member));
      try (EtcdPage page = new EtcdPage(url(listener), silence)) {
        secure(page, listener, channels.pemAt(endpoint));
        List<String> lines = select(page.body(), prefixes, identity);
        lastListeners.put(endpoint, listener);
        return lines;
      } catch (IOException | GeneralSecurityException e) {
        failures.add(url(listener) + " (" + e.getMessage() + ")");
      }
    }
    throw new E2dException(
        ErrorCode.UNREACHABLE,
        "etcd.metrics",
        endpoint,
        "cannot read etcd's metrics at " + String.join(" or ", failures));
  }

  /** Returns the start of the metrics line with this member's ID; empty if the ID is unknown. */
  private Optional<String> identity(String endpoint) {
    return lastStatus(endpoint)
        .map(status -> "etcd_server_id{server_id=\"%x\"}".formatted(status.memberId()));
  }

  private static String url(Endpoint listener) {
    return (listener.tls() ? "https://" : "http://") + listener.target() + "/metrics";
  }

  private static void secure(EtcdPage page, Endpoint listener, PemFiles pem)
      throws E2dException, IOException, GeneralSecurityException {
    if (listener.tls()) {
      page.useTls(pem.context().getSocketFactory());
      if (!listener.target().host().equals(listener.name().host())) {
        // Skip the host name check: the request goes to a listen address of etcd, but the
        // certificate is issued for the advertised host.
        page.acceptAnyHostName();
      }
    }
  }

  @Override
  public Reaction reaction(String endpoint, Duration deadline) {
    try (MemberClient client = channels.open(endpoint, Deadline.after(deadline))) {
      return client.reaction(deadline);
    } catch (E2dException e) {
      return Reaction.UNKNOWN;
    }
  }

  @Override
  public synchronized Reaction lastingReaction(String endpoint, Duration deadline) {
    try {
      MemberClient kept = lasting.get(endpoint);
      if (kept == null || !kept.isConnected()) {
        Optional.ofNullable(kept).ifPresent(MemberClient::close);
        lasting.put(
            endpoint,
            channels.open(endpoint, Deadline.after(deadline), NettyTransport.Use.LASTING_CALLS));
      }
      return lasting.get(endpoint).reaction(deadline);
    } catch (E2dException e) {
      return Reaction.UNKNOWN;
    }
  }

  private static List<String> select(
      BufferedReader answer, List<String> prefixes, Optional<String> identity) throws IOException {
    String line = answer.readLine();
    List<String> wanted = new ArrayList<>();
    boolean identified = identity.isEmpty();
    for (int count = 0; line != null && count < MAX_LINES; count++) {
      identified = identified || line.startsWith(identity.orElseThrow());
      for (String prefix : prefixes) {
        if (line.startsWith(prefix)) {
          wanted.add(line);
          break;
        }
      }
      line = answer.readLine();
    }
    if (!identified) {
      throw new IOException("they belong to another server");
    }
    return wanted;
  }
}
