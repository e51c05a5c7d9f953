package sh.crit.e2d.config.internal.values;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.BackupInterval;
import sh.crit.e2d.config.ValueTypes.Compression;
import sh.crit.e2d.config.ValueTypes.Format;

/** Finds backup settings that contradict each other or have no effect. */
final class BackupContradictions {
  private static final Duration MAX_AUTO_DELTA = Duration.ofHours(1);

  private final ValueParser values;

  BackupContradictions(ValueParser values) {
    this.values = values;
  }

  void check(Configuration configuration) {
    encryption(configuration);
    compression(configuration);
    compressEncrypted(configuration);
    deltas(configuration);
    noBackups(configuration);
    s3(configuration);
    bucket(configuration);
  }

  private void encryption(Configuration configuration) {
    boolean keyFile = values.given(Keys.SNAPSHOT_KEY_FILE);
    boolean e2d = configuration.get(Keys.SNAPSHOT_FORMAT) == Format.E2D;
    String caKey = values.problems().nameOf(Keys.CA_KEY);
    if (!configuration.get(Keys.SNAPSHOT_ENCRYPTION)) {
      if (keyFile && values.isValid(Keys.SNAPSHOT_ENCRYPTION)) {
        values.warn(
            Keys.SNAPSHOT_KEY_FILE,
            "only decrypts, because snapshot.encryption is false; remove that to encrypt new backups");
      }
    } else if (values.given(Keys.CA_KEY)) {
      if (keyFile && e2d) {
        values.warn(
            Keys.SNAPSHOT_KEY_FILE,
            "only decrypts, because snapshot.format e2d encrypts with "
                + caKey
                + "; remove snapshot.format to use it");
      }
    } else if (e2d) {
      values.refuse(
          Keys.SNAPSHOT_FORMAT,
          "e2d encrypts only with " + caKey + "; set that key, or remove snapshot.format");
    } else if (!keyFile) {
      values.refuse(
          Keys.SNAPSHOT_ENCRYPTION,
          "true needs a key; set snapshot.keyFile to a file from e2d keys generate, or set "
              + caKey
              + (values.isRemembered(Keys.SNAPSHOT_ENCRYPTION)
                  ? ", or set snapshot.encryption to false"
                  : ""));
    }
  }

  private void compression(Configuration configuration) {
    if (configuration.get(Keys.SNAPSHOT_COMPRESSION) != Compression.ZSTD) {
      return;
    }
    if (configuration.get(Keys.SNAPSHOT_FORMAT) == Format.E2D) {
      values.refuse(
          Keys.SNAPSHOT_COMPRESSION,
          "zstd is not supported by criticalstack/e2d; write gzip, or remove snapshot.format");
    } else if (configuration.get(Keys.SNAPSHOT_ENCRYPTION)
        && !configuration.get(Keys.COMPRESS_ENCRYPTED)) {
      values.warn(
          Keys.SNAPSHOT_COMPRESSION,
          "has no effect on encrypted backups; remove it, or set snapshot.compressEncrypted");
    }
  }

  private void compressEncrypted(Configuration configuration) {
    if (!configuration.get(Keys.COMPRESS_ENCRYPTED) || !values.isValid(Keys.SNAPSHOT_ENCRYPTION)) {
      return;
    }
    if (!configuration.get(Keys.SNAPSHOT_ENCRYPTION)) {
      values.warn(
          Keys.COMPRESS_ENCRYPTED,
          "has no effect without snapshot.encryption; to compress backups that are not encrypted, set snapshot.compression");
    } else if (configuration.get(Keys.SNAPSHOT_FORMAT) == Format.E2D) {
      values.refuse(
          Keys.COMPRESS_ENCRYPTED,
          "true is not supported by criticalstack/e2d; remove it, or remove snapshot.format");
    } else if (values.isValid(Keys.SNAPSHOT_COMPRESSION)
        && configuration.get(Keys.SNAPSHOT_COMPRESSION) == Compression.NONE) {
      values.warn(
          Keys.COMPRESS_ENCRYPTED,
          "has no effect with snapshot.compression none; remove one of the two");
    }
  }

  private void deltas(Configuration configuration) {
    Key<Duration> key = Keys.SNAPSHOT_DELTA_INTERVAL;
    if (!values.isValid(key) || !values.isValid(Keys.SNAPSHOT_INTERVAL)) {
      return;
    }
    Duration deltas = configuration.get(key);
    BackupInterval interval = configuration.get(Keys.SNAPSHOT_INTERVAL);
    if (interval.auto()) {
      auto(configuration, deltas);
    } else if (deltas.isZero()) {
      if (!configuration.get(Keys.KEEP_CHANGES).isZero()) {
        values.warn(
            Keys.KEEP_CHANGES,
            "keeps nothing new, because incremental backups are disabled; set neither snapshot.interval nor snapshot.deltaInterval to 0");
      }
    } else if (interval.period().isZero()) {
      values.refuse(
          key,
          "needs scheduled backups, which snapshot.interval 0 disables; remove one of the two");
    } else if (deltas.compareTo(interval.period()) >= 0) {
      values.refuse(
          key,
          "%s is not less than snapshot.interval, %s; write less, for example 2s"
              .formatted(GoDuration.format(deltas), GoDuration.format(interval.period())));
    }
  }

  private void auto(Configuration configuration, Duration deltas) {
    if (deltas.isZero()) {
      values.refuse(
          Keys.SNAPSHOT_DELTA_INTERVAL,
          "0 disables incremental backups, but snapshot.interval auto relies on them; remove it, or set snapshot.interval to a duration such as 5m");
    } else if (deltas.compareTo(MAX_AUTO_DELTA) > 0) {
      values.refuse(
          Keys.SNAPSHOT_DELTA_INTERVAL,
          GoDuration.format(deltas)
              + " is too long for snapshot.interval auto; write at most 1h, for example 10s");
    }
    if (configuration.get(Keys.SNAPSHOT_FORMAT) == Format.E2D) {
      values.warn(
          Keys.SNAPSHOT_INTERVAL,
          "auto leaves criticalstack/e2d, which cannot restore incremental backups, a backup that is up to a day old; write 5m as long as you need snapshot.format e2d");
    }
  }

  private void noBackups(Configuration configuration) {
    boolean none =
        configuration.get(Keys.SNAPSHOT_FILE).isEmpty() && values.isValid(Keys.SNAPSHOT_FILE);
    Keys.all().stream()
        .filter(key -> none && key.fullName().startsWith("snapshot.") && values.given(key))
        .filter(key -> !values.isOff(key))
        .findFirst()
        .ifPresent(key ->
            values.warn(
                key,
                "has no effect: no backups are taken without snapshot.file; set it to the URL"
                    + " of the backup"));
  }

  private void s3(Configuration configuration) {
    Optional<String> url =
        configuration.get(Keys.SNAPSHOT_FILE).filter(any -> values.isValid(Keys.SNAPSHOT_FILE));
    List<String> inS3 =
        Stream.of(
                Keys.SNAPSHOT_FILE,
                Keys.SNAPSHOT_SECONDARY,
                Keys.BUNDLE_URL,
                Keys.FOLLOW,
                Keys.RESTORE_FROM)
            .flatMap(key -> configuration.get(key).stream())
            .filter(any -> any.startsWith("s3://"))
            .toList();
    Predicate<Key<?>> given = key -> values.given(key) && values.isValid(key);
    if (configuration.inSpaces()) {
      Stream.of(Keys.S3_REGION, Keys.S3_ROLE_ARN, Keys.S3_ENCRYPTION, Keys.S3_KMS_KEY_ID)
          .filter(given)
          .forEach(key -> values.warn(key, "has no effect with DigitalOcean Spaces; remove it"));
    } else if (url.isPresent() && inS3.stream().allMatch(any -> any.contains("?"))) {
      String why =
          inS3.isEmpty()
              ? "has no effect without an s3:// URL in snapshot.file"
              : "has no effect on a URL that has settings of its own; write it into the URL";
      BackupUrl.S3_KEYS.stream()
          .filter(given.and(key -> !key.equals(Keys.S3_ROLE_SESSION_NAME)))
          .forEach(key -> values.warn(key, why));
    }
    if (given.test(Keys.S3_KMS_KEY_ID) && configuration.get(Keys.S3_ENCRYPTION).equals("AES256")) {
      values.refuse(Keys.S3_ENCRYPTION, "is AES256, which takes no kmsKeyId; write aws:kms");
    }
  }

  /** Warns about uppercase letters in a bucket name, which only some old buckets have. */
  private void bucket(Configuration configuration) {
    configuration
        .get(Keys.SNAPSHOT_FILE)
        .filter(url -> url.startsWith("s3://") && values.isValid(Keys.SNAPSHOT_FILE))
        .map(url -> url.substring("s3://".length()).split("[/?]", 2)[0])
        .filter(name -> !name.equals(name.toLowerCase(Locale.ROOT)))
        .ifPresent(name ->
            values.warn(
                Keys.SNAPSHOT_FILE,
                "specifies the bucket "
                    + name
                    + ", but buckets created since 2018 have lowercase names; check whether it is "
                    + name.toLowerCase(Locale.ROOT)));
  }
}
