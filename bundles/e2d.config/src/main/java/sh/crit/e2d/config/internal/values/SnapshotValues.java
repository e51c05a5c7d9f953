package sh.crit.e2d.config.internal.values;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.BackupInterval;
import sh.crit.e2d.config.ValueTypes.Compression;
import sh.crit.e2d.config.ValueTypes.Format;
import sh.crit.e2d.config.internal.model.MessageText;

/** Reads the settings of backups and of S3. */
public final class SnapshotValues {
  private SnapshotValues() {}

  public static Optional<String> follow(ValueParser values, Key<?> key) {
    Optional<String> file = values.get(Keys.SNAPSHOT_FILE);
    Optional<String> follow = new BackupUrl(key, values).url();
    if (follow.isPresent()
        && (file.isEmpty()
            || BackupUrl.isSame(file.get(), follow.get(), values.get(Keys.S3_ENDPOINT)))) {
      values.refuse(
          key, "needs a snapshot.file with another URL, where this cluster keeps its own backups");
    }
    return follow;
  }

  /**
   * Reads {@code restoreFrom}, which starts this cluster as a copy of another one. The copy needs
   * its own backup store, or it would revert to the original's data whenever all its nodes lose
   * their data.
   */
  public static Optional<String> restoreFrom(ValueParser values, Key<?> key) {
    Optional<String> file = values.get(Keys.SNAPSHOT_FILE);
    Optional<String> source = new BackupUrl(key, values).url();
    if (source.isEmpty() || !values.isValid(key) || CompanionValues.isCompanion(values)) {
      return source;
    }
    if (values.get(Keys.FOLLOW).isPresent()) {
      values.refuse(
          key, "creates a writable copy, but follow creates a standby; remove one of them");
    } else if (file.isEmpty()) {
      values.refuse(
          key,
          "needs a snapshot.file, where the copy keeps its own backups; a local directory is enough");
    } else if (BackupUrl.isSame(file.get(), source.get(), values.get(Keys.S3_ENDPOINT))) {
      values.refuse(
          key,
          "is the same store as snapshot.file, so the copy would write to it; give the copy another snapshot.file");
    }
    return source;
  }

  /**
   * Reads the URL of the second store. A remembered one gives way to the keys that are set, so that
   * it can become the first store, and {@code snapshot.file: off} turns off both.
   */
  static Optional<String> secondary(ValueParser values, Key<?> key) {
    Optional<String> url = new BackupUrl(key, values).url();
    Optional<String> conflict =
        url.filter(any -> values.isValid(key)).flatMap(own -> conflict(values, own));
    if (conflict.isPresent() && values.isRemembered(key)) {
      values.draft().remove(key);
      return Optional.empty();
    }
    conflict.ifPresent(message -> values.refuse(key, message));
    return url;
  }

  private static Optional<String> conflict(ValueParser values, String secondary) {
    if (values.get(Keys.SNAPSHOT_FILE).isEmpty()) {
      return Optional.of(
          "needs a first store; set snapshot.file, or set snapshot.secondary to off");
    }
    Optional<URI> endpoint = values.get(Keys.S3_ENDPOINT);
    return Stream.of(Keys.SNAPSHOT_FILE, Keys.RESTORE_FROM, Keys.FOLLOW)
        .filter(other ->
            values.get(other).filter(url -> BackupUrl.isSame(url, secondary, endpoint)).isPresent())
        .findFirst()
        .map(other -> "is the same store as " + other + "; write another URL, or off");
  }

  /**
   * Reads the interval of full backups. The default is raised if necessary, so that it is longer
   * than the interval of incremental backups.
   */
  public static BackupInterval interval(ValueParser values, Key<?> key) {
    boolean auto = isAuto(values);
    if (values.given(key) && !auto) {
      return new BackupInterval(values.parsed(key, SnapshotValues::period), false);
    }
    Duration changes = values.get(Keys.SNAPSHOT_DELTA_INTERVAL);
    Duration usual = period(key.fallback());
    return new BackupInterval(changes.compareTo(usual) < 0 ? usual : changes.multipliedBy(2), auto);
  }

  /**
   * Reads the interval of incremental backups. The default is lowered if necessary, so that it is
   * shorter than the interval of full backups. If that interval is 0, the default is 0 too.
   */
  static Duration deltaInterval(ValueParser values, Key<?> key) {
    Duration deltas = values.read(key, Syntax.DURATION_OR_OFF);
    if (values.given(key) || !values.given(Keys.SNAPSHOT_INTERVAL) || isAuto(values)) {
      return deltas;
    }
    Duration full = values.get(Keys.SNAPSHOT_INTERVAL).period();
    return deltas.compareTo(full) < 0 ? deltas : Duration.ofMillis(full.toMillis() / 2);
  }

  private static Duration period(String text) {
    if (text.matches("\\p{Alpha}+") && !Syntax.NEVER.contains(text.toLowerCase(Locale.ROOT))) {
      throw unknown(text, "is not an interval", "auto, or a duration such as 5m or 1h30m", "auto");
    }
    return Syntax.duration(text, true);
  }

  /**
   * Whether the interval of full backups is {@code auto}. Also accepts {@code automatic}, because
   * other keys use that spelling.
   */
  private static boolean isAuto(ValueParser values) {
    return values
        .draft()
        .scalar(Keys.SNAPSHOT_INTERVAL)
        .filter(value -> value.text().matches("(?i)auto(matic)?"))
        .isPresent();
  }

  /**
   * Reads how long incremental backups are kept. The default of 7 days applies only if the interval
   * of full backups is {@code auto}. With a fixed interval, that default would also retain every
   * full backup of those 7 days.
   */
  static Duration keepChanges(ValueParser values, Key<?> key) {
    return isAuto(values) && !values.given(key)
        ? Duration.ofDays(7)
        : values.read(key, Syntax.DURATION_OR_OFF);
  }

  /**
   * Parses the minimum number of backups to keep. It is at least one, so that a node that was off
   * for a long time still has a backup.
   */
  public static int atLeast(String text) {
    if (!MessageText.isDigits(text) || text.length() > 4 || Integer.parseInt(text) == 0) {
      throw new IllegalArgumentException("is not a number of backups; write one from 1 to 9999");
    }
    return Integer.parseInt(text);
  }

  /**
   * Reads the compression. It defaults to zstd for encrypted backups if the user has explicitly
   * allowed compressing them.
   */
  public static Compression compression(ValueParser values, Key<?> key) {
    boolean implied =
        !values.given(key)
            && values.get(Keys.COMPRESS_ENCRYPTED)
            && values.get(Keys.SNAPSHOT_ENCRYPTION)
            && values.get(Keys.SNAPSHOT_FORMAT) == Format.SEALED;
    return implied ? Compression.ZSTD : values.parsed(key, SnapshotValues::compressionNamed);
  }

  /**
   * Parses the compression. Booleans are accepted as in e2d's Go version, where true means gzip.
   */
  private static Compression compressionNamed(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "none", "false", "no", "off" -> Compression.NONE;
      case "gzip", "true", "yes", "on" -> Compression.GZIP;
      case "zstd" -> Compression.ZSTD;
      default ->
          throw unknown(text, "is not a compression", "none, gzip or zstd", "none", "gzip", "zstd");
    };
  }

  public static Format format(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "sealed" -> Format.SEALED;
      case "e2d" -> Format.E2D;
      default ->
          throw unknown(
              text, "is not a format", "sealed, or e2d for criticalstack/e2d", "sealed", "e2d");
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

  public static Optional<URI> endpoint(ValueParser values, Key<?> key) {
    if (values.holds(key, "@")) {
      // The message omits the value, because it may contain a password.
      values.refuse(
          key, "contains credentials; set them in the environment, for example E2D_AWS_SECRET_KEY");
      return Optional.empty();
    }
    return values.parsed(key, Optional.empty(), SnapshotValues::server);
  }

  private static Optional<URI> server(String text) {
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
}
