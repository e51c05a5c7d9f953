package sh.crit.e2d.vitals.internal;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The settings of this node that the measurements need. */
@ObjectClassDefinition(name = "vitals", description = "The measurements of the node and its etcd")
public @interface VitalsConfig {
  @AttributeDefinition(description = "the node's data directory, absolute")
  String dataDir();

  @AttributeDefinition(description = "the client URL that is advertised")
  String clientUrl();

  @AttributeDefinition(description = "the peer URL that is advertised")
  String peerUrl();

  @AttributeDefinition(description = "the number of members that the cluster should have")
  int requiredClusterSize();

  @AttributeDefinition(description = "etcd's heartbeat interval")
  long heartbeatMillis();

  @AttributeDefinition(description = "etcd's election timeout")
  long electionMillis();

  @AttributeDefinition(description = "the quota of etcd's database")
  long quotaBytes();
}
