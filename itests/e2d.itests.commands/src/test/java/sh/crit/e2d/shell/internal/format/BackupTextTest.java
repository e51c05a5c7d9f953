package sh.crit.e2d.shell.internal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.shell.internal.FakeSnapshots;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.snapshot.internal.command.BackupText;
import sh.crit.e2d.spi.command.TextLayout;

class BackupTextTest {
  private static final BackupView SEALED = FakeSnapshots.SEALED;
  private static final BackupView OLD = FakeSnapshots.OLD;
  private static final String ABOUT_SEALED =
      """
      backup         000000000000126c-5f3a
      made           2026-01-02T03:04:05Z
      revision       4716
      size           20.0 KiB
      stored size    5.1 KiB
      compression    zstd
      encryption     sealed, key k1
      cluster        cdf818194e3a8c32
      etcd           3.5.30
      verified       2026-01-02T03:05:00Z
      restore test   never
      sha256         9f86d081884c7d65
      url            s3://bucket/etcd.d/000000000000126c-5f3a\
      """;

  @Test
  void formatsAListAsATable() {
    assertEquals(
        """
        ID                      AGE  REVISION   STORED  CHECKED   CLUSTER           NODE
        000000000000126c-5f3a   3 h      4716  5.1 KiB  verified  cdf818194e3a8c32  -
        snapshot.tar.gz        30 h         -  8.0 KiB  never     -                 -\
        """,
        BackupText.all(
            List.of(SEALED, OLD), TextLayout.PLAIN.at(Instant.parse("2026-01-02T06:04:05Z"))));
    assertEquals("no backups yet", BackupText.all(List.of(), TextLayout.PLAIN));
  }

  @Test
  void namesTheNodeThatMadeABackup() {
    BackupView other =
        new BackupView("other", "", "", 7, 0, 0, "", "", "", "", "c2", "", "", "", "", "n2", false);
    String list = BackupText.all(List.of(SEALED, other), TextLayout.PLAIN);

    assertEquals(
        List.of("NODE", "-", "n2"),
        list.lines().map(line -> line.substring(line.lastIndexOf(' ') + 1)).toList());
    assertTrue(BackupText.one(other, TextLayout.PLAIN).contains("made by        n2"));
  }

  @Test
  void marksDivergedBackups() {
    BackupView clone =
        new BackupView("other", "", "", 7, 0, 0, "", "", "", "", "c2", "", "", "", "", "n2", true);
    List<String> lines = BackupText.all(List.of(SEALED, clone), TextLayout.PLAIN).lines().toList();

    assertEquals(
        List.of(false, false, true, false, true),
        lines.stream().map(line -> line.contains("diverged")).toList());
    assertTrue(BackupText.one(clone, TextLayout.PLAIN).contains("c2 (diverged)"));
    assertTrue(clone.whoseFor("c2").contains("diverged"));
  }

  @Test
  void listEndsWithUnusableBackups() {
    BackupView notes = FakeSnapshots.NOTES;
    assertEquals(
        """
        ID      AGE  REVISION   STORED  CHECKED  CLUSTER  NODE
        newest    -         -  8.0 KiB  problem  -        -

        newest: s3://bucket/etcd: is no backup\
        """,
        BackupText.all(List.of(notes), TextLayout.PLAIN));
    assertTrue(
        BackupText.one(notes, TextLayout.PLAIN).contains("\nproblem        s3://bucket/etcd: is"));
  }

  @Test
  void omitsUnknownValuesOfABackup() {
    assertEquals(ABOUT_SEALED, BackupText.one(SEALED, TextLayout.PLAIN));
    assertEquals(
        """
        backup         snapshot.tar.gz
        made           2025-12-31T23:59:59Z
        stored size    8.0 KiB
        compression    gzip
        encryption     e2d
        verified       never
        restore test   never
        url            s3://bucket/snapshot.tar.gz\
        """,
        BackupText.one(OLD, TextLayout.PLAIN));
  }

  @Test
  void stateBeginsWithItsProblem() {
    assertEquals(
        """
        stored at      s3://bucket/etcd
        next backup    2026-01-02T03:09:05Z
        restorable     any point in time from 2025-12-26T03:04:05Z to 2026-01-02T03:04:55Z
        later changes  3.0 MiB since the last full backup
        restore time   about 42 s, scaled from the restore test of 2026-01-01T04:00:00Z
        last 24 hours  1.0 GiB uploaded, 2.0 GiB downloaded, 12,345 requests; \
        complete only since 2026-01-01T09:00:00Z; without n3

        """
            + ABOUT_SEALED,
        BackupText.state(
            BackupText.State.of(
                new FakeSnapshots().state, FakeSnapshots.OUTLOOK, "", Optional.empty()),
            TextLayout.PLAIN));
    assertEquals(
        """
        problem        access is denied
        stored at      s3://bucket/etcd
        next backup    not scheduled on this node; only one node takes the backups
        backup         none known to this node\
        """,
        BackupText.state(
            new BackupText.State(
                "s3://bucket/etcd",
                Optional.empty(),
                "access is denied",
                "",
                "",
                Optional.empty(),
                Optional.empty(),
                "",
                Optional.empty()),
            TextLayout.PLAIN));
  }

  @Test
  void formatsARestoreTest() {
    assertEquals(
        """
        restore test passed in 12 s
        store          s3://bucket/etcd
        node           alpha
        last write     2026-01-02T03:04:55Z
        revision       4716
        keys           12
        hash           1f2e3d4c
        compared       revision, keys and hash

        """
            + ABOUT_SEALED,
        BackupText.testRestored(SampleViews.testRestored(), TextLayout.PLAIN));
  }

  @Test
  void distinguishesDeletedFromToBeDeleted() {
    String would = BackupText.pruned(new BackupText.Pruned(true, List.of(OLD)), TextLayout.PLAIN);
    assertTrue(would.startsWith("would be deleted: 1 backup\nID "), would);
    String gone =
        BackupText.pruned(new BackupText.Pruned(false, List.of(OLD, SEALED)), TextLayout.PLAIN);
    assertTrue(gone.startsWith("deleted: 2 backups\nID "), gone);
    assertTrue(gone.contains("\nsnapshot.tar.gz "), gone);
  }

  @Test
  void showsWhereABackupWasUnpacked() {
    assertEquals(
        """
        unpacked: a single etcd can be started on this data directory
        data directory /var/new

        """
            + ABOUT_SEALED,
        BackupText.unpacked(new BackupText.Unpacked("/var/new", SEALED), TextLayout.PLAIN));
  }

  @Test
  void storeCannotControlTheTerminal() {
    BackupView evil =
        new BackupView(
            "a\u001b[2J\nb",
            "u\u001b",
            "t\u001b",
            1,
            1,
            1,
            "s\u001b",
            "c\u001b",
            "e\u001b",
            "k\u001b",
            "i\u001b",
            "v\u001b",
            "t\u001b",
            "d\u001b",
            "p\u001b",
            "",
            false);
    assertFalse(BackupText.one(evil, TextLayout.PLAIN).contains("\u001b"));
    assertFalse(BackupText.all(List.of(evil), TextLayout.PLAIN).contains("\u001b"));
    assertFalse(
        BackupText.state(
                new BackupText.State(
                    "u\u001b",
                    Optional.of(evil),
                    "p\u001b",
                    "n\u001b",
                    "r\u001b",
                    Optional.empty(),
                    Optional.empty(),
                    "",
                    Optional.empty()),
                TextLayout.PLAIN)
            .contains("\u001b"));
  }
}
