package sh.crit.e2d.etcd.internal;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** Configuration of the local etcd. A value that is not set is the empty string. */
@ObjectClassDefinition(
    pid = "sh.crit.e2d.etcd",
    name = "etcd",
    description = "The local etcd process")
public @interface EtcdConfig {
  @AttributeDefinition(description = "the node's data directory, absolute")
  String dataDir() default "";

  @AttributeDefinition(
      description = "the etcd binary; empty: the distribution's, or else the one on PATH")
  String binary() default "";

  @AttributeDefinition(description = "further flags of etcd, name=value")
  String[] flags() default {};

  @AttributeDefinition(
      description = "where etcd listens for clients, for example https://0.0.0.0:2379")
  String listenClientUrl() default "";

  @AttributeDefinition(description = "where etcd listens for its peers")
  String listenPeerUrl() default "";

  @AttributeDefinition(description = "the client URL that is advertised")
  String advertiseClientUrl() default "";

  @AttributeDefinition(description = "the peer URL that is advertised")
  String advertisePeerUrl() default "";

  @AttributeDefinition(
      description = "PEM file of the CA that signs the certificates of clients and peers")
  String caCert() default "";

  @AttributeDefinition(description = "PEM file of a separate CA for peers")
  String peerCaCert() default "";

  @AttributeDefinition(description = "PEM file of the certificate for the client port")
  String serverCert() default "";

  @AttributeDefinition(description = "PEM file of its private key")
  String serverKey() default "";

  @AttributeDefinition(description = "PEM file of the certificate for the peer port")
  String peerCert() default "";

  @AttributeDefinition(description = "PEM file of its private key")
  String peerKey() default "";

  @AttributeDefinition(
      description = "the user of this node where etcd's authentication is enabled; empty for none")
  String user() default "";

  @AttributeDefinition(description = "its password", type = AttributeType.PASSWORD)
  String password() default "";

  @AttributeDefinition(description = "a file with the password of root, in place of the user")
  String rootPasswordFile() default "";

  @AttributeDefinition(description = "Whether the node creates these files; etcd waits for them")
  boolean certificatesIssued() default false;

  @AttributeDefinition(
      description = "whether etcd is externally managed, so that this node is only its client")
  boolean companion() default false;
}
