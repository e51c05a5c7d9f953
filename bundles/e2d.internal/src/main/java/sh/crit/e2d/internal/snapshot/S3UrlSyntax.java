package sh.crit.e2d.internal.snapshot;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The rules for the URL of a backup store in S3, which the configuration and the store both apply.
 * A violation is an IllegalArgumentException whose message continues "the URL". It never quotes a
 * value, because people put secrets into URLs.
 */
public final class S3UrlSyntax {
  private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]");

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

  private S3UrlSyntax() {}

  /** Checks the name of a bucket, and the folders in an object's key. */
  public static void checkObject(String bucket, String key) {
    if (!BUCKET.matcher(bucket).matches()) {
      throw new IllegalArgumentException(
          "has no valid bucket name; a name has 3 to 63 lowercase"
              + " letters, digits, dots, hyphens and underscores");
    }
    int slash = key.lastIndexOf('/');
    if (slash >= 0
        && Arrays.stream(key.substring(0, slash).split("/", -1))
            .anyMatch(w -> w.isEmpty() || w.equals(".") || w.equals(".."))) {
      throw new IllegalArgumentException(
          "must not have an empty segment, a . or a .. between its slashes");
    }
  }

  /** Returns the decoded settings in a raw query, by name. */
  public static Map<String, String> settings(String query) {
    Map<String, String> given = new HashMap<>();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      Form form = FORMS.get(parts[0]);
      if (form == null) {
        throw new IllegalArgumentException(
            "has an unknown setting %s; credentials belong in a profile, and the settings are %s"
                .formatted(
                    pair.matches("\\p{Alpha}{1,30}=.*") ? parts[0] : "after its ?",
                    String.join(", ", new TreeSet<>(FORMS.keySet()))));
      }
      String value = parts.length < 2 ? "" : decoded(parts[1]);
      if (!value.matches(form.pattern()) || given.put(parts[0], value) != null) {
        throw new IllegalArgumentException(
            "has an invalid or duplicate " + parts[0] + "; use " + form.advice());
      }
    }
    return given;
  }

  /** Decodes a value; empty if it has an invalid escape. */
  private static String decoded(String value) {
    try {
      return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
