package sh.crit.e2d.config.internal.values;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue.Scalar;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.spi.storage.ObjectUrl;

/**
 * Checks the form of {@code snapshot.file}, and that its scheme is known. Otherwise an unusable URL
 * would be detected only when the backup is needed.
 */
final class BackupUrl {
  private static final List<String> KNOWN = List.of("file", "s3", "https");
  private static final String S3_SECTION = "snapshot.s3.";

  /**
   * The configuration keys below {@code snapshot.s3}. The query of an {@code s3://} URL may contain
   * the same settings, and also {@code profile}.
   */
  static final List<Key<?>> S3_KEYS =
      Keys.all().stream().filter(key -> key.fullName().startsWith(S3_SECTION)).toList();

  private static final String SPACES = ".digitaloceanspaces.com";

  /** The time for resolving the symbolic links in two paths. */
  private static final Duration LINKS = Duration.ofSeconds(2);

  /** Matches a backup name that is valid in every kind of storage. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9_.-]*");

  private static final Pattern SIGNED =
      Pattern.compile("(?i)\\?(.*&)?(sig|x-(goog|amz)-signature|temp_url_sig)=");

  private static final Pattern SECOND_URL = Pattern.compile("[,;][a-z0-9]+://");

  private static final String RIGHT =
      "write file:///path, s3://bucket/path or https://REGION" + SPACES + "/space/path";

  /** Matches URL forms for Google Cloud Storage that other tools use, but e2d does not support. */
  private static final Pattern OF_GOOGLE =
      Pattern.compile(
          "gcs://|gs://[^/]*[A-Z]|https://([^/]*\\.)?storage\\.(googleapis|cloud\\.google)\\.com/");

  private static final Pattern OF_AZURE =
      Pattern.compile("(az|azblob|abfss?|wasbs?)://|https://[^/]*\\.dfs\\.core\\.");

  private final Key<?> key;
  private final Draft draft;
  private final ValueParser values;
  private final ProvidedTypes provided;

  BackupUrl(Key<?> key, ValueParser values) {
    this.key = key;
    this.draft = values.draft();
    this.values = values;
    this.provided = values.provided();
  }

  /** Checks the URL and returns it in its standard form; empty if it is unset or off. */
  Optional<String> url() {
    Optional<Scalar> given =
        draft
            .scalar(key)
            .filter(url -> !url.text().isEmpty() && !values.isOff(key))
            .map(url -> new Scalar(normalized(url.text()), url.origin()));
    given.ifPresent(url -> PathValues.warnOfVariable(values, url));
    given.filter(this::hasValidSettings).map(BackupUrl::withoutSettings).ifPresent(this::check);
    return given.map(Scalar::text);
  }

  private static Scalar withoutSettings(Scalar url) {
    return new Scalar(withoutSettings(url.text()), url.origin());
  }

  private static String withoutSettings(String url) {
    return url.startsWith("s3://") ? url.split("\\?", 2)[0] : url;
  }

  private static List<String> settings(String url) {
    int end = withoutSettings(url).length();
    return end == url.length() ? List.of() : List.of(url.substring(end + 1).split("&", -1));
  }

  /**
   * Checks the names of the settings in the URL's query; the backup store checks their values.
   * Messages never contain a value, because it may be a secret.
   */
  private boolean hasValidSettings(Scalar url) {
    List<String> names =
        Stream.concat(
                S3_KEYS.stream().map(each -> each.fullName().substring(S3_SECTION.length())),
                Stream.of("profile"))
            .toList();
    String form = "(" + String.join("|", names) + ")=[^@\\s]+";
    Optional<String> wrong =
        settings(url.text()).stream().filter(pair -> !pair.matches(form)).findFirst();
    wrong
        .map(pair -> pair.matches("\\p{Alpha}{1,30}=.*") ? pair.split("=", 2)[0] : "after its ?")
        .ifPresent(name ->
            values.refuse(
                key,
                url.origin(),
                "has an unknown or empty setting %s; credentials belong in a profile, and the settings are %s"
                    .formatted(name, String.join(", ", names))));
    return wrong.isEmpty();
  }

  /**
   * Converts an absolute path, a bucket's ARN, or a URL with nonstandard slashes or case to the
   * standard URL.
   */
  static String normalized(String text) {
    if (text.startsWith("/")) {
      return "file://" + text;
    }
    return text.replaceFirst("^arn:aws[a-z-]*:s3:::|^(?i)s3:(//|/(?!/))", "s3://")
        .replaceFirst("^(?i)file:/(?!/)", "file:///");
  }

  /**
   * Whether two URLs refer to the same backup store, however they are spelt.
   *
   * @param configured the S3 endpoint that applies to a URL without a query; empty for Amazon's
   */
  static boolean isSame(String one, String other, Optional<URI> configured) {
    String first = object(withoutSettings(one));
    String second = object(withoutSettings(other));
    if (first.startsWith("file:///") && second.startsWith("file:///")) {
      return first.equals(second)
          || SlowFiles.within(LINKS, () -> canonical(first).equals(canonical(second)), false);
    }
    return first.equals(second) && server(one, configured).equals(server(other, configured));
  }

  private static Optional<String> server(String url, Optional<URI> configured) {
    Optional<String> own =
        settings(url).stream()
            .filter(pair -> pair.startsWith("endpoint="))
            .map(pair -> decoded(pair.substring("endpoint=".length())))
            .findFirst();
    return (settings(url).isEmpty() ? configured.map(URI::toString) : own)
        .map(endpoint -> endpoint.toLowerCase(Locale.ROOT).replaceFirst("(:443|:80)?/?$", ""))
        .filter(endpoint -> !endpoint.endsWith(".amazonaws.com"));
  }

  private static String object(String url) {
    return decoded(url)
        .replaceFirst("^[^/]+//[^/]+$", "$0/")
        .replaceFirst("/$", "/" + ObjectUrl.DEFAULT_NAME);
  }

  private static String canonical(String fileUrl) {
    try {
      return new File(fileUrl.substring("file://".length())).getCanonicalPath();
    } catch (IOException e) {
      return fileUrl;
    }
  }

  private void check(Scalar url) {
    String text = url.text();
    int colon = text.indexOf("://");
    String scheme = colon < 0 ? "" : text.substring(0, colon);
    String rest = colon < 0 ? text : text.substring(colon + 3);
    int slash = rest.indexOf('/');
    String authority = slash < 0 ? rest : rest.substring(0, slash);
    if (authority.indexOf('@') >= 0) {
      // The message omits the URL, because it contains a password.
      values.refuse(
          key,
          url.origin(),
          "contains credentials; set them in the environment, for example E2D_AWS_SECRET_KEY");
    } else if (SIGNED.matcher(text).find()) {
      values.refuse(
          key,
          url.origin(),
          "contains a signature; set it in the environment, for example AZURE_STORAGE_SAS_TOKEN");
    } else if (scheme.isEmpty() || !MessageText.madeOf(scheme, "+-.")) {
      values.refuse(key, url, "is not a URL; " + RIGHT);
    } else if (!text.chars().allMatch(c -> c > ' ' && c != 127)) {
      values.refuse(key, url, "has a space in it; write %20 for a space");
    } else if (SECOND_URL.matcher(rest).find()) {
      values.refuse(key, url, "lists several stores; write one URL");
    } else if (scheme.equals("file") && !authority.isEmpty()) {
      values.refuse(key, url, "is not an absolute path; write file:/// and the path");
    } else if (!scheme.equals("file") && authority.isEmpty()) {
      values.refuse(key, url, "has no bucket or host; write it after " + scheme + "://");
    } else if (scheme.equals("file") && rest.length() < 2) {
      values.refuse(key, url, "has no file name; write file:///path");
    } else if (KNOWN.contains(scheme) && !isName(rest)) {
      values.refuse(
          key,
          url,
          "ends in a name that backups cannot have; use letters, digits, '.', '_' and '-', and no"
              + " '.' first");
    } else {
      spelt(url, scheme, authority);
    }
  }

  private void spelt(Scalar url, String scheme, String authority) {
    String text = url.text();
    if (isMisspelt(OF_GOOGLE, text, scheme)) {
      values.refuse(
          key,
          url,
          "is not a supported Cloud Storage URL; write gs://bucket/path, with the bucket in lowercase");
    } else if (isMisspelt(OF_AZURE, text, scheme)) {
      values.refuse(
          key,
          url,
          "is not a supported Blob Storage URL; write https://ACCOUNT.blob.core.windows.net/container/path");
    } else {
      served(url, scheme, authority);
    }
  }

  /**
   * Whether the URL must be refused because it has another tool's form. Such a URL is accepted if a
   * plugin provides its scheme, unless the scheme is gs.
   */
  private boolean isMisspelt(Pattern spelling, String text, String scheme) {
    return spelling.matcher(text).lookingAt()
        && (scheme.equals("gs") || !provided.storageSchemes().test(scheme));
  }

  /** Whether the last path segment is a valid backup name. A URL of a folder needs no name. */
  private static boolean isName(String rest) {
    String last = rest.substring(rest.lastIndexOf('/') + 1);
    return rest.indexOf('/') < 0 || last.isEmpty() || NAME.matcher(decoded(last)).matches();
  }

  /**
   * Decodes percent escapes. Text with an invalid escape stays unchanged, and so is not a valid
   * name.
   */
  private static String decoded(String part) {
    try {
      return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return part;
    }
  }

  private void served(Scalar url, String scheme, String authority) {
    boolean https = scheme.equals("https");
    boolean spaces = authority.toLowerCase(Locale.ROOT).endsWith(SPACES);
    boolean named = authority.length() > SPACES.length();
    if ((KNOWN.contains(scheme) && !https) || (https && spaces && named)) {
      return;
    }
    if ((https && provided.storageSchemes().test("https://" + authority))
        || provided.storageSchemes().test(scheme)) {
      return;
    }
    if (https) {
      values.refuse(
          key,
          url,
          "has a host that no installed storage supports; "
              + RIGHT
              + ", or add a plugin for https"
              + provided.remedy());
      return;
    }
    String near =
        Spelling.nearest(scheme, KNOWN).map(known -> "did you mean " + known + "? ").orElse("");
    values.refuse(
        key,
        url,
        "has a scheme that no installed storage supports; "
            + near
            + (near.isEmpty() ? RIGHT : "W" + RIGHT.substring(1))
            + ", or add a plugin for "
            + MessageText.printable(scheme)
            + provided.remedy());
  }
}
