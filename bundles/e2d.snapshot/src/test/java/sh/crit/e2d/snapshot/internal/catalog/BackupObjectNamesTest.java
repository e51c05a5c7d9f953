package sh.crit.e2d.snapshot.internal.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupObjectNamesTest {
  private final BackupObjectNames names = new BackupObjectNames("etcd");

  @ParameterizedTest
  @ValueSource(longs = {0, 9, 999_999_999_999_999_999L, 8_000_000_000_000_000_000L})
  void ownNamesAreRead(long revision) {
    String id = BackupObjectNames.id(Instant.parse("2031-12-31T23:59:59Z"), revision, -1);
    BackupObjectNames.Place place = new BackupObjectNames.Place(id, 1, revision, 1);

    assertEquals(Optional.of(id), names.idOfSidecar(names.sidecar(id)));
    assertEquals(Optional.of(place), names.place(names.chunk(place)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "20311301T000000Z-1",
        "20310100T000000Z-1",
        "20310101T250000Z-1",
        "20310101T000060Z-1",
        "20310101T000000Z-9999999999999999999"
      })
  void anImpossibleTimeOrRevisionNamesNoBackup(String begin) {
    assertEquals(Optional.empty(), names.idOfSidecar(names.sidecar(begin + "-0123abcd")));
  }

  @Test
  void anImpossibleRevisionNamesNoChunk() {
    assertEquals(Optional.empty(), names.place("etcd.deltas/a/00000001-9999999999999999999.delta"));
  }
}
