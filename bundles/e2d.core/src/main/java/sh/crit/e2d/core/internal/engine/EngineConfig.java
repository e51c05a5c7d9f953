package sh.crit.e2d.core.internal.engine;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.common.machine.LastMachine;
import sh.crit.e2d.common.time.MaintenanceWindow;
import sh.crit.e2d.core.internal.engine.discovery.MachineId;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * The configuration of the engine, the control loop of a node.
 *
 * @param name the configured member name; empty to keep the current one or generate one
 * @param instance a random ID, new at each start of e2d
 * @param machine an ID that distinguishes this machine from its clones
 * @param peerUrl advertised etcd peer URL
 * @param clientUrl advertised etcd client URL
 * @param gossip advertised gossip address
 * @param spec the cluster that the operator wants
 * @param backupUrl where backups are stored; empty for none
 * @param secondaryUrl the second store; empty for none
 * @param healthCheckInterval how often a node with the status RUNNING checks the cluster
 * @param defragmenting whether the node defragments the database of its etcd automatically
 * @param maintenanceWindow when automatic defragmentation may run; ignored if the database is
 *     almost full
 */
public record EngineConfig(
    String name,
    String instance,
    String machine,
    String peerUrl,
    String clientUrl,
    HostPort gossip,
    ClusterSpec spec,
    String backupUrl,
    String secondaryUrl,
    Duration healthCheckInterval,
    boolean defragmenting,
    Optional<MaintenanceWindow> maintenanceWindow) {
  private static final String FILE_SCHEME = "file:";

  /**
   * Returns an ID by which other nodes recognize the backup store. Empty if there is no store, or
   * if it is a directory, which may be a different one on each node.
   */
  public String sharedStore() {
    return backupUrl.isEmpty() || hasDirectoryStore()
        ? ""
        : UUID.nameUUIDFromBytes((backupUrl + secondaryUrl).getBytes(StandardCharsets.UTF_8))
            .toString();
  }

  public boolean hasDirectoryStore() {
    return backupUrl.startsWith(FILE_SCHEME) || secondaryUrl.startsWith(FILE_SCHEME);
  }

  /** The URLs of the backup stores, for messages. */
  public String stores(String conjunction) {
    return secondaryUrl.isEmpty() ? backupUrl : backupUrl + " " + conjunction + " " + secondaryUrl;
  }

  /**
   * Creates the configuration from the properties in OSGi Config Admin.
   *
   * @param instance distinguishes this run of e2d from others
   */
  public static EngineConfig of(CoreConfig config, String instance) {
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
            .withSizeUndecided(config.sizeUndecided())
            .withHealing(!config.healing().equals("manual"))
            .withMachine(config.zone(), config.keepVolumes())
            .withDataOfAnotherMachine(
                LastMachine.isAnother(new NodeFiles(Path.of(config.dataDir())).machine())),
        config.backupUrl(),
        config.secondaryUrl(),
        Duration.ofMillis(config.healthCheckIntervalMillis()),
        config.defragmenting(),
        MaintenanceWindow.ifSet(config.maintenanceWindow()));
  }

  /** The advertised gossip address. */
  public static HostPort gossip(CoreConfig config) {
    return HostPort.parse(config.gossipAddress(), 7980);
  }

  /** The core bundle's properties in OSGi Config Admin. Durations are in milliseconds. */
  @ObjectClassDefinition(name = "e2d core", description = "The node and its cluster")
  public @interface CoreConfig {
    @AttributeDefinition(
        description = "etcd member name; empty keeps the current one or generates one")
    String name() default "";

    @AttributeDefinition(description = "absolute path of the data directory")
    String dataDir();

    @AttributeDefinition(description = "1, 3, 5 or 7")
    int requiredClusterSize() default 1;

    @AttributeDefinition(description = "whether cluster.size has never been set")
    boolean sizeUndecided();

    @AttributeDefinition(description = "separates clusters whose nodes can reach each other")
    String clusterToken() default "e2d";

    @AttributeDefinition(
        description = "time without a cluster until the node asks for the operator")
    long bootstrapTimeoutMillis() default 1_800_000;

    @AttributeDefinition(description = "interval between checks of a healthy cluster")
    long healthCheckIntervalMillis() default 60_000;

    @AttributeDefinition(description = "time after which an unreachable member is removed")
    long healthCheckTimeoutMillis() default 300_000;

    @AttributeDefinition(description = "recovery from a lost majority: automatic or manual")
    String recovery() default "automatic";

    @AttributeDefinition(description = "actions on unhealthy members: automatic or manual")
    String healing() default "automatic";

    @AttributeDefinition(
        description = "this machine's zone; empty uses the zone that the platform reports")
    String zone() default "";

    @AttributeDefinition(
        description = "whether a terminated machine's data moves to its replacement")
    boolean keepVolumes() default false;

    @AttributeDefinition(description = "advertised etcd peer URL")
    String peerUrl();

    @AttributeDefinition(description = "advertised etcd client URL")
    String clientUrl();

    @AttributeDefinition(description = "advertised gossip address, host:port")
    String gossipAddress();

    @AttributeDefinition(description = "the discovery provider's type")
    String discoveryType() default "static";

    @AttributeDefinition(description = "selects nodes in discovery, key=value")
    String[] discoveryMatches() default {};

    @AttributeDefinition(description = "where backups are stored; empty for none")
    String backupUrl() default "";

    @AttributeDefinition(description = "a second store for backups; empty for none")
    String secondaryUrl() default "";

    @AttributeDefinition(description = "the store of the primary, for a standby; empty for none")
    String follow() default "";

    @AttributeDefinition(description = "whether the node defragments etcd's database automatically")
    boolean defragmenting() default true;

    @AttributeDefinition(
        description = "when the node defragments automatically; empty for any time")
    String maintenanceWindow() default "";
  }
}
