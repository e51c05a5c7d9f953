package sh.crit.e2d.keyspace.internal;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** What the components of this bundle need to know about the node. */
@ObjectClassDefinition(name = "keyspace", description = "The content of etcd, and its history")
public @interface KeyspaceConfig {

  @AttributeDefinition(description = "the node's data directory, absolute")
  String dataDir();

  @AttributeDefinition(
      description = "on a companion, the database file of a member; empty for none")
  String database() default "";
}
