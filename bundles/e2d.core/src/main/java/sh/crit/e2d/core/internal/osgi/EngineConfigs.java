package sh.crit.e2d.core.internal.osgi;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.files.LastMachine;

/** Converts the properties of Config Admin to the engine's configuration. */
final class EngineConfigs {
  private static final int DEFAULT_GOSSIP_PORT = 7980;

  private EngineConfigs() {}

  /**
   * @param instance tells this run of the appliance from others
   * @param secured whether gossip is encrypted and authenticated
   */
  static EngineConfig of(CoreConfig config, String instance, boolean secured) {
    return new EngineConfig(
        config.name(),
        instance,
        MachineId.read(Path.of("/etc/machine-id"), gossip(config).host()),
        config.peerUrl(),
        config.clientUrl(),
        gossip(config),
        ClusterSpec.of(
                config.requiredClusterSize(),
                config.clusterToken(),
                Duration.ofMillis(config.bootstrapTimeoutMillis()),
                Duration.ofMillis(config.healthCheckTimeoutMillis()))
            .withOperatorRecovering(config.recovery().equals("manual"))
            .withSendingBackups(!isGuarded(config) || secured)
            .withDataOfAnotherMachine(
                LastMachine.isAnother(new NodeFiles(Path.of(config.dataDir())).machine())),
        config.backupUrl(),
        Duration.ofMillis(config.healthCheckIntervalMillis()),
        config.defragmenting());
  }

  /** Whether etcd requires client certificates. */
  static boolean isGuarded(CoreConfig config) {
    return Stream.of(config.peerUrl(), config.clientUrl()).anyMatch(u -> u.startsWith("https:"));
  }

  static HostPort gossip(CoreConfig config) {
    return HostPort.parse(config.gossipAddress(), DEFAULT_GOSSIP_PORT);
  }
}
