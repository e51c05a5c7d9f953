package sh.crit.e2d.snapshot.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;

/** For any damaged object, the result is its content or one clear failure. */
@Tag("long")
class HarmTest {
  private static final int ROUNDS = 150;
  private static final Set<ErrorCode> EXPECTED =
      Set.of(ErrorCode.SNAPSHOT_DAMAGED, ErrorCode.SNAPSHOT_UNSUPPORTED, ErrorCode.WRONG_KEY);

  private final byte[] database = SampleSnapshots.database(20);

  /**
   * A plain database without a hash proves nothing by itself; everything else does. Unused bytes,
   * like the time in a gzip header, may change without harm.
   */
  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void noDamagedObjectIsAccepted(BackupFormat form) throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    byte[] stored = SampleSnapshots.backup(form, snapshot);
    byte[] other =
        SampleSnapshots.backup(form, SampleSnapshots.withHash(SampleSnapshots.database(21)));
    byte[] whole = SampleSnapshots.restore(stored);
    boolean proves =
        form.family() == BackupFormat.Family.OWN
            || form.packing().compression() != Compression.NONE
            || form.encrypted();
    for (int seed = 0; seed < ROUNDS; seed++) {
      byte[] harmed = Harm.to(stored, other, new Random(seed));
      if (Arrays.equals(harmed, other)) {
        // Both begin alike, and another complete backup is valid too.
        continue;
      }
      try {
        boolean quick = seed % 2 == 0;
        Restore.Request order =
            new Restore.Request(
                SampleSnapshots.NAME,
                SampleSnapshots.keys(),
                OptionalLong.empty(),
                Optional.empty(),
                quick);
        byte[] restored = SampleSnapshots.restore(order, harmed);
        if (proves) {
          assertArrayEquals(whole, restored, form + " seed " + seed);
        }
      } catch (E2dException e) {
        assertClear(e, form + " seed " + seed);
      }
    }
  }

  /** The catalog's data proves a plain database too. */
  @Test
  void theSidecarProvesABareDatabase() throws Exception {
    BackupFormat bare =
        BackupFormat.unpadded(BackupFormat.Family.E2D, false, CompressionSettings.NONE);
    byte[] stored = SampleSnapshots.backup(bare, SampleSnapshots.withHash(database));
    Report report =
        new Restore(SampleSnapshots.CIPHER)
            .run(
                Restore.Request.of(SampleSnapshots.NAME, SampleSnapshots.keys(Optional.empty())),
                new ByteArrayInputStream(stored),
                OutputStream.nullOutputStream(),
                ByteListener.NONE);
    Restore.Request order =
        new Restore.Request(
            SampleSnapshots.NAME,
            SampleSnapshots.keys(Optional.empty()),
            OptionalLong.of(report.database().bytes()),
            Optional.of(report.stored()),
            true);
    assertArrayEquals(stored, SampleSnapshots.restore(order, stored));
    for (int seed = 0; seed < ROUNDS; seed++) {
      byte[] harmed = Harm.to(stored, stored.clone(), new Random(seed));
      if (!Arrays.equals(harmed, stored)) {
        E2dException thrown =
            assertThrows(E2dException.class, () -> SampleSnapshots.restore(order, harmed));
        assertClear(thrown, "seed " + seed);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void anObjectThatUnpacksToMoreThanItShouldIsStopped(BackupFormat form) throws Exception {
    byte[] stored =
        SampleSnapshots.backup(form, SampleSnapshots.withHash(SampleSnapshots.database(2000)));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Restore.Request order =
        new Restore.Request(
            SampleSnapshots.NAME,
            SampleSnapshots.keys(),
            OptionalLong.of(8192),
            Optional.empty(),
            true);

    E2dException thrown =
        assertThrows(
            E2dException.class,
            () ->
                new Restore(SampleSnapshots.CIPHER)
                    .run(order, new ByteArrayInputStream(stored), out, ByteListener.NONE));

    assertEquals(
        SampleSnapshots.NAME
            + " is damaged: its database should have 8192 bytes and has more; store it again, or"
            + " replace it from a running cluster: e2d snapshot",
        thrown.getMessage());
    assertTrue(out.size() <= 8192, () -> out.size() + " bytes");
  }

  private static void assertClear(E2dException e, String what) {
    assertTrue(EXPECTED.contains(e.code()), () -> what + ": " + e.code() + " " + e.getMessage());
    assertTrue(e.getMessage().startsWith(SampleSnapshots.NAME + " "), e.getMessage());
    assertEquals(1, e.getMessage().lines().count(), e.getMessage());
  }
}
