package sh.crit.e2d.storage.s3.internal;

import java.util.Map;
import java.util.function.UnaryOperator;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.S3UrlSyntax;

/**
 * Parses the settings in the query of an {@code s3://} URL. A URL with a query inherits no settings
 * from e2d's configuration, because those are meant for another server.
 */
final class UrlSettings {
  private UrlSettings() {}

  static S3Settings parse(String query) throws E2dException {
    Map<String, String> given = given(query);
    UnaryOperator<String> value = name -> given.getOrDefault(name, "");
    return S3Settings.of(
            value.apply("region"), value.apply("endpoint"), value.apply("pathStyle").equals("true"))
        .withRole(value.apply("roleArn"), value.apply("roleSessionName"))
        .withSecurity(
            value.apply("caCert"),
            value.apply("profile"),
            value.apply("serverSideEncryption"),
            value.apply("kmsKeyId"));
  }

  private static Map<String, String> given(String query) throws E2dException {
    try {
      return S3UrlSyntax.settings(query);
    } catch (IllegalArgumentException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION, "storage.s3", "URL", "the URL " + e.getMessage(), e);
    }
  }
}
