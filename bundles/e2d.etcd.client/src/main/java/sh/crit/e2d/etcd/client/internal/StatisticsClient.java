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
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.client.http.EtcdPage;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdStatistics;

/** Figures of members: the statuses that other calls got, and metrics over HTTP. */
final class StatisticsClient implements EtcdStatistics {
  /** More lines than any etcd has, with all its optional histograms. */
  private static final int MAX_LINES = 100_000;

  /** The pool closes these at its end. */
  private final Map<String, MemberClient> lasting = new HashMap<>();

  private final ChannelPool channels;
  private final Function<StatusResponse, EtcdCluster.MemberStatus> converter;

  StatisticsClient(
      ChannelPool channels, Function<StatusResponse, EtcdCluster.MemberStatus> converter) {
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
    PemFiles pem = channels.pemAt(endpoint);
    Endpoint member = channels.endpoint(endpoint);
    String url = (member.tls() ? "https://" : "http://") + member.target() + "/metrics";
    try (EtcdPage page = new EtcdPage(url, silence)) {
      if (member.tls()) {
        page.useTls(pem.context().getSocketFactory());
        if (!member.target().equals(member.name())) {
          // This is the node's own listener, and its certificate names the advertised host.
          page.acceptAnyHostName();
        }
      }
      return select(page.body(), prefixes);
    } catch (IOException | GeneralSecurityException e) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "etcd.metrics",
          endpoint,
          endpoint + " gives no metrics: " + e.getMessage(),
          e);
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

  private static List<String> select(BufferedReader answer, List<String> prefixes)
      throws IOException {
    String line = answer.readLine();
    List<String> wanted = new ArrayList<>();
    for (int count = 0; line != null && count < MAX_LINES; count++) {
      for (String prefix : prefixes) {
        if (line.startsWith(prefix)) {
          wanted.add(line);
          break;
        }
      }
      line = answer.readLine();
    }
    return wanted;
  }
}
