package sh.crit.e2d.storage.s3.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

class LocationTest {
  private static final String FRA = "https://fra1.digitaloceanspaces.com";

  @ParameterizedTest
  @CsvSource({
    "s3://bucket, bucket, '', etcd.snapshot",
    "s3://bucket/, bucket, '', etcd.snapshot",
    "s3://my_bucket/a, my_bucket, '', a",
    "s3://bucket/a, bucket, '', a",
    "s3://bucket/a/, bucket, a/, etcd.snapshot",
    "s3://bucket/a%20b/c/d.gz, bucket, a b/c/, d.gz",
    FRA + "/bucket, bucket, '', etcd.snapshot",
    FRA + "/bucket/a/b, bucket, a/, b",
    FRA + "/bucket/a/, bucket, a/, etcd.snapshot",
  })
  void findsBucketFolderAndNewest(String url, String bucket, String folder, String newest)
      throws E2dException {
    Location location = Location.parse(url);

    assertEquals(bucket, location.bucket());
    assertEquals(folder, location.folder());
    assertEquals(newest, location.newest());
    assertEquals(url.startsWith("https"), location.spaces().isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "s3://, is not a URL",
    "s3://UPPER/a, has no valid bucket name",
    "s3://bucket:1/a, has no valid bucket name",
    "s3://bucket/a//b, empty segment",
    "s3://bucket/../b, empty segment",
    "s3://bucket/a#b, query or fragment",
    "s3://bucket/.a, is not a valid object name",
    FRA + ", has no valid bucket name",
    "https://bucket.fra1.digitaloceanspaces.com/a, must be https://REGION",
  })
  void aWrongUrlIsRefusedByName(String url, String words) {
    E2dException e = assertThrows(E2dException.class, () -> Location.parse(url));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().contains(words), e.getMessage());
  }

  @Test
  void aPasswordIsNotRepeated() {
    E2dException e =
        assertThrows(E2dException.class, () -> Location.parse("s3://key:secret@bucket/a"));

    assertFalse(e.getMessage().contains("secret"), e.getMessage());
    assertFalse(e.subject().contains("secret"));
  }

  @Test
  void partsOnlyGrowBeyondTheExpectedSize() {
    for (long expected : new long[] {0, 8L << 30, 300L << 30}) {
      PartSizes sizes = PartSizes.of(8 << 20, expected);
      long alike = 0;
      long sum = 0;
      for (int n = 1; n <= PartSizes.MAX_PARTS; n++) {
        alike += sizes.of(n) == sizes.size() ? sizes.size() : 0;
        sum += sizes.of(n);
      }

      assertTrue(alike >= Math.max(expected, 70L << 30), "" + alike);
      assertTrue(sum > 300L << 30, "" + sum);
      assertEquals(expected > 70L << 30, sizes.size() > 8 << 20, "no more memory than it takes");
    }
  }

  @Test
  void aPrintedUrlNamesTheSameObject() throws E2dException {
    String url = "s3://bucket/a%20b+c%2541%3F%23%40/etcd.snapshot?region=r";
    Location at = Location.parse(url);
    assertEquals(url, at.url(at.key(at.newest())));
  }
}
