package sh.crit.e2d.config.internal.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.yaml.DocumentWriter;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.EffectiveConfiguration;

/**
 * Writes a configuration as one document that depends neither on environment variables nor on the
 * directory of the original file.
 */
public final class Exporter {
  /** The names of the files that are exported with the document, by key. */
  public static final Map<Key<Optional<Path>>, String> FILES =
      Map.ofEntries(
          Map.entry(Keys.CA_CERT, "ca.crt"),
          Map.entry(Keys.CA_KEY, "ca.key"),
          Map.entry(Keys.SERVER_CERT, "server.crt"),
          Map.entry(Keys.SERVER_KEY, "server.key"),
          Map.entry(Keys.PEER_CERT, "peer.crt"),
          Map.entry(Keys.PEER_KEY, "peer.key"),
          Map.entry(Keys.PEER_CA_CERT, "peer-ca.crt"),
          Map.entry(Keys.ROOT_PASSWORD_FILE, "root-password.key"),
          Map.entry(Keys.PLUGINS_SIGNERS, "plugins.pem"),
          Map.entry(Keys.S3_CA_CERT, "s3-ca.crt"),
          Map.entry(Keys.SNAPSHOT_KEY_FILE, "backup.key"));

  private static final ValueOrigin MADE = new ValueOrigin("default", 0, "");

  private Exporter() {}

  /**
   * Exports the keys that were set. Certificates that the node has issued to itself are left out.
   *
   * @param inForce the running configuration, which provides the paths of the files in use. These
   *     differ from the loaded paths while a change waits for a restart.
   */
  public static EffectiveConfiguration.Export export(
      LoadResult.Loaded loaded, Configuration inForce) {
    Draft draft = new Draft();
    loaded.given().forEach(draft::set);
    Map<String, Path> files = new TreeMap<>();
    FILES.forEach((key, name) -> {
      Optional<Path> file =
          inForce
              .get(key)
              .filter(path ->
                  loaded.given().containsKey(key)
                      || !path.startsWith(new NodeFiles(inForce.dataDir()).pki()));
      draft.remove(key);
      if (file.isPresent()) {
        files.put(name, file.get());
        draft.set(key, text(EffectiveConfiguration.FOLDER + "/" + name));
      }
    });
    draft.set(Keys.DATA_DIR, text(inForce.dataDir()));
    inForce.get(Keys.ETCD_BINARY).ifPresent(path -> draft.set(Keys.ETCD_BINARY, text(path)));
    inForce
        .get(Keys.BUNDLE_PASSPHRASE_FILE)
        .ifPresent(path -> draft.set(Keys.BUNDLE_PASSPHRASE_FILE, text(path)));
    for (Key<Optional<String>> key : List.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY)) {
      inForce.get(key).ifPresent(url -> draft.set(key, text(url)));
    }
    if (draft.has(Keys.CLIENTS)) {
      draft.set(Keys.CLIENTS, pairs(inForce.get(Keys.CLIENTS)));
    }
    if (draft.has(Keys.DISCOVERY_MATCHES)) {
      draft.set(Keys.DISCOVERY_MATCHES, pairs(inForce.get(Keys.DISCOVERY_MATCHES)));
    }
    if (inForce.certificates().caKey().isPresent() && !inForce.certificates().issued()) {
      // This node issues no certificates, so disable issuing in the export. Otherwise a cluster
      // that was bootstrapped without TLS would switch to TLS when it starts with new data, but its
      // clients would not.
      draft.set(Keys.CERT_LIFE, text("0"));
    }
    return new EffectiveConfiguration.Export(new DocumentWriter().write(draft), files);
  }

  private static GivenValue pairs(Map<String, String> named) {
    return new GivenValue.Pairs(
        named.entrySet().stream()
            .map(each -> new GivenValue.Pair(each.getKey(), text(each.getValue())))
            .toList(),
        MADE);
  }

  /** Creates a value that e2d supplies itself, so its origin is "default". */
  public static GivenValue.Scalar text(Object value) {
    return new GivenValue.Scalar(value.toString(), MADE);
  }
}
