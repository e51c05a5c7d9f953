package sh.crit.e2d.storage.s3.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.S3UrlSyntax;
import sh.crit.e2d.spi.storage.ObjectNames;
import sh.crit.e2d.spi.storage.ObjectUrl;

/**
 * The parts of the URL of a backup store in S3 or DigitalOcean Spaces.
 *
 * @param base the URL of the bucket, for messages, ending in a slash
 * @param folder the prefix of every object key in the store: empty, or ending in a slash
 * @param newest the name of the newest backup in the folder
 * @param spaces the endpoint of DigitalOcean Spaces, empty for S3
 * @param query the URL's raw query with the {@link UrlSettings}; empty if the settings from the
 *     configuration apply
 */
record Location(
    String base, String bucket, String folder, String newest, Optional<URI> spaces, String query) {
  private static final String DEFAULT_KEY = "etcd.snapshot";
  private static final Pattern SPACES =
      Pattern.compile("([a-z0-9-]+)\\.digitaloceanspaces\\.com", Pattern.CASE_INSENSITIVE);

  static boolean known(String url) {
    return url.startsWith("s3://") || spacesHost(url).isPresent();
  }

  private static Optional<String> spacesHost(String url) {
    if (!url.startsWith("https://")) {
      return Optional.empty();
    }
    String host = url.substring("https://".length()).split("[/?#]", 2)[0].toLowerCase(Locale.ROOT);
    return Optional.of(host).filter(h -> h.endsWith(".digitaloceanspaces.com"));
  }

  static Location parse(String url) throws E2dException {
    if (url.contains("@")) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "storage.s3",
          "URL",
          "the URL contains an @, so it may contain a password; credentials belong"
              + " in the environment, see E2D_AWS_ACCESS_KEY and E2D_DO_SPACES_KEY");
    }
    String[] parts = url.startsWith("s3://") ? url.split("\\?", 2) : new String[] {url};
    URI uri = plain(parts[0]);
    Location at = uri.getScheme().equals("s3") ? ofS3(parts[0], uri) : ofSpaces(url, uri);
    return parts.length == 1
        ? at
        : new Location(at.base, at.bucket, at.folder, at.newest, at.spaces, parts[1]);
  }

  private static URI plain(String url) throws E2dException {
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw refused(url, "is not a URL (" + e.getReason() + " at character " + e.getIndex() + ")");
    }
    if (uri.getQuery() != null || uri.getFragment() != null) {
      throw refused(url, "must not have a query or fragment; write ? as %3F and # as %23");
    }
    return uri;
  }

  private static Location ofS3(String url, URI uri) throws E2dException {
    String bucket = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
    return within(url, "s3://" + bucket + "/", bucket, uri.getPath(), Optional.empty());
  }

  private static Location ofSpaces(String url, URI uri) throws E2dException {
    Matcher host = SPACES.matcher(uri.getRawAuthority());
    if (!host.matches()) {
      throw refused(url, "must be https://REGION.digitaloceanspaces.com/SPACE, or with a path");
    }
    String endpoint = "https://" + uri.getRawAuthority().toLowerCase(Locale.ROOT);
    String[] parts = uri.getPath().split("/", 3);
    String bucket = parts.length < 2 ? "" : parts[1];
    String path = parts.length < 3 ? "" : "/" + parts[2];
    return within(
        url, endpoint + "/" + bucket + "/", bucket, path, Optional.of(URI.create(endpoint)));
  }

  private static Location within(
      String url, String base, String bucket, String path, Optional<URI> spaces)
      throws E2dException {
    String key = path.startsWith("/") ? path.substring(1) : path;
    try {
      S3UrlSyntax.checkObject(bucket, key);
    } catch (IllegalArgumentException e) {
      throw refused(url, e.getMessage());
    }
    int slash = key.lastIndexOf('/');
    String folder = key.substring(0, slash + 1);
    String newest = slash + 1 == key.length() ? DEFAULT_KEY : key.substring(slash + 1);
    ObjectNames.check(newest);
    return new Location(base, bucket, folder, newest, spaces, "");
  }

  String key(String name) throws E2dException {
    ObjectNames.check(name);
    return folder + name;
  }

  String url(String key) {
    return new ObjectUrl(base, bucket, "", newest).url(key) + (query.isEmpty() ? "" : "?" + query);
  }

  /** Returns the name of a setting for a message, as the user has to write it for this store. */
  String setting(String name) {
    return query.isEmpty() ? "snapshot.s3." + name : name + " in the URL";
  }

  private static E2dException refused(String url, String why) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "storage.s3", url, "'" + url + "' " + why);
  }
}
