package sh.crit.e2d.config.internal.values;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Reads the configuration keys of a companion, and refuses those that would make it interfere with
 * the external etcd.
 *
 * <p>The files that the keys refer to need not exist. They are missing after a machine was lost,
 * and the commands that restore the data read the same configuration.
 */
final class CompanionValues {

  private static final int CLIENT_PORT = 2379;
  private static final Pattern URL = Pattern.compile("(?i)(?:(https?)://)?([^/@]+)/?");

  /** The keys that would make the node write to etcd, or that need an etcd of its own. */
  private static final List<Key<?>> REFUSED =
      List.of(
          Keys.ROOT_PASSWORD_FILE, Keys.FOLLOW, Keys.RESTORE_FROM, Keys.BUNDLE_URL, Keys.CLIENTS);

  private static final Pattern USELESS =
      Pattern.compile("zone|(cluster|discovery)\\..*|listen\\.(client|peer|gossip)");

  private CompanionValues() {}

  /**
   * Whether any companion key is set. An invalid value counts too, so that a mistake never turns a
   * companion into a node that runs its own etcd.
   */
  static boolean isCompanion(ValueParser values) {
    return Keys.all().stream()
        .anyMatch(key -> key.fullName().startsWith("companion.") && values.given(key));
  }

  /** Reads {@code companion.of}: a path as it was written, or a name in lower case. */
  static String of(ValueParser values, Key<?> key) {
    return values.parsed(
        key, "", text -> text.startsWith("/") ? text : text.toLowerCase(Locale.ROOT));
  }

  /** Returns each endpoint as a URL with scheme and port. */
  static List<String> endpoints(ValueParser values, Key<?> key) {
    String usual = values.given(Keys.COMPANION_CA_CERT) ? "https" : "http";
    List<String> urls = new ArrayList<>();
    for (GivenValue.Scalar item :
        values.draft().items(key).map(GivenValue.Items::items).orElse(List.of())) {
      Matcher url = URL.matcher(item.text());
      if (item.text().contains("@")) {
        values.refuse(key, item.origin(), "contains a login; set etcd.user and etcd.password");
      } else if (!url.matches()) {
        values.refuse(key, item, "is not a client URL; write https://HOST:2379");
      } else {
        try {
          Address address = Address.parse(url.group(2), CLIENT_PORT);
          String scheme = url.group(1) == null ? usual : url.group(1).toLowerCase(Locale.ROOT);
          urls.add(scheme + "://" + new HostPort(address.host(), address.port()));
        } catch (IllegalArgumentException e) {
          values.refuse(key, item, e.getMessage());
        }
      }
    }
    return urls.stream().distinct().toList();
  }

  static Optional<Path> etcdDirectory(ValueParser values, Key<?> key) {
    return values.isOff(key) ? Optional.empty() : PathValues.path(values, key);
  }

  static List<Path> extraPaths(ValueParser values, Key<?> key) {
    List<Path> paths = new ArrayList<>();
    for (GivenValue.Scalar item :
        values.draft().items(key).map(GivenValue.Items::items).orElse(List.of())) {
      try {
        Path path = PathValues.absolute(item.text(), Optional.empty());
        if (path.getNameCount() == 0) {
          values.refuse(key, item, "is the root directory; list the files or directories to save");
        } else if (Files.notExists(path)) {
          values
              .problems()
              .warn(
                  item.origin(),
                  MessageText.quoted(item.text())
                      + " does not exist, or is hidden from the service; restore tests fail until it can be read");
        }
        paths.add(path);
      } catch (IllegalArgumentException e) {
        values.refuse(key, item, e.getMessage());
      }
    }
    return paths.stream().distinct().toList();
  }

  static void check(ValueParser values) {
    if (values.get(Keys.COMPANION_ENDPOINTS).isEmpty()
        && values.isValid(Keys.COMPANION_ENDPOINTS)
        && values.isValid(Keys.COMPANION_OF)) {
      values.refuse(
          Keys.COMPANION_ENDPOINTS, "is needed by a companion; set it, or set companion.of");
    }
    if (values.get(Keys.SNAPSHOT_FILE).isEmpty() && values.isValid(Keys.SNAPSHOT_FILE)) {
      values.refuse(
          Keys.SNAPSHOT_FILE, "is needed by a companion; set it to the URL of the backup");
    }
    for (Key<?> key : Keys.all()) {
      if (values.given(key) && REFUSED.contains(key)) {
        values.refuse(key, "is only for a node that runs its own etcd; remove it");
      } else if (values.given(key) && USELESS.matcher(key.fullName()).matches()) {
        values.warn(key, "has no effect on a companion; remove it");
      }
    }
    if (values.given(Keys.ETCD_DEFRAGMENT) && !values.given(Keys.MAINTENANCE_WINDOW)) {
      values.warn(
          Keys.ETCD_DEFRAGMENT,
          "has no effect on a companion without etcd.maintenanceWindow; remove it");
    }
    requireOwnDirectory(values);
    checkSavedFiles(values);
  }

  private static void checkSavedFiles(ValueParser values) {
    boolean saves = values.get(Keys.COMPANION_SAVE_FILES);
    if (saves
        && !values.get(Keys.SNAPSHOT_ENCRYPTION)
        && values.isValid(Keys.SNAPSHOT_ENCRYPTION)) {
      values.refuse(
          Keys.COMPANION_SAVE_FILES,
          "requires encryption, because the files hold the cluster's private keys; set snapshot.keyFile to a file from e2d keys generate");
    } else if (!saves && !values.get(Keys.COMPANION_EXTRA_PATHS).isEmpty()) {
      values.warn(
          Keys.COMPANION_EXTRA_PATHS,
          "has no effect without companion.saveFiles; set that to true");
    }
  }

  /**
   * Refuses a data directory that belongs to the external etcd. Otherwise commands would treat that
   * etcd as the node's own, and stop it.
   */
  private static void requireOwnDirectory(ValueParser values) {
    Path own = values.get(Keys.DATA_DIR);
    if (values.get(Keys.COMPANION_ETCD_DATA_DIR).filter(own::startsWith).isPresent()
        || Files.exists(new NodeFiles(own).member())) {
      values.refuse(
          Keys.DATA_DIR,
          own
              + " belongs to etcd, and a companion needs a directory of its own; write another"
              + " one, and set companion.etcdDataDir to this one");
    }
  }
}
