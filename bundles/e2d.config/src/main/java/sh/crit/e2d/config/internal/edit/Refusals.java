package sh.crit.e2d.config.internal.edit;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;

/**
 * Builds the errors that explain where to make a change that cannot be made in the configuration
 * file.
 */
public final class Refusals {
  private static final Map<Key<?>, String> IN_CHART =
      Map.of(
          Keys.CLUSTER_SIZE, "size",
          Keys.SNAPSHOT_FILE, "backup.url",
          Keys.SNAPSHOT_SECONDARY, "backup.secondary",
          Keys.SNAPSHOT_INTERVAL, "backup.interval",
          Keys.SNAPSHOT_ENCRYPTION, "backup.encryption",
          Keys.RESTORE_FROM, "backup.restoreFrom",
          Keys.FOLLOW, "standby.follow",
          Keys.PLAIN_CLIENTS, "tls.plainClients",
          Keys.SERVER_NAMES, "tls.serverNames");

  private static final List<Key<?>> SAME_IN_CHART =
      List.of(
          Keys.COMPANION_OF,
          Keys.COMPANION_ETCD_DATA_DIR,
          Keys.COMPANION_SAVE_FILES,
          Keys.COMPANION_EXTRA_PATHS);

  private Refusals() {}

  /**
   * Returns the error for a configuration that has no file: it comes from standard input, or from
   * the environment and defaults.
   */
  public static E2dException noFile(ConfigurationSource source, List<SettingChange> changes) {
    return refused(
        source instanceof ConfigurationSource.StandardInput
            ? "the configuration comes from standard input, so no file can keep the change; change "
                + names(changes, SettingChange::name)
                + " in what you pass to the node, and restart it"
            : "there is no configuration file that could keep the change; specify one with -c, or change "
                + names(changes, change -> change.key().variables().get(0))
                + " in the node's environment, and restart it");
  }

  /** Returns the error for a value that only an environment variable sets. */
  public static E2dException inEnvironment(Key<?> key, String variable) {
    return refused(
        key
            + " comes from the variable "
            + variable
            + "; change it in the node's environment (/etc/e2d.conf with the package) and restart the node, or override it with e2d config set "
            + key);
  }

  /** Returns the error for a file that cannot be replaced. */
  public static E2dException unwritable(
      Path file, IOException cause, List<SettingChange> changes, Map<String, String> environment) {
    String advice = "change " + names(changes, SettingChange::name) + " where the file comes from";
    if (environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      advice =
          "change "
              + names(changes, Refusals::inChart)
              + " in the chart's values, and run helm upgrade";
    } else if (cause instanceof AccessDeniedException) {
      advice = "run the command as its owner, for example with sudo";
    }
    String message = file + " cannot be changed (" + FileErrors.reason(cause) + "); " + advice;
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, "config.change", file.toString(), message, cause);
  }

  private static String inChart(SettingChange change) {
    if (SAME_IN_CHART.contains(change.key())) {
      return change.name();
    }
    return IN_CHART.getOrDefault(
        change.key(), ("config." + change.name()).replace("config.snapshot.s3.", "backup.s3."));
  }

  private static String names(List<SettingChange> changes, Function<SettingChange, String> name) {
    return changes.stream().map(name).distinct().collect(Collectors.joining(", "));
  }

  public static E2dException refused(String message) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "config.change", "configuration", message);
  }
}
