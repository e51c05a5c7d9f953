package sh.crit.e2d.core.internal.osgi;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The configuration of core from Config Admin. Durations are in milliseconds. */
@ObjectClassDefinition(name = "e2d core", description = "The node and its cluster")
public @interface CoreConfig {
  @AttributeDefinition(
      description = "etcd member name; empty keeps the current one or makes one up")
  String name() default "";

  @AttributeDefinition(description = "absolute path of the data directory")
  String dataDir();

  @AttributeDefinition(description = "1, 3, 5 or 7")
  int requiredClusterSize() default 1;

  @AttributeDefinition(description = "separates clusters whose nodes can reach each other")
  String clusterToken() default "e2d";

  @AttributeDefinition(description = "time without a cluster until the node asks for the operator")
  long bootstrapTimeoutMillis() default 1_800_000;

  @AttributeDefinition(description = "interval between checks of a healthy cluster")
  long healthCheckIntervalMillis() default 60_000;

  @AttributeDefinition(description = "time after which an unreachable member is removed")
  long healthCheckTimeoutMillis() default 300_000;

  @AttributeDefinition(description = "recovery from a lost majority: automatic or manual")
  String recovery() default "automatic";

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

  @AttributeDefinition(description = "the store of the primary, for a standby; empty for none")
  String follow() default "";

  @AttributeDefinition(description = "whether the node defragments etcd's database by itself")
  boolean defragmenting() default true;
}
