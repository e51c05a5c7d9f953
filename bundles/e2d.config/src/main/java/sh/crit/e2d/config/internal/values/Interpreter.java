package sh.crit.e2d.config.internal.values;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;

/**
 * Converts a draft, which holds the values as the user wrote them, to a configuration in which all
 * defaults and addresses are resolved.
 */
public final class Interpreter {
  /** The origin that is shown for an address that was detected rather than configured. */
  public static final String DETECTED = "default:";

  /**
   * Key name prefixes, in the order in which the errors of those keys are reported. The last entry
   * matches all other keys, so a new key needs no entry.
   */
  private static final List<String> ORDER =
      List.of(
          "cluster.size",
          "dataDir",
          "tls.allowPlaintext",
          "tls.ca",
          "tls.certLife",
          "tls.",
          "host",
          "discovery.",
          "listen.web",
          "name",
          "cluster.token",
          "etcd.",
          "cluster.recovery",
          "cluster.health",
          "cluster.",
          "snapshot.file",
          "follow",
          "snapshot.interval",
          "snapshot.compression",
          "snapshot.encryption",
          "snapshot.format",
          "snapshot.",
          "bundle.",
          "plugins.",
          "");

  private final DependentKeys readers;
  private final ValueParser values;

  /**
   * @param environment the process's environment, which may contain credentials for providers
   */
  public Interpreter(
      Draft draft,
      Problems problems,
      HostAddresses hosts,
      Map<String, String> environment,
      ProvidedTypes provided) {
    this.readers = new DependentKeys(hosts);
    this.values = new ValueParser(draft, problems, readers::read, environment, provided);
  }

  /**
   * Returns the configuration, which is valid only if no problems were reported.
   *
   * @param memory given a data directory, returns the settings that the node saved in earlier runs
   */
  public Configuration interpret(Function<Path, NodeMemory> memory) {
    implyEncryption();
    boolean companion = CompanionValues.isCompanion(values);
    if (companion) {
      new CompanionDefaults(values).offer();
    }
    // Read cluster.size first, so that its errors are reported before those of dataDir. dataDir
    // must be read before the other keys, because it locates the settings saved in earlier runs.
    if (values.given(Keys.CLUSTER_SIZE)) {
      values.get(Keys.CLUSTER_SIZE);
    }
    values.recall(memory.apply(values.get(Keys.DATA_DIR)));
    for (String prefix : ORDER) {
      Keys.all().stream().filter(key -> key.fullName().startsWith(prefix)).forEach(values::get);
    }
    Configuration read = configuration();
    new RequiredKeys(values).check();
    new TlsContradictions(values).check(read);
    new BackupContradictions(values).check(read);
    if (companion) {
      CompanionValues.check(values);
      return read;
    }
    NetworkContradictions network = new NetworkContradictions(values, readers.network(values));
    network.checkPeers(read);
    fitHealthChecks();
    network.checkListeners(read);
    return configuration();
  }

  /**
   * Returns the configuration for a command that only reads a backup store. Skips the checks that
   * matter only for running a node.
   */
  public Configuration interpretStore() {
    implyEncryption();
    Configuration read = configuration();
    new BackupContradictions(values).check(read);
    return read;
  }

  /** Turns encryption on if a key file is set, unless {@code snapshot.encryption} is set too. */
  private void implyEncryption() {
    Draft draft = values.draft();
    draft
        .value(Keys.SNAPSHOT_KEY_FILE)
        .map(file -> new GivenValue.Scalar("true", file.origin()))
        .ifPresent(on -> draft.offer(Keys.SNAPSHOT_ENCRYPTION, on));
  }

  private Configuration configuration() {
    return Configuration.of(
        values::get,
        Stream.<Key<?>>of(Keys.CLUSTER_SIZE, Keys.SNAPSHOT_ENCRYPTION)
            .filter(key -> !values.given(key))
            .collect(Collectors.toSet()));
  }

  /** Returns where each value was set. For a detected host, the origin says why it was chosen. */
  public Map<Key<?>, ValueOrigin> origins() {
    Map<Key<?>, ValueOrigin> origins = new HashMap<>();
    readers
        .network(values)
        .detected()
        .ifPresent(own -> origins.put(Keys.HOST, new ValueOrigin(DETECTED, 0, own.reason())));
    origins.putAll(values.draft().origins());
    return origins;
  }

  /**
   * Ensures that the health check timeout is not less than the interval. If only one of them was
   * set, the other's default is adjusted.
   */
  private void fitHealthChecks() {
    Duration interval = values.get(Keys.HEALTH_CHECK_INTERVAL);
    Duration timeout = values.get(Keys.HEALTH_CHECK_TIMEOUT);
    if (timeout.compareTo(interval) >= 0) {
      return;
    }
    if (!values.given(Keys.HEALTH_CHECK_INTERVAL)) {
      values.resolve(Keys.HEALTH_CHECK_INTERVAL, timeout);
    } else if (!values.given(Keys.HEALTH_CHECK_TIMEOUT)) {
      values.resolve(Keys.HEALTH_CHECK_TIMEOUT, interval);
    } else if (values.isValid(Keys.HEALTH_CHECK_INTERVAL)
        && values.isValid(Keys.HEALTH_CHECK_TIMEOUT)) {
      values.refuse(
          Keys.HEALTH_CHECK_TIMEOUT,
          GoDuration.format(timeout)
              + " is less than "
              + values.problems().nameOf(Keys.HEALTH_CHECK_INTERVAL)
              + ", "
              + GoDuration.format(interval)
              + "; write at least that");
    }
  }
}
