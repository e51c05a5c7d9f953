package sh.crit.e2d.spi.storage;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;

/**
 * The parts of a URL of the form {@code scheme://bucket[/path]}, which specifies the object that
 * holds the newest backup. If the path is empty or ends with a slash, it specifies a folder, and
 * the object is {@code etcd.snapshot} in that folder.
 *
 * @param base the URL of the bucket for display, ending in a slash
 * @param bucket the bucket's name
 * @param folder the prefix of all keys of the store: empty, or ending with a slash
 * @param newest the name of the object, relative to the folder
 */
public record ObjectUrl(String base, String bucket, String folder, String newest) {
  /** The name of the newest backup if a URL specifies only a folder. */
  public static final String DEFAULT_NAME = "etcd.snapshot";

  /**
   * The characters to percent-encode in a path, because {@link #parse} refuses or misreads them.
   */
  private static final Pattern ESCAPED = Pattern.compile("[\\p{Z}\\p{Cc}%?#@\"<>\\\\^`{|}\\[\\]]");

  /**
   * Parses a URL.
   *
   * @param url the URL, which may have any scheme
   * @param buckets the pattern of valid bucket names
   * @throws E2dException BAD_CONFIGURATION if the URL is invalid; the message does not quote
   *     passwords or signatures in the URL
   */
  public static ObjectUrl parse(String url, Pattern buckets) throws E2dException {
    if (url.contains("@")) {
      throw refused(
          "snapshot.file",
          "the URL contains an @ and may contain a password; put credentials into"
              + " the environment");
    }
    URI uri = plain(url);
    String bucket = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
    if (!buckets.matcher(bucket).matches()) {
      throw refused(url, "'" + url + "' has no valid bucket name: '" + bucket + "' is not allowed");
    }
    String key = uri.getPath().startsWith("/") ? uri.getPath().substring(1) : uri.getPath();
    int slash = key.lastIndexOf('/');
    boolean odd =
        slash >= 0
            && Arrays.stream(key.substring(0, slash).split("/", -1))
                .anyMatch(w -> w.isEmpty() || w.equals(".") || w.equals(".."));
    if (odd) {
      throw refused(url, "'" + url + "' must not have an empty part, . or .. between its slashes");
    }
    String newest = slash + 1 == key.length() ? DEFAULT_NAME : key.substring(slash + 1);
    ObjectNames.check(newest);
    return new ObjectUrl(
        uri.getScheme() + "://" + bucket + "/", bucket, key.substring(0, slash + 1), newest);
  }

  private static URI plain(String url) throws E2dException {
    if (url.contains("?") || url.contains("#")) {
      throw refused(
          "snapshot.file",
          "the URL must not have a query or fragment; write ? as %3F and # as %23");
    }
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw refused(
          url,
          "'"
              + url.replaceAll("\\p{Cntrl}", "?")
              + "' is not a URL ("
              + e.getReason()
              + " at character "
              + e.getIndex()
              + ")");
    }
    if (uri.isOpaque() || uri.getScheme() == null) {
      throw refused(url, "'" + url + "' is not of the form scheme://bucket/name");
    }
    return uri;
  }

  /**
   * The key, within the bucket, of an object of the store.
   *
   * @throws E2dException BAD_CONFIGURATION for an invalid name
   */
  public String key(String name) throws E2dException {
    ObjectNames.check(name);
    return folder + name;
  }

  /** The inverse of {@link #key}; empty for a key outside the folder or with an invalid name. */
  public Optional<String> name(String key) {
    return Optional.of(key)
        .filter(k -> k.startsWith(folder))
        .map(k -> k.substring(folder.length()))
        .filter(ObjectNames::valid);
  }

  /** The URL of an object for display, in a form that users can pass to a command. */
  public String url(String name) {
    return urlOfKey(folder + name);
  }

  String urlOfKey(String key) {
    return base + ESCAPED.matcher(key).replaceAll(found -> HttpApi.encoded(found.group()));
  }

  private static E2dException refused(String subject, String why) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "storage.url", subject, why);
  }
}
