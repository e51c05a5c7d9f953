package sh.crit.e2d.web.internal;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The configuration with the PID {@code sh.crit.e2d.web}. An empty string means "not set". */
@ObjectClassDefinition(
    name = "e2d web",
    description = "Health, metrics, the status page and alerts")
public @interface WebConfig {
  @AttributeDefinition(
      description = "The address of health and metrics; 0.0.0.0 for every interface")
  String host() default "127.0.0.1";

  @AttributeDefinition(description = "Their port")
  int port() default 7981;

  @AttributeDefinition(description = "Host and port of the status page on loopback")
  String loopbackAddress() default "";

  @AttributeDefinition(description = "Host and port of the status page with TLS")
  String secureAddress() default "";

  @AttributeDefinition(description = "The address by which other machines reach this one")
  String advertisedHost() default "";

  @AttributeDefinition(description = "The data directory, for the history")
  String dataDir() default "";

  @AttributeDefinition(description = "PEM file of the client CA")
  String caCert() default "";

  @AttributeDefinition(
      description =
          "PEM file of its key, from which tokens are derived; empty: the key of the page is used")
  String caKey() default "";

  @AttributeDefinition(description = "etcd's flags that restrict certificates, name=value")
  String[] portRules() default {};

  @AttributeDefinition(description = "PEM file of the certificate of the status page")
  String cert() default "";

  @AttributeDefinition(description = "PEM file of its key")
  String key() default "";

  @AttributeDefinition(
      description = "The URL that alerts are posted to",
      type = AttributeType.PASSWORD)
  String alertWebhook() default "";

  @AttributeDefinition(description = "json, slack or alertmanager")
  String alertFormat() default "json";

  @AttributeDefinition(
      description = "The shell command that is run for each alert",
      type = AttributeType.PASSWORD)
  String alertCommand() default "";

  @AttributeDefinition(description = "How long a change has to last")
  long alertAfterMillis() default 60_000;

  @AttributeDefinition(description = "Whether each mass deletion is an alert")
  boolean alertMassDeletions() default false;

  @AttributeDefinition(description = "Whether HTTP responses may contain key names")
  boolean keyNames() default true;
}
