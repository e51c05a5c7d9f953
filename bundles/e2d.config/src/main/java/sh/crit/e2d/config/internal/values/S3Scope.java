package sh.crit.e2d.config.internal.values;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.Draft;

/**
 * Decides which backup store the keys below {@code snapshot.s3} are meant for: an {@code s3://} URL
 * without a query, or else a {@code snapshot.file} in DigitalOcean Spaces.
 */
public final class S3Scope {
  private static final Pattern SPACES =
      Pattern.compile("https://[^/]+\\.digitaloceanspaces\\.com(/|$)", Pattern.CASE_INSENSITIVE);

  private S3Scope() {}

  public static boolean isSpace(String url) {
    return SPACES.matcher(url).lookingAt();
  }

  /** Whether the URL is in S3, and has no settings of its own. */
  public static boolean isPlainS3(String url) {
    return BackupUrl.normalized(url).startsWith("s3://") && !url.contains("?");
  }

  /** Whether the draft sets the key to such a URL. */
  static boolean isPlainS3(Draft draft, Key<Optional<String>> key) {
    return draft.scalar(key).filter(url -> isPlainS3(url.text())).isPresent();
  }

  /**
   * Prepares a draft in which {@code url} is about to replace both stores. A Space must not inherit
   * the endpoint of a store in S3.
   */
  public static void narrow(Draft draft, String url) {
    if (isSpace(url)
        && Stream.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY)
            .anyMatch(key -> isPlainS3(draft, key))) {
      draft.remove(Keys.S3_ENDPOINT);
    }
  }
}
