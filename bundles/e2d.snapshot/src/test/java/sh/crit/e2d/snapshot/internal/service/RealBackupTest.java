package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots.TestRestore;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.CtlEtcd;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;
import sh.crit.e2d.snapshot.internal.testing.NoChanges;
import sh.crit.e2d.snapshot.internal.testing.RealParts;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.storage.file.internal.FileStorage;

/** Backups of a real etcd, restored with etcd's own tools. */
@Tag("long")
class RealBackupTest {
  @TempDir Path dir;

  private BackupNode node(RealParts parts, BackupFormat form, String name) throws IOException {
    Files.createDirectories(dir.resolve(name));
    String url = dir.resolve(name).resolve("etcd.snapshot").toUri().toString();
    return node(parts, form, new FileStorage(), url, dir.resolve("data-" + name));
  }

  static BackupNode node(
      RealParts parts, BackupFormat form, StorageProvider storage, String url, Path dataDir) {
    Stores stores = new Stores();
    stores.add(storage);
    return new BackupNode(
        new BackupSettings(
            url,
            Duration.ofMinutes(5),
            form,
            SampleSnapshots.keys(),
            new NodeFiles(dataDir),
            "own",
            Duration.ZERO,
            Bench.DEFAULT_RETENTION,
            Duration.ZERO,
            false,
            Duration.ZERO,
            false,
            new NodeFiles(dataDir).database(),
            Optional.empty(),
            FileSettings.OFF,
            InheritedEncryption.DECIDED,
            StoreSlot.only()),
        new NodeParts(
            stores,
            parts,
            parts,
            parts,
            new NoChanges(),
            SampleSnapshots.CIPHER,
            () -> true,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false),
        2,
        new ManualTiming(),
        new Random(3));
  }

  /** The member's hash at the backup's revision equals that of the restored etcd. */
  @Test
  void aTestRestoreOfARealBackupComparesAndSucceeds() throws Exception {
    try (CtlEtcd etcd = new CtlEtcd(dir.resolve("etcd"), dir, true)) {
      RealParts parts = new RealParts(etcd, dir);
      for (int i = 0; i < 20; i++) {
        etcd.ctl("put", "key-" + i % 7, "value-" + i);
      }
      etcd.ctl("del", "key-3");
      etcd.ctl("compact", "9");
      for (BackupFormat form :
          List.of(
              BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE),
              BackupFormat.unpadded(
                  BackupFormat.Family.OWN, false, new CompressionSettings(Compression.ZSTD, 1)),
              BackupFormat.unpadded(
                  BackupFormat.Family.E2D, true, new CompressionSettings(Compression.GZIP, 1)))) {
        String name = "store-" + form.family() + form.encrypted();
        BackupNode node = node(parts, form, name);
        BackupView made = node.service().make(false, line -> {});
        etcd.ctl("put", "later", "than the backup " + name);

        TestRestore testRestore = node.service().testRestore("", line -> {});

        assertEquals(made.revision(), testRestore.revision());
        assertEquals(made.id(), testRestore.backup().id());
        String sidecar =
            Files.readString(
                dir.resolve(name).resolve("etcd.snapshot.history/" + made.id() + ".json"));
        assertTrue(sidecar.contains("\"compared\": true"), sidecar);
      }
    }
  }

  @Test
  void anUnpackedBackupServesItsKeys() throws Exception {
    BackupNode node;
    Path unpacked = dir.resolve("unpacked");
    try (CtlEtcd etcd = new CtlEtcd(dir.resolve("etcd"), dir, true)) {
      RealParts parts = new RealParts(etcd, dir);
      etcd.ctl("put", "greeting", "hello");
      node =
          node(
              parts,
              BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE),
              "store");
      BackupView made = node.service().make(false, line -> {});
      assertEquals(Optional.of(made.id()), node.offers().newest().map(offer -> offer.id()));
      etcd.ctl("put", "greeting", "too late");
      node.service().unpack("", null, unpacked, line -> {});
    }
    try (CtlEtcd restored = new CtlEtcd(unpacked, dir, false)) {
      assertTrue(restored.ctl("get", "greeting").contains("hello"));
    }
  }

  /** They do not change the revision. */
  @Test
  void anOrderedBackupHasTheLatestUsersOfEtcd() throws Exception {
    try (CtlEtcd etcd = new CtlEtcd(dir.resolve("etcd"), dir, true)) {
      BackupNode node =
          node(
              new RealParts(etcd, dir),
              BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE),
              "store");
      etcd.ctl("put", "greeting", "hello");
      String first = node.service().make(false, line -> {}).id();
      assertEquals(first, node.service().make(false, line -> {}).id());
      etcd.ctl("user", "add", "new:password");
      assertNotEquals(first, node.service().make(false, line -> {}).id());
    }
  }

  /** Does what core does with an offer: fetch it, then restore it as a member of a new cluster. */
  @Test
  void etcdsToolRestoresAFetchedBackup() throws Exception {
    try (CtlEtcd etcd = new CtlEtcd(dir.resolve("etcd"), dir, true)) {
      RealParts parts = new RealParts(etcd, dir);
      etcd.ctl("put", "greeting", "hello");
      for (BackupFormat form : SampleSnapshots.forms()) {
        String name = "f" + form.hashCode();
        BackupNode node = node(parts, form, name);
        BackupView made = node.service().make(false, line -> {});
        Path database = dir.resolve(name + ".db");
        var fetched = node.offers().fetch(made.id(), database);
        assertEquals(Files.size(database), fetched.bytes());
        assertEquals(form.family() == BackupFormat.Family.OWN, fetched.hashed());
        parts.restore(
            EtcdRestore.Request.keepingLeases(
                database,
                fetched.hashed(),
                dir.resolve(name + "-data"),
                "m1",
                List.of(new Ballot.InitialMember("m1", "http://127.0.0.1:1")),
                name,
                0));
        assertTrue(Files.exists(dir.resolve(name + "-data/member/snap/db")));
      }
    }
  }
}
