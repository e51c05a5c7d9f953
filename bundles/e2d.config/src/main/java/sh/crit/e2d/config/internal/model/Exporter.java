package sh.crit.e2d.config.internal.model;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.schema.Key;
import sh.crit.e2d.config.internal.yaml.DocumentWriter;
import sh.crit.e2d.spi.recovery.EffectiveConfiguration;

/** Writes a configuration as one document that needs neither its environment nor its directory. */
public final class Exporter {
  /** The names of the files that go with the document. */
  public static final Map<Key, String> FILES =
      Map.of(
          Key.CA_CERT,
          "ca.crt",
          Key.CA_KEY,
          "ca.key",
          Key.SERVER_CERT,
          "server.crt",
          Key.SERVER_KEY,
          "server.key",
          Key.PEER_CERT,
          "peer.crt",
          Key.PEER_KEY,
          "peer.key",
          Key.PLUGINS_SIGNERS,
          "plugins.pem");

  private static final ValueOrigin MADE = new ValueOrigin("default", 0, "");

  private Exporter() {}

  /**
   * Exports what was set. Certificates that the node has issued to itself are left out.
   *
   * @param inForce has the files in use, which differ from the loaded ones until a restart
   */
  public static EffectiveConfiguration.Export export(
      LoadResult.Loaded loaded, Configuration inForce) {
    Draft draft = new Draft();
    loaded.given().forEach(draft::set);
    Map<String, Path> files = new TreeMap<>();
    FILES.forEach(
        (key, name) -> {
          Optional<Path> file =
              file(key, inForce)
                  .filter(
                      path ->
                          loaded.given().containsKey(key)
                              || !path.startsWith(new NodeFiles(inForce.dataDir()).pki()));
          draft.remove(key);
          if (file.isPresent()) {
            files.put(name, file.get());
            draft.set(key, text(EffectiveConfiguration.FOLDER + "/" + name));
          }
        });
    draft.set(Key.DATA_DIR, text(inForce.dataDir()));
    inForce.etcdBinary().ifPresent(path -> draft.set(Key.ETCD_BINARY, text(path)));
    inForce
        .bundle()
        .passphraseFile()
        .ifPresent(path -> draft.set(Key.BUNDLE_PASSPHRASE_FILE, text(path)));
    inForce.snapshot().file().ifPresent(url -> draft.set(Key.SNAPSHOT_FILE, text(url)));
    if (draft.has(Key.DISCOVERY_MATCHES)) {
      draft.set(Key.DISCOVERY_MATCHES, pairs(inForce.discovery().matches()));
    }
    if (inForce.certificates().caKey().isPresent() && !inForce.certificates().issued()) {
      // A cluster that was founded without TLS would get it with new data, unlike its clients.
      draft.set(Key.CERT_LIFE, text("0"));
    }
    return new EffectiveConfiguration.Export(new DocumentWriter().write(draft), files);
  }

  private static Optional<Path> file(Key key, Configuration from) {
    return switch (key) {
      case CA_CERT -> from.certificates().caCert();
      case CA_KEY -> from.certificates().caKey();
      case SERVER_CERT -> from.certificates().serverCert();
      case SERVER_KEY -> from.certificates().serverKey();
      case PEER_CERT -> from.certificates().peerCert();
      case PEER_KEY -> from.certificates().peerKey();
      default -> from.pluginSigners();
    };
  }

  private static GivenValue pairs(Map<String, String> named) {
    return new GivenValue.Pairs(
        named.entrySet().stream()
            .map(each -> new GivenValue.Pair(each.getKey(), text(each.getValue())))
            .toList(),
        MADE);
  }

  /** A value that no source has written. */
  public static GivenValue.Scalar text(Object value) {
    return new GivenValue.Scalar(value.toString(), MADE);
  }
}
