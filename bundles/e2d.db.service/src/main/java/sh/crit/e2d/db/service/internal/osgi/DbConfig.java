package sh.crit.e2d.db.service.internal.osgi;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The configuration of the e2db service. A value that is not set is the empty string. */
@ObjectClassDefinition(name = "e2db", description = "Tables of objects in etcd")
public @interface DbConfig {
  @AttributeDefinition(description = "client URLs of the members")
  String[] endpoints() default {};

  @AttributeDefinition(description = "separates applications")
  String namespace() default "default";

  @AttributeDefinition(description = "PEM file of the CA of the members' certificates")
  String caCert() default "";

  @AttributeDefinition(description = "PEM file of the client certificate")
  String cert() default "";

  @AttributeDefinition(description = "PEM file of its private key")
  String key() default "";

  @AttributeDefinition(description = "a user of etcd's authentication")
  String user() default "";

  @AttributeDefinition(description = "its password", type = AttributeType.PASSWORD)
  String password() default "";

  @AttributeDefinition(description = "a file with the password of root, in place of the user")
  String rootPasswordFile() default "";
}
