package sh.crit.e2d.web.internal;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.DeliveryView;
import sh.crit.e2d.internal.node.Monitoring;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PageView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.web.internal.alert.AlertCommand;
import sh.crit.e2d.web.internal.alert.Receiver;
import sh.crit.e2d.web.internal.alert.Webhook;
import sh.crit.e2d.web.internal.monitor.Monitor;
import sh.crit.e2d.web.internal.monitor.Sources;

/**
 * Runs the cluster monitor and the HTTP servers for one configuration. Thread-safe.
 *
 * <p>If the status page's default port 7979 is in use, the page is served on a free port, which
 * {@code e2d page} prints.
 */
final class WebService implements Monitoring, AutoCloseable {
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final Duration CACHED = Duration.ofSeconds(1);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

  private final Sources sources;
  private final InstantSource clock = InstantSource.system();
  private final String advertisedHost;
  private final Monitor monitor;
  private final MonitoringResponses answers;
  private final PageTokens tokens;
  private final List<WebServer> plain = new ArrayList<>();
  private final List<WebServer> secure = new ArrayList<>();

  /**
   * Starts the monitor and the servers. A server that cannot listen retries, and causes a warning
   * until it succeeds.
   */
  WebService(
      WebConfig config,
      NodeFiles files,
      String version,
      Sources sources,
      Supplier<Optional<ClusterKeys>> keys) {
    this.sources = sources;
    advertisedHost = config.advertisedHost();
    tokens = new PageTokens(keys, config.caKey().isEmpty() ? config.key() : config.caKey(), clock);
    monitor =
        new Monitor(
            sources,
            new Monitor.Setup(
                version,
                files,
                receivers(config),
                Duration.ofMillis(config.alertAfterMillis()),
                config.alertMassDeletions()),
            clock,
            System::nanoTime);
    PageAccess access =
        new PageAccess(
            tokens,
            new KeyReaders(sources, System::nanoTime),
            clientRules(config),
            config.keyNames());
    answers = new MonitoringResponses(sources, version, CACHED);
    addServers(config, new Routes(answers, monitor, access, new UsageAnswers(sources)));
    monitor.start();
    servers().forEach(WebServer::start);
  }

  private void addServers(WebConfig config, Routes routes) {
    if (!config.host().isEmpty()) {
      WebServer.Opener opener = WebServer.plain(new HostPort(config.host(), config.port()));
      plain.add(
          new WebServer("listen.web", opener, exchange -> routes.serve(exchange, true), RETRY));
    }
    if (!config.loopbackAddress().isEmpty()) {
      WebServer.Opener opener =
          WebServer.plainOrFreePort(HostPort.parse(config.loopbackAddress(), 1));
      plain.add(
          new WebServer(
              "the status page", opener, exchange -> routes.serve(exchange, false), RETRY));
    }
    if (!config.secureAddress().isEmpty()) {
      WebServer.Opener opener =
          WebServer.secure(
              HostPort.parse(config.secureAddress(), 1),
              config.caCert(),
              clientRules(config),
              config.cert(),
              config.key());
      secure.add(
          new WebServer("listen.page", opener, exchange -> routes.serve(exchange, false), RETRY));
    }
  }

  private static PortRules clientRules(WebConfig config) {
    return PortRules.ofClients(List.of(config.portRules()));
  }

  private List<Receiver> receivers(WebConfig config) {
    List<Receiver> receivers = new ArrayList<>();
    if (!config.alertWebhook().isEmpty()) {
      receivers.add(new Webhook(URI.create(config.alertWebhook()), config.alertFormat(), clock));
    }
    if (!config.alertCommand().isEmpty()) {
      receivers.add(new AlertCommand(config.alertCommand(), COMMAND_TIMEOUT));
    }
    return receivers;
  }

  private Stream<WebServer> servers() {
    return Stream.concat(plain.stream(), secure.stream());
  }

  List<Notice> notices() {
    return Notice.concat(
        WarningCode.MONITORING.all(servers().flatMap(server -> server.problem().stream()).toList()),
        WarningCode.MONITORING.all(monitor.warnings()));
  }

  @Override
  public PageView page() throws E2dException {
    Optional<HostPort> local =
        plain.stream()
            .flatMap(server -> server.address().stream())
            .filter(
                at -> at.getAddress().isLoopbackAddress() || at.getAddress().isAnyLocalAddress())
            .map(at -> reached(at, "127.0.0.1"))
            .findFirst();
    Optional<HostPort> remote =
        secure.stream()
            .flatMap(server -> server.address().stream())
            .map(at -> reached(at, advertisedHost))
            .findFirst();
    if (local.isEmpty() && remote.isEmpty()) {
      String why =
          servers()
              .flatMap(server -> server.problem().stream())
              .findFirst()
              .orElse("listen.web is off");
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED, "page", "", "the status page is not served: " + why);
    }
    Instant end = clock.instant().plus(PageTokens.LIFE).truncatedTo(ChronoUnit.MINUTES);
    Optional<String> token = remote.flatMap(at -> tokens.issue(end));
    return new PageView(
        local.map(at -> "http://" + at + "/").orElse(""),
        local.map(at -> Forwarding.command(at, advertisedHost)).orElse(""),
        local.map(at -> "http://localhost:" + at.port() + "/").orElse(""),
        remote
            .map(at -> "https://" + at + "/" + token.map(each -> "?token=" + each).orElse(""))
            .orElse(""),
        token.map(each -> end.toString()).orElse(""));
  }

  private static HostPort reached(InetSocketAddress bound, String instead) {
    InetAddress address = bound.getAddress();
    String host =
        address instanceof Inet6Address && address.isLoopbackAddress()
            ? "::1"
            : address.getHostAddress();
    return new HostPort(address.isAnyLocalAddress() ? instead : host, bound.getPort());
  }

  @Override
  public String metrics() {
    return answers.of("/metrics").body();
  }

  @Override
  public List<DeliveryView> testAlert() throws E2dException {
    if (!monitor.alerter().hasReceivers()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "alert",
          "",
          "alerts have no receiver: set alerts.webhook or alerts.command");
    }
    Optional<NodeStatusView> status = sources.nodeService().map(NodeService::nodeStatus);
    return monitor
        .alerter()
        .test(
            status.map(NodeStatusView::clusterId).orElse(""),
            status.map(NodeStatusView::node).orElse(""),
            clock.instant());
  }

  @Override
  public void close() {
    servers().forEach(WebServer::close);
    monitor.close();
  }
}
