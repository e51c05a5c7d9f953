package sh.crit.e2d.storage.s3.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Parses the settings in the query of an {@code s3://} URL. A URL with a query inherits no settings
 * from e2d's configuration, because those are meant for another server. Error messages never quote
 * a value, because people put secrets into URLs.
 */
final class UrlSettings {
  private record Form(String pattern, String advice) {}

  private static final Map<String, Form> FORMS =
      Map.of(
          "endpoint",
              new Form("https?://[\\p{Alnum}.:\\[\\]-]+/?", "https://HOST or https://HOST:PORT"),
          "region", new Form("[a-z0-9][a-z0-9-]+", "a name such as eu-central-1"),
          "pathStyle", new Form("true|false", "true or false"),
          "caCert", new Form("/\\P{Cntrl}+", "the absolute path of a file"),
          "profile", new Form("[\\w./%+:-]+", "the name of a profile in ~/.aws/credentials"),
          "roleArn", new Form("arn:\\p{Graph}+", "arn:aws:iam::ACCOUNT:role/NAME"),
          "roleSessionName", new Form("[\\w+=,.-]{2,64}", "2 to 64 letters and digits"),
          "serverSideEncryption",
              new Form("AES256|aws:kms(:dsse)?", "AES256, aws:kms or aws:kms:dsse"),
          "kmsKeyId", new Form("\\p{Graph}+", "the ID, the ARN or the alias of a key"));

  private UrlSettings() {}

  static S3Settings parse(String query) throws E2dException {
    Map<String, String> given = new HashMap<>();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      Form form = FORMS.get(parts[0]);
      if (form == null) {
        throw refused(
            "has an unknown setting %s; credentials belong in a profile, and the settings are %s"
                .formatted(
                    pair.matches("\\p{Alpha}{1,30}=.*") ? parts[0] : "after its ?",
                    String.join(", ", new TreeSet<>(FORMS.keySet()))));
      }
      String value = parts.length < 2 ? "" : decoded(parts[1]);
      if (!value.matches(form.pattern()) || given.put(parts[0], value) != null) {
        throw refused("has an invalid or duplicate " + parts[0] + "; use " + form.advice());
      }
    }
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

  /** Decodes a value; empty if it has an invalid escape. */
  private static String decoded(String value) {
    try {
      return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private static E2dException refused(String why) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "storage.s3", "URL", "the URL " + why);
  }
}
