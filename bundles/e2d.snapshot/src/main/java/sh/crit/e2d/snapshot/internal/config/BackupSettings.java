package sh.crit.e2d.snapshot.internal.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * How this node makes and keeps backups. An interval of zero disables the corresponding work.
 *
 * @param url the URL of the store
 * @param interval how often the backups are brought up to date
 * @param keys the keys that encrypt and decrypt backups
 * @param files the paths of the node's files, including temporary ones
 * @param clientUrl the client URL of the node's own etcd
 * @param testRestoreInterval the time between restore tests
 * @param deltaInterval the time between two incremental backups (changes)
 * @param auto whether full backups are made only when worthwhile, with incremental backups in
 *     between
 * @param keepChanges for how long any revision can be restored; zero to keep incremental backups
 *     only as long as their full backup
 * @param companion whether the cluster is externally managed, in which case the client URL is
 *     ignored
 * @param database the member's database file, which need not exist
 * @param restoreFrom the backup store of another cluster, from which this cluster gets its initial
 *     data
 */
public record BackupSettings(
    String url,
    Duration interval,
    BackupFormat form,
    KeyRing keys,
    NodeFiles files,
    String clientUrl,
    Duration testRestoreInterval,
    RetentionPolicy retention,
    Duration deltaInterval,
    boolean auto,
    Duration keepChanges,
    boolean companion,
    Path database,
    Optional<String> restoreFrom,
    FileSettings controlPlane,
    InheritedEncryption inheritance,
    StoreSlot slot) {

  /** Both compressions use their fastest level, to leave the CPU to etcd. */
  private static final CompressionSettings GZIP = new CompressionSettings(Compression.GZIP, 1);

  private static final CompressionSettings ZSTD = new CompressionSettings(Compression.ZSTD, 1);

  private static final Duration AUTO_DELTA_INTERVAL = Duration.ofSeconds(10);
  private static final Duration AUTO_KEEP_CHANGES = Duration.ofDays(7);
  private static final long NOT_SET = -1;

  /**
   * Creates the settings of each store from the properties in OSGi Config Admin.
   *
   * @param memory the facts that the node has recorded; empty for a command that runs without a
   *     node
   * @throws E2dException BAD_CONFIGURATION with the name of the invalid configuration key
   */
  public static List<BackupSettings> of(
      SnapshotConfig config, Optional<NodeMemory> memory, SnapshotCipher cipher)
      throws E2dException {
    if (config.secondary().isEmpty()) {
      return List.of(of(config, StoreSlot.only(), memory, cipher));
    }
    List<StoreSlot> slots = StoreSlot.pair(config.url(), config.secondary());
    return List.of(
        of(config, slots.get(0), memory, cipher), of(config, slots.get(1), memory, cipher));
  }

  private static BackupSettings of(
      SnapshotConfig config, StoreSlot slot, Optional<NodeMemory> memory, SnapshotCipher cipher)
      throws E2dException {
    KeyRing keys = keys(config, cipher);
    Duration interval = interval("snapshot.interval", config.intervalMillis());
    Duration testRestores = interval("snapshot drill interval", config.drillIntervalMillis());
    Duration deltas = interval("snapshot.deltaInterval", config.deltaIntervalMillis());
    if (interval.isZero() && config.intervalAuto()) {
      throw wrong(
          "snapshot.interval", "auto", "needs an intervalMillis above 0; omit intervalMillis");
    }
    if (interval.isZero() && !deltas.isZero()) {
      throw wrong(
          "snapshot.deltaInterval",
          config.deltaIntervalMillis() + " ms",
          "needs backups, but snapshot.interval is 0");
    }
    NodeFiles files = new NodeFiles(Path.of(config.dataDir()));
    return new BackupSettings(
        slot.isSecond() ? config.secondary() : config.url(),
        interval,
        form(config),
        keys,
        files,
        config.clientUrl(),
        testRestores,
        retention(config),
        deltas.isZero() && config.intervalAuto() ? AUTO_DELTA_INTERVAL : deltas,
        config.intervalAuto(),
        keepChanges(config),
        config.companion(),
        config.database().isEmpty() ? files.database() : Path.of(config.database()),
        Optional.of(config.restoreFrom()).filter(url -> !url.isEmpty() && !slot.isSecond()),
        controlPlane(config),
        new InheritedEncryption(
            memory.filter(any -> config.encryptionUndecided()).map(NodeMemory::encryption),
            keys.canEncrypt()),
        slot);
  }

  private static KeyRing keys(SnapshotConfig config, SnapshotCipher cipher) throws E2dException {
    SealFormat format = config.format().equals("e2d") ? SealFormat.E2D : SealFormat.SEALED;
    KeyRing keys = new KeyRing(cipher, file(config.keyFile()), file(config.caKey()), format);
    if (config.encryption() && !keys.canEncrypt()) {
      throw wrong("snapshot.encryption", "true", "needs snapshot.keyFile or caKey");
    }
    return keys;
  }

  private static Optional<Path> file(String path) {
    return path.isEmpty() ? Optional.empty() : Optional.of(Path.of(path));
  }

  private static FileSettings controlPlane(SnapshotConfig config) throws E2dException {
    if (config.saveFiles() && !config.encryption()) {
      throw wrong("companion.saveFiles", "true", "needs snapshot.encryption");
    }
    return new FileSettings(
        config.saveFiles(),
        config.companionOf(),
        Stream.of(config.extraPaths()).filter(path -> !path.isEmpty()).map(Path::of).toList());
  }

  private static Duration keepChanges(SnapshotConfig config) throws E2dException {
    if (config.keepChangesMillis() == NOT_SET) {
      return config.intervalAuto() ? AUTO_KEEP_CHANGES : Duration.ZERO;
    }
    return interval("snapshot.keep.changes", config.keepChangesMillis());
  }

  private static Duration interval(String key, long millis) throws E2dException {
    if (millis < 0) {
      throw wrong(key, millis + " ms", "is negative");
    }
    return Duration.ofMillis(millis);
  }

  private static BackupFormat form(SnapshotConfig config) throws E2dException {
    BackupFormat.Family family =
        switch (config.format()) {
          case "sealed" -> BackupFormat.Family.OWN;
          case "e2d" -> BackupFormat.Family.E2D;
          default -> throw wrong("snapshot.format", config.format(), "must be sealed or e2d");
        };
    CompressionSettings packing =
        switch (config.compression()) {
          case "none" -> CompressionSettings.NONE;
          case "gzip" -> GZIP;
          case "zstd" -> ZSTD;
          default ->
              throw wrong(
                  "snapshot.compression", config.compression(), "must be none, gzip or zstd");
        };
    if (family == BackupFormat.Family.E2D && packing.compression() == Compression.ZSTD) {
      throw wrong(
          "snapshot.compression",
          "zstd",
          "cannot be read by the Go version of e2d; use gzip with format e2d");
    }
    if (family == BackupFormat.Family.E2D && config.encryption() && config.compressEncrypted()) {
      throw wrong("snapshot.compressEncrypted", "true", "cannot be read by the Go version of e2d");
    }
    boolean padded =
        config.encryption()
            && config.compressEncrypted()
            && packing.compression() != Compression.NONE;
    return new BackupFormat(family, config.encryption(), packing, padded);
  }

  private static RetentionPolicy retention(SnapshotConfig config) throws E2dException {
    try {
      return new RetentionPolicy(
          Duration.ofMillis(config.keepAllMillis()),
          Duration.ofMillis(config.keepHourlyMillis()),
          Duration.ofMillis(config.keepDailyMillis()),
          config.keepAtLeast());
    } catch (IllegalArgumentException e) {
      throw wrong("snapshot retention", "as configured", "is invalid: " + e.getMessage());
    }
  }

  private static E2dException wrong(String key, String value, String what) {
    return Failures.about(
        ErrorCode.BAD_CONFIGURATION, "snapshot.config", key, "'" + value + "' " + what);
  }

  /** Whether the backup store is a directory, in which case each node may have its own. */
  public boolean isFolder() {
    return url.startsWith("file:");
  }

  /** The properties in Config Admin. Durations are in milliseconds. */
  @ObjectClassDefinition(name = "e2d backups", description = "Location and format of backups")
  public @interface SnapshotConfig {
    @AttributeDefinition(description = "snapshot.file: the URL of the newest backup")
    String url();

    @AttributeDefinition(
        description = "snapshot.secondary: the URL in a second store; empty for none")
    String secondary() default "";

    @AttributeDefinition(
        description =
            "another cluster's store that is restored while this one has no backup; empty for none")
    String restoreFrom() default "";

    @AttributeDefinition(description = "time between backups; 0 for manual backups only")
    long intervalMillis() default 300_000;

    @AttributeDefinition(description = "none, gzip or zstd")
    String compression() default "gzip";

    @AttributeDefinition(description = "whether backups are encrypted; needs keyFile or caKey")
    boolean encryption();

    @AttributeDefinition(description = "whether snapshot.encryption is left to the data's backups")
    boolean encryptionUndecided();

    @AttributeDefinition(
        description = "sealed, or e2d for backups that the Go version of e2d can restore")
    String format() default "sealed";

    @AttributeDefinition(description = "PEM file of the CA's key; empty for none")
    String caKey() default "";

    @AttributeDefinition(description = "file with one backup key per line; empty for none")
    String keyFile() default "";

    @AttributeDefinition(description = "the data directory, absolute")
    String dataDir();

    @AttributeDefinition(description = "client URL of this node's own etcd")
    String clientUrl();

    @AttributeDefinition(description = "time between restore tests; 0 for none")
    long drillIntervalMillis();

    @AttributeDefinition(description = "how long every backup is kept")
    long keepAllMillis() default 3_600_000;

    @AttributeDefinition(description = "how long one backup an hour is kept")
    long keepHourlyMillis() default 86_400_000;

    @AttributeDefinition(description = "how long one backup a day is kept")
    long keepDailyMillis() default 2_592_000_000L;

    @AttributeDefinition(description = "how many verified backups are kept regardless of age")
    int keepAtLeast() default 3;

    @AttributeDefinition(
        description = "how soon changes are stored between backups, for example 2000; 0 for never")
    long deltaIntervalMillis();

    @AttributeDefinition(
        description =
            "snapshot.interval auto: full backups only when needed; a deltaIntervalMillis of 0 then means 10 s")
    boolean intervalAuto() default false;

    @AttributeDefinition(
        description =
            "how long any revision can be restored; -1 for 7 days with intervalAuto, and else 0")
    long keepChangesMillis() default NOT_SET;

    @AttributeDefinition(description = "whether data may be compressed before it is encrypted")
    boolean compressEncrypted() default false;

    @AttributeDefinition(description = "whether etcd is externally managed")
    boolean companion() default false;

    @AttributeDefinition(
        description = "on a companion, the database file of a member; empty for none")
    String database() default "";

    @AttributeDefinition(description = "whether a companion saves the control plane files")
    boolean saveFiles() default false;

    @AttributeDefinition(description = "companion.of: the system that runs etcd; may be empty")
    String companionOf() default "";

    @AttributeDefinition(description = "additional files and directories to save", required = false)
    String[] extraPaths() default {};
  }
}
