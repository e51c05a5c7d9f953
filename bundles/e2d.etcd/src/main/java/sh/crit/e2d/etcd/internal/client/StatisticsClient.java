package sh.crit.e2d.etcd.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.api.StatusResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdStatistics;

/** Figures of members: the statuses that other calls got, and metrics over HTTP. */
final class StatisticsClient implements EtcdStatistics {
  /** More lines than any etcd has, with all its optional histograms. */
  private static final int MOST_LINES = 100_000;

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

  /** By HTTP/1.0, whose answers come in one piece and end with their connection. */
  @Override
  public List<String> metrics(String endpoint, List<String> prefixes, Duration silence)
      throws E2dException {
    try (Socket socket = channels.connectForHttp1(endpoint, silence)) {
      socket.getOutputStream().write("GET /metrics HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      return select(
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)), prefixes);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "etcd.metrics",
          endpoint,
          endpoint + " gives no metrics: " + e.getMessage(),
          e);
    }
  }

  private static List<String> select(BufferedReader answer, List<String> prefixes)
      throws IOException {
    String line = answer.readLine();
    if (line == null || !line.matches("HTTP/1\\.[01] 200.*")) {
      throw new IOException("its answer is not 200");
    }
    List<String> wanted = new ArrayList<>();
    for (int count = 0; line != null && count < MOST_LINES; count++) {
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
