package sh.crit.e2d.config.internal.values;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.config.Configuration.Compression;
import sh.crit.e2d.config.Configuration.Format;
import sh.crit.e2d.config.Configuration.Keep;
import sh.crit.e2d.config.Configuration.S3;
import sh.crit.e2d.config.Configuration.Snapshot;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.schema.Key;
import sh.crit.e2d.files.Spelling;

/** Reads the settings of backups and of S3. */
final class SnapshotValues {
  private static final Pattern REGION = Pattern.compile("[a-z0-9][a-z0-9-]{1,62}");
  private static final Pattern ROLE =
      Pattern.compile("arn:aws[a-z-]*:iam::[0-9]{12}:role/[\\w+=,.@/-]{1,512}");
  private static final Pattern SESSION = Pattern.compile("[\\w+=,.@-]{2,64}");

  private final ValueParser values;

  SnapshotValues(ValueParser values) {
    this.values = values;
  }

  /**
   * @param file the backup's URL
   * @param follow that of the primary's backup
   */
  Snapshot snapshot(Optional<String> file, Optional<String> follow) {
    if (follow.isPresent() && (file.isEmpty() || file.equals(follow))) {
      values.refuseSilently(
          Key.FOLLOW,
          "needs a snapshot.file with another URL, where this cluster keeps its own backups");
    }
    Duration changes = values.duration(Key.SNAPSHOT_DELTA_INTERVAL, true);
    return new Snapshot(
        interval(changes),
        file,
        values.parsed(Key.SNAPSHOT_COMPRESSION, SnapshotValues::compression),
        values.flag(Key.SNAPSHOT_ENCRYPTION),
        values.parsed(Key.SNAPSHOT_FORMAT, SnapshotValues::format),
        changes,
        values.duration(Key.SNAPSHOT_DRILL_INTERVAL, true),
        keep(),
        s3(),
        follow);
  }

  /** A default gives way to the interval of changes, which must be shorter. */
  private Duration interval(Duration changes) {
    Duration whole = values.duration(Key.SNAPSHOT_INTERVAL, true);
    return values.given(Key.SNAPSHOT_INTERVAL) || changes.compareTo(whole) < 0
        ? whole
        : changes.multipliedBy(2);
  }

  private Keep keep() {
    return new Keep(
        values.duration(Key.KEEP_ALL, true),
        values.duration(Key.KEEP_HOURLY, true),
        values.duration(Key.KEEP_DAILY, true),
        values.parsed(Key.KEEP_AT_LEAST, SnapshotValues::atLeast));
  }

  /** At least one, so that a node that was off for a long time still has a backup. */
  private static int atLeast(String text) {
    if (!MessageText.isDigits(text) || text.length() > 4 || Integer.parseInt(text) == 0) {
      throw new IllegalArgumentException("is not a number of backups; write one from 1 to 9999");
    }
    return Integer.parseInt(text);
  }

  /** In the Go version this is a boolean, and true means gzip. */
  private static Compression compression(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "none", "false", "no", "off" -> Compression.NONE;
      case "gzip", "true", "yes", "on" -> Compression.GZIP;
      case "zstd" -> Compression.ZSTD;
      default ->
          throw unknown(text, "is not a compression", "none, gzip or zstd", "none", "gzip", "zstd");
    };
  }

  private static Format format(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "sealed" -> Format.SEALED;
      case "e2d" -> Format.E2D;
      default ->
          throw unknown(
              text, "is not a format", "sealed, or e2d for the Go program", "sealed", "e2d");
    };
  }

  private static IllegalArgumentException unknown(
      String text, String what, String right, String... known) {
    String near =
        Spelling.nearest(text, List.of(known))
            .map(word -> "did you mean " + word + "? Write ")
            .orElse("write ");
    return new IllegalArgumentException(what + "; " + near + right);
  }

  private S3 s3() {
    return new S3(
        endpoint(),
        values.parsed(Key.S3_REGION, "", SnapshotValues::region),
        values.flag(Key.S3_PATH_STYLE),
        values.parsed(Key.S3_ROLE_ARN, "", SnapshotValues::role),
        values.parsed(Key.S3_ROLE_SESSION_NAME, "", SnapshotValues::session));
  }

  private Optional<URI> endpoint() {
    if (values.holds(Key.S3_ENDPOINT, "@")) {
      // Does not repeat the value, because it may contain a password.
      values.refuseSilently(
          Key.S3_ENDPOINT,
          "contains credentials; set them in the environment, for example E2D_AWS_SECRET_KEY");
      return Optional.empty();
    }
    return values.parsed(Key.S3_ENDPOINT, Optional.empty(), SnapshotValues::endpoint);
  }

  private static Optional<URI> endpoint(String text) {
    if (text.replaceFirst("^[a-z]+://", "").matches("[^/]*_.*")) {
      throw new IllegalArgumentException(
          "has an underscore in its host, which URLs do not allow; write the server's address, or"
              + " give it another name");
    }
    try {
      URI uri = new URI(text);
      boolean http = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
      boolean reachable = uri.getHost() != null && uri.getPort() != 0 && uri.getPort() <= 0xffff;
      if (http && reachable && text.matches("https?://[^/?#]+/?")) {
        return Optional.of(uri);
      }
      throw notAnEndpoint();
    } catch (URISyntaxException e) {
      throw notAnEndpoint();
    }
  }

  private static IllegalArgumentException notAnEndpoint() {
    return new IllegalArgumentException(
        "is not an S3 endpoint; write https://HOST or https://HOST:PORT");
  }

  private static String region(String text) {
    return matching(
        text, REGION, "is not a region; write its name as in a URL, for example eu-central-1");
  }

  private static String role(String text) {
    return matching(
        text, ROLE, "is not the ARN of a role; write arn:aws:iam::ACCOUNT:role/NAME, 12 digits");
  }

  private static String session(String text) {
    return matching(
        text, SESSION, "is not a name for a session; use 2 to 64 letters, digits and _+=,.@-");
  }

  private static String matching(String text, Pattern pattern, String otherwise) {
    if (!pattern.matcher(text).matches()) {
      throw new IllegalArgumentException(otherwise);
    }
    return text;
  }
}
