package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.ListenUrl;
import sh.crit.e2d.etcd.internal.binary.RunningFlags;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.etcd.internal.tls.ClientTls;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.etcd.internal.tls.PrivatePortKeys;
import sh.crit.e2d.etcd.internal.tls.RejectedClients;
import sh.crit.e2d.etcd.proxy.internal.PrivatePort;
import sh.crit.e2d.etcd.proxy.internal.ReadOnlyProxy;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/**
 * Runs a proxy on the client port while the node's etcd is read-only for clients. etcd itself then
 * listens on a private port that only this node can use. Thread-safe.
 */
final class ReadOnlyPort {

  private static final Logger LOGGER = LoggerFactory.getLogger(ReadOnlyPort.class);

  private final EtcdSettings settings;
  private final PrivatePortKeys keys;
  private final RejectedClients rejected;
  private Optional<String> privateUrl = Optional.empty();
  private volatile Optional<ReadOnlyProxy> proxy = Optional.empty();
  private volatile BooleanSupplier admitted = () -> false;
  private String problem = "";

  ReadOnlyPort(EtcdSettings settings, RejectedClients rejected) {
    this.rejected = rejected;
    this.settings = settings;
    this.keys = new PrivatePortKeys(settings.files().readOnly());
  }

  /** Returns etcd's command line, rewritten for a private port if the start is read-only. */
  List<String> arguments(List<String> usual, EtcdLaunch launch) throws IOException {
    return launch.readOnly() ? PrivatePort.arguments(usual, keys) : usual;
  }

  /** Starts the proxy if this command line runs etcd on a private port. */
  synchronized void follow(List<String> arguments) {
    privateUrl = PrivatePort.url(arguments, keys);
    privateUrl.ifPresent(url -> OwnEtcds.redirect(advertised(), url, keys.own()));
    isNeeded();
  }

  /** Sets the condition for serving clients; see {@link EtcdSupervisor#admitClients}. */
  void admit(BooleanSupplier condition) {
    admitted = condition;
    proxy.ifPresent(ReadOnlyProxy::disconnectRefused);
  }

  /** Whether etcd is read-only. Also restarts the proxy if it has failed. */
  synchronized boolean isNeeded() {
    if (privateUrl.isPresent() && proxy.filter(ReadOnlyProxy::isServing).isEmpty()) {
      proxy.ifPresent(ReadOnlyProxy::close);
      listen(URI.create(privateUrl.get()).getPort());
    }
    return privateUrl.isPresent();
  }

  private void listen(int privatePort) {
    ListenUrl url = settings.listenClient();
    TlsFiles files = settings.server();
    List<String> flags = RunningFlags.of(settings.files()).orElse(settings.flags());
    PemFiles pem = new PemFiles(files.caCert(), files.cert(), files.key());
    try {
      proxy =
          Optional.of(
              new ReadOnlyProxy(
                  new InetSocketAddress(url.host(), url.port()),
                  url.https() ? Optional.of(new ClientTls(pem, flags)) : Optional.empty(),
                  keys,
                  privatePort,
                  rejected,
                  () -> admitted.getAsBoolean()));
      problem = "";
    } catch (IOException e) {
      if (!FileErrors.reason(e).equals(problem)) {
        problem = FileErrors.reason(e);
        LOGGER.error("listen.client: no reads are served at {}: {}", url, problem);
      }
    }
  }

  /** Stops the proxy, which frees the client port. */
  synchronized void close() {
    proxy.ifPresent(ReadOnlyProxy::close);
    proxy = Optional.empty();
    privateUrl.ifPresent(url -> OwnEtcds.remove(advertised()));
    privateUrl = Optional.empty();
  }

  private String advertised() {
    return settings.advertiseClient().text();
  }
}
