package sh.crit.e2d.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.Exporter;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.Address;
import sh.crit.e2d.config.internal.values.S3Scope;
import sh.crit.e2d.config.internal.values.Syntax;
import sh.crit.e2d.config.internal.yaml.DocumentWriter;

/**
 * Adapts the configuration from a recovery bundle to another machine. It does not read the bundle
 * itself. Not thread-safe.
 */
public final class Relocation {
  private static final List<Key<?>> PAIRS =
      List.of(Keys.SERVER_CERT, Keys.SERVER_KEY, Keys.PEER_CERT, Keys.PEER_KEY);
  private static final List<Key<?>> LISTENERS =
      List.of(
          Keys.LISTEN_CLIENT,
          Keys.LISTEN_PEER,
          Keys.LISTEN_GOSSIP,
          Keys.LISTEN_WEB,
          Keys.LISTEN_PAGE);

  private final Draft old;

  /**
   * The new location of a node.
   *
   * @param host the node's address; empty to have it detected
   * @param peers the addresses of all nodes, separated by commas; empty to keep the previous
   *     discovery method
   * @param pki the directory of certificates and private keys
   * @param store the URL of the backup store
   */
  public record Place(
      Optional<String> host, Optional<String> peers, Path dataDir, Path pki, String store) {}

  /**
   * A configuration for the new location.
   *
   * @param files the names of the files that it expects in the certificate directory
   * @param notes what the operator has to know about the changes, one line each
   */
  public record Moved(String document, Set<String> files, List<String> notes) {}

  private Relocation(Draft old) {
    this.old = old;
  }

  /**
   * Parses the configuration that was exported to a recovery bundle.
   *
   * @throws E2dException BAD_CONFIGURATION with the first problem in the document
   */
  public static Relocation of(String document) throws E2dException {
    Problems problems = new Problems();
    Draft draft = new Draft();
    ConfigurationLoader.readSource(
        new ConfigurationSource.StandardInput(document), draft, problems);
    requireNone(problems.errors());
    return new Relocation(draft);
  }

  /**
   * Validates a relocated configuration. The files that it refers to must already exist. Checks
   * that need plugins or credentials run only when the node starts.
   *
   * @throws E2dException BAD_CONFIGURATION with the first problem in the document
   */
  public static Configuration check(String document) throws E2dException {
    LoadResult result =
        new ConfigurationLoader(Set.of(), scheme -> true)
            .load(new ConfigurationSource.StandardInput(document), Map.of());
    requireNone(result.problems());
    return result.configuration();
  }

  private static void requireNone(List<ConfigurationProblem> problems) throws E2dException {
    if (!problems.isEmpty()) {
      String key = problems.get(0).origin().key();
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "config.relocate",
          key,
          key + ": " + problems.get(0).message());
    }
  }

  /** The previous data directory. */
  public Path dataDir() {
    return Path.of(text(Keys.DATA_DIR));
  }

  /** The previous {@code snapshot.file}. */
  public String store() {
    return text(Keys.SNAPSHOT_FILE);
  }

  /**
   * Returns the configuration for the new location. Cluster-wide settings are kept, and settings
   * specific to the previous machine are replaced.
   *
   * @throws E2dException BAD_USAGE if {@code place} lacks a host or peers that are needed
   */
  public Moved to(Place place) throws E2dException {
    Draft draft = new Draft();
    old.values().forEach(draft::set);
    List<String> notes = new ArrayList<>();
    draft.remove(Keys.NAME);
    draft.remove(Keys.HOST);
    place.host().ifPresent(host -> draft.set(Keys.HOST, Exporter.text(host)));
    draft.set(Keys.DATA_DIR, Exporter.text(place.dataDir()));
    S3Scope.narrow(draft, place.store());
    draft.set(Keys.SNAPSHOT_FILE, Exporter.text(place.store()));
    for (Key<?> key : LISTENERS) {
      listener(draft, key, place.host());
    }
    discovery(draft, place.peers(), notes);
    certificates(draft, notes);
    secondStore(draft, notes);
    otherStores(draft, notes);
    etcd(draft, notes);
    Set<String> files = new TreeSet<>();
    Exporter.FILES.forEach((key, name) -> {
      if (draft.has(key)) {
        files.add(name);
        draft.set(key, Exporter.text(place.pki().resolve(name)));
      }
    });
    String comments = unusedS3(draft, place.store(), notes);
    return new Moved(new DocumentWriter().write(draft) + comments, files, notes);
  }

  /**
   * If the new backup store does not use the S3 settings, removes them and returns them as YAML
   * comments, in case the operator returns to the previous store.
   */
  private String unusedS3(Draft draft, String store, List<String> notes) {
    List<Key<?>> given =
        Keys.all().stream()
            .filter(key -> key.fullName().startsWith("snapshot.s3.") && old.has(key))
            .toList();
    if (given.isEmpty()
        || store.matches("(?i)(s3://|https://[^/]*\\.digitaloceanspaces\\.com/).*")) {
      return "";
    }
    StringBuilder comments = new StringBuilder("# The old node had these settings for S3:\n");
    for (Key<?> key : given) {
      draft.remove(key);
      comments.append("#   %s: %s\n".formatted(key.fullName(), text(key).replaceAll("\\R", " ")));
    }
    notes.add(
        "the settings of snapshot.s3 are comments at the end of the configuration;"
            + " restore them if you return to the old store");
    return comments.toString();
  }

  /**
   * Adapts a listen address to the new machine without exposing it more widely. A specific address
   * is never replaced by a wildcard, and a loopback address stays unless it was the node's own
   * address.
   */
  private void listener(Draft draft, Key<?> key, Optional<String> host) throws E2dException {
    String bound = boundHost(key);
    boolean loopback = Address.isLoopback(bound);
    boolean own = bound.equals(text(Keys.HOST)) || bound.equals(boundHost(Keys.LISTEN_GOSSIP));
    if (Address.isUnspecified(bound) || (loopback && (host.isEmpty() || !own))) {
      return;
    }
    if (host.isEmpty()) {
      throw usage(
          "the old node had "
              + key.fullName()
              + ": "
              + text(key)
              + "; give the address of this machine with --host");
    }
    int port = Address.parse(text(key), 0).port();
    String bare = host.get().replaceAll("[\\[\\]]", "");
    draft.set(
        key,
        Exporter.text(
            (bare.contains(":") ? "[" + bare + "]" : bare) + (port == 0 ? "" : ":" + port)));
  }

  private String boundHost(Key<?> key) {
    String text = text(key);
    try {
      return text.matches("(?i)[0-9]*|off|no|false|never|none")
          ? Address.ANY
          : Address.parse(text, 0).host();
    } catch (IllegalArgumentException e) {
      // The invalid address is reported later, when the relocated configuration is checked.
      return Address.ANY;
    }
  }

  private void discovery(Draft draft, Optional<String> peers, List<String> notes)
      throws E2dException {
    draft.remove(Keys.INITIAL_PEERS);
    String type = text(Keys.DISCOVERY_TYPE);
    if (peers.isPresent()) {
      GivenValue.Scalar all = Exporter.text(peers.get());
      draft.set(Keys.INITIAL_PEERS, GivenValue.Items.of(List.of(all), all.origin()));
      draft.remove(Keys.DISCOVERY_TYPE);
      draft.remove(Keys.DISCOVERY_MATCHES);
    } else if (!type.equalsIgnoreCase(Keys.DISCOVERY_TYPE.fallback())) {
      notes.add("peers are found by " + type + " as before; check discovery.matches");
    } else if (!text(Keys.CLUSTER_SIZE).equals("1")) {
      throw usage(
          "the cluster has "
              + text(Keys.CLUSTER_SIZE)
              + " members; give the addresses of their new machines with --peers");
    }
  }

  private void certificates(Draft draft, List<String> notes) {
    if (old.has(Keys.CLIENTS)) {
      draft.remove(Keys.CLIENTS);
      notes.add(
          "tls.clients is left out, because it refers to files on the old machine; set it again for the clients on this one");
    }
    if (PAIRS.stream().noneMatch(old::has)) {
      return;
    }
    if (!old.has(Keys.CA_KEY)) {
      notes.add(
          "the certificates for server and peer are those of an old node; replace them unless they are valid for this machine");
      return;
    }
    PAIRS.forEach(draft::remove);
    draft.remove(Keys.PEER_CA_CERT);
    if (text(Keys.CERT_LIFE).equals("0")) {
      draft.remove(Keys.CERT_LIFE);
    }
    notes.add(
        "the node issues its certificates itself, because the old ones are for other machines; add any other names to tls.serverNames");
  }

  /**
   * Turns the second store off, because a trial restore must not write to the real cluster's. If
   * the key were merely removed, a machine that remembers that store would keep using it.
   */
  private void secondStore(Draft draft, List<String> notes) {
    String url = text(Keys.SNAPSHOT_SECONDARY);
    if (!url.isEmpty() && !Syntax.isOff(url)) {
      draft.set(Keys.SNAPSHOT_SECONDARY, Exporter.text("off"));
      notes.add(
          "snapshot.secondary is off until you set it again; backups also went to "
              + url
              + ", which may have newer ones");
    }
  }

  /**
   * Removes the keys that refer to other stores: {@code bundle.*}, {@code follow} and {@code
   * snapshot.restoreFrom}. A restored cluster is independent, and a trial restore must not delete
   * the recovery bundles of the real cluster.
   */
  private void otherStores(Draft draft, List<String> notes) {
    for (Key<?> key : Keys.all()) {
      String section = key.fullName().split("\\.", 2)[0];
      if (section.equals("bundle") || section.equals("follow") || key.equals(Keys.RESTORE_FROM)) {
        draft.remove(key);
      }
    }
    if (old.has(Keys.BUNDLE_URL)) {
      notes.add(
          "no recovery bundles are written until bundle.url and bundle.passphraseFile are set again; they went to "
              + text(Keys.BUNDLE_URL));
    }
  }

  private void etcd(Draft draft, List<String> notes) {
    if (old.has(Keys.ETCD_BINARY) && !Files.isExecutable(Path.of(text(Keys.ETCD_BINARY)))) {
      draft.remove(Keys.ETCD_BINARY);
      notes.add("there is no " + text(Keys.ETCD_BINARY) + " here, so etcd.binary is left out");
    }
    old.pairs(Keys.ETCD_FLAGS).stream()
        .flatMap(flags -> flags.pairs().stream())
        .filter(flag -> flag.value().text().contains("/"))
        .forEach(flag ->
            notes.add(
                "check "
                    + flag.name()
                    + " in etcd.flags: it may refer to a file or address of the old machine"));
  }

  private String text(Key<?> key) {
    return old.scalar(key).map(GivenValue.Scalar::text).orElse(key.fallback());
  }

  private static E2dException usage(String message) {
    return new E2dException(ErrorCode.BAD_USAGE, "config.relocate", "arguments", message);
  }
}
