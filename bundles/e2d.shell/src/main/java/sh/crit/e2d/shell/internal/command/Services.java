package sh.crit.e2d.shell.internal.command;

import java.util.Optional;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.ClientCertificates;
import sh.crit.e2d.api.service.CompanionView;
import sh.crit.e2d.api.service.Doctor;
import sh.crit.e2d.api.service.KeyFiles;
import sh.crit.e2d.api.service.KeyHistory;
import sh.crit.e2d.api.service.KeyUsage;
import sh.crit.e2d.api.service.MassDeletions;
import sh.crit.e2d.api.service.Monitoring;
import sh.crit.e2d.api.service.Nodes;
import sh.crit.e2d.api.service.Plugins;
import sh.crit.e2d.api.service.RecoveryBundles;
import sh.crit.e2d.api.service.Reports;
import sh.crit.e2d.api.service.Snapshots;

/**
 * The services that commands use. They may appear and disappear at any time, so each call looks
 * them up again. Safe for use by any thread.
 */
public interface Services {
  /** The appliance, while its core is active. */
  Optional<Appliance> appliance();

  /** Backups, while they are configured. */
  Optional<Snapshots> snapshots();

  /** Recovery bundles, while backups are configured. */
  Optional<RecoveryBundles> bundles();

  /** Reports, while e2d.keyspace is active. */
  Optional<Reports> reports();

  /** Plugins, while e2d.plugins is active. */
  Optional<Plugins> plugins();

  /** The history of keys, while e2d.keyspace is active. */
  Optional<KeyHistory> keyHistory();

  /** The mass deletions, while e2d.keyspace is active. */
  Optional<MassDeletions> deletions();

  /** What fills the database, while e2d.keyspace is active. */
  Optional<KeyUsage> usage();

  /** The questions to files, while e2d.keyspace is active. */
  Optional<KeyFiles> keyFiles();

  /** The other nodes, while core and gossip are active. */
  Optional<Nodes> nodes();

  /** The status page and alerts, while e2d.web is active. */
  Optional<Monitoring> monitoring();

  /** The checks of machines and network, while e2d.vitals is active. */
  Optional<Doctor> doctor();

  /** The certificates of clients, while an authority is configured. */
  Optional<ClientCertificates> clientCertificates();

  /**
   * The appliance.
   *
   * @throws CommandFailure if its core is not active
   */
  default Appliance requireAppliance() throws CommandFailure {
    return appliance().orElseThrow(Services::notReady);
  }

  /**
   * Backups.
   *
   * @throws CommandFailure if none are configured; without a core that is not certain
   */
  default Snapshots requireSnapshots() throws CommandFailure {
    Optional<Snapshots> present = snapshots();
    if (present.isEmpty() && appliance().isEmpty()) {
      throw notReady();
    }
    return present.orElseThrow(
        () -> CommandFailure.unavailable("no backups are configured: set snapshot.file"));
  }

  /**
   * Plugins.
   *
   * @throws CommandFailure if e2d.plugins is not active, for example at the start
   */
  default Plugins requirePlugins() throws CommandFailure {
    return plugins()
        .orElseThrow(
            () ->
                CommandFailure.unavailable(
                    "plugins are not available: e2d.plugins has not started yet or is stopping;"
                        + " try again soon"));
  }

  /**
   * The other nodes.
   *
   * @throws CommandFailure if core or gossip is not active
   */
  default Nodes requireNodes() throws CommandFailure {
    requireOwnCluster("it knows no other nodes");
    return nodes().orElseThrow(Services::notReady);
  }

  /**
   * The status page and alerts.
   *
   * @throws CommandFailure if e2d.web is not active, for example at the start
   */
  default Monitoring requireMonitoring() throws CommandFailure {
    return monitoring()
        .orElseThrow(
            () ->
                CommandFailure.unavailable(
                    "the status page and alerts are not available: e2d.web has not started yet or is stopping;"
                        + " try again soon"));
  }

  /**
   * The checks of machines and network.
   *
   * @throws CommandFailure if e2d.vitals is not active, for example at the start
   */
  default Doctor requireDoctor() throws CommandFailure {
    return doctor()
        .orElseThrow(
            () ->
                CommandFailure.unavailable(
                    "the checks are not available: e2d.vitals has not started yet or is stopping;"
                        + " try again soon"));
  }

  /**
   * The questions to files.
   *
   * @throws CommandFailure if e2d.keyspace is not active, for example at the start
   */
  default KeyFiles requireKeyFiles() throws CommandFailure {
    return keyFiles()
        .orElseThrow(
            () ->
                CommandFailure.unavailable(
                    "files cannot be read: e2d.keyspace has not started yet or is stopping; try again soon"));
  }

  /**
   * Refuses a command on a companion.
   *
   * @param advice ends the message
   */
  default void requireOwnCluster(String advice) throws CommandFailure {
    if (appliance().map(Appliance::isCompanion).orElse(false)) {
      throw CommandFailure.unavailable(CompanionView.REFUSAL + "; " + advice);
    }
  }

  private static CommandFailure notReady() {
    return CommandFailure.unavailable(
        "the appliance is not ready: its core has not started yet or is stopping; try again soon");
  }
}
