package sh.crit.e2d.discovery.file.internal;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Discovers peers from a file, and watches the file for changes. Each line has a host or {@code
 * host:port}, and {@code #} begins a comment.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=file")
public final class FileDiscovery implements DiscoveryProvider {
  private static final Logger LOG = LoggerFactory.getLogger(FileDiscovery.class);
  private static final Duration REST = Duration.ofSeconds(1);
  private static final Duration LONG_REST = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Pattern HOST =
      Pattern.compile("[A-Za-z0-9._-]+|[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%\\w+)?");

  private final Duration rest;
  private final Duration longRest;
  private final Duration interval;
  private volatile List<HostPort> last = List.of();

  /** Creates the provider with the default durations; tests use shorter ones. */
  @Activate
  public FileDiscovery() {
    this(REST, LONG_REST, INTERVAL);
  }

  /**
   * Creates the provider with the given durations.
   *
   * @param rest how long the file must be unchanged before it is read; see {@link PeerFile}
   * @param longRest the same duration for a file whose last line has no line break
   * @param interval the time between two checks for changes
   */
  FileDiscovery(Duration rest, Duration longRest, Duration interval) {
    this.rest = rest;
    this.longRest = longRest;
    this.interval = interval;
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    Path file = path(query);
    String text = new PeerFile(file, rest, longRest).text(query.deadline());
    List<String> lines = text.lines().toList();
    List<HostPort> peers = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("#.*", "").strip();
      if (!line.isEmpty()) {
        peers.add(address(file, i + 1, line, query.defaultPort()));
      }
    }
    logRemoved(file, peers);
    return Answer.of(peers);
  }

  @Override
  public Watching watch(Query query, Runnable changed) {
    try {
      return PeerFilePoller.start(path(query), interval, changed);
    } catch (E2dException e) {
      LOG.debug("no file to watch: {}", e.getMessage());
      return () -> {};
    }
  }

  /** Logs the peers that have been removed from the file since it was last read. */
  private void logRemoved(Path file, List<HostPort> peers) {
    List<HostPort> gone = last.stream().filter(peer -> !peers.contains(peer)).toList();
    if (!gone.isEmpty()) {
      LOG.warn("{} no longer contains {}", file, gone);
    }
    last = List.copyOf(peers);
  }

  /**
   * Parses a line. An invalid line is an error rather than skipped, because it may stand for an
   * important peer.
   */
  private static HostPort address(Path file, int line, String text, int port) throws E2dException {
    try {
      HostPort address = HostPort.parse(text, port);
      if (HOST.matcher(address.host()).matches()) {
        return address;
      }
      throw new IllegalArgumentException("it is not a valid host name");
    } catch (IllegalArgumentException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "discovery.file",
          file.toString(),
          file + ": line " + line + ": '" + text + "' is not host:port: " + e.getMessage(),
          e);
    }
  }

  private static Path path(Query query) throws E2dException {
    String text = query.matches().getOrDefault("path", "").strip();
    try {
      if (!text.isEmpty() && Path.of(text).isAbsolute()) {
        return Path.of(text);
      }
      throw wrong(text);
    } catch (InvalidPathException e) {
      throw wrong(text);
    }
  }

  private static E2dException wrong(String text) {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION,
        "discovery.file",
        "discovery.matches.path",
        "discovery.matches.path: '"
            + text
            + "' is not an absolute path; specify the full path of the peer file");
  }
}
