package sh.crit.e2d.brain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseFileTest {
  private static final long MIB = 1 << 20;

  private static DatabaseFile file(long size, long inUse, long quota) {
    return new DatabaseFile(size * MIB, inUse * MIB, quota * MIB);
  }

  @ParameterizedTest
  @CsvSource({
    "5000,4790,8192,true,more than 200 MiB are free",
    "5000,4810,8192,false,190 of 5000 MiB are free",
    "140,70,2048,true,half is free",
    "140,80,2048,false,less than half is free",
    "20,2,2048,false,a small file may be hollow",
    "1700,1630,2048,true,near the quota",
    "1700,1650,2048,false,near the quota with nothing to gain",
    "1700,1600,0,false,no quota",
    "60,50,64,true,near a small quota",
    "60,56,64,false,near a small quota with nothing to gain",
  })
  void defragmentationMustBeWorthIt(
      long size, long inUse, long quota, boolean fragmented, String why) {
    assertEquals(fragmented, file(size, inUse, quota).isFragmented(), why);
  }

  @Test
  void theNearerTheQuotaTheSoonerAgain() {
    assertEquals(Duration.ofDays(1), file(500, 100, 2048).pause(false));
    assertEquals(Duration.ofHours(1), file(1700, 100, 2048).pause(false));
    assertEquals(Duration.ofMinutes(5), file(2048, 100, 2048).pause(true));
  }

  @Test
  void spaceIsMoreThanAMomentOfWrites() {
    assertTrue(file(1900, 1900, 2048).hasSpace());
    assertFalse(file(2040, 100, 2048).hasSpace());
    assertTrue(file(9000, 9000, 0).hasSpace());
  }
}
