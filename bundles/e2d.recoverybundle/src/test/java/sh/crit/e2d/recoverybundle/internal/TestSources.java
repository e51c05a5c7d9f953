package sh.crit.e2d.recoverybundle.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.storage.file.internal.FileStorage;

/** A node whose store of backups is a few files of random bytes. */
final class TestSources implements BundleSources {
  static final String PASSPHRASE = "correct horse battery stäple";
  static final String ID = "20260102T030405Z-9223372036854775807-0a1b2c3d";
  static final String BACKUP = "etcd.snapshot.history/" + ID + ".db";
  static final String CHANGES =
      "etcd.snapshot.deltas/" + ID + "/00000001-0000000000000000042.delta";

  final Path dir;
  final Path passphrase;
  final byte[] backup = new byte[200_001];
  String clusterId = "c1";
  boolean leads = true;
  long free = FreeSpace.UNKNOWN;
  Instant now = Instant.parse("2026-01-02T04:00:00Z");
  Consumer<Consumer<String>> copying = progress -> {};
  Runnable duringCopy = () -> {};

  TestSources(Path dir) throws IOException {
    this.dir = dir;
    this.passphrase = Files.writeString(dir.resolve("passphrase"), PASSPHRASE + "\n");
    Files.writeString(dir.resolve("ca.key"), "the key");
    new Random(1).nextBytes(backup);
  }

  BundleSettings settings() {
    return new BundleSettings(
        Optional.of(dir.resolve("second").toUri().toString()),
        Optional.of(passphrase),
        Duration.ofHours(24),
        2);
  }

  BundleMaker maker() {
    return new BundleMaker(this, this::settings, dir.resolve("work"), path -> free, () -> now);
  }

  @Override
  public Maker node() {
    return new Maker("n1", clusterId, leads, Map.of("e2d", "1.2.3"), Map.of("own.jar", "4.5"));
  }

  @Override
  public EffectiveConfiguration.Export configuration() {
    return new EffectiveConfiguration.Export(
        "dataDir: /data\n", Map.of("ca.key", dir.resolve("ca.key")));
  }

  @Override
  public Snapshots.Target newest(Consumer<String> progress) {
    return new Snapshots.Target(ID + "@50", 50, view(41), "", "");
  }

  private BackupView view(long revision) {
    return new BackupView(
        ID,
        "",
        "2026-01-02T03:04:05Z",
        revision,
        backup.length,
        backup.length,
        "",
        "none",
        "none",
        "",
        clusterId,
        "",
        "",
        "",
        "",
        "",
        false);
  }

  @Override
  public BackupView copy(String url, Consumer<String> progress) throws E2dException {
    try (Store store = open(url)) {
      for (String name : List.of(BACKUP, CHANGES, store.newest())) {
        try (Upload upload = store.write(name)) {
          upload.stream().write(name.equals(CHANGES) ? new byte[512] : backup);
          upload.complete(Condition.ABSENT);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    copying.accept(progress);
    duringCopy.run();
    return view(50);
  }

  @Override
  public Store open(String url) throws E2dException {
    return new FileStorage().open(url);
  }

  /** The visible and hidden names in a directory. */
  static List<String> names(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
