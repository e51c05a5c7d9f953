package sh.crit.e2d.config.internal.machine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.config.internal.values.S3Scope;
import sh.crit.e2d.internal.snapshot.S3UrlSyntax;

/** Finds what a backup store in S3 or Spaces would refuse in its URL, without sending a request. */
final class BucketUrlCheck {
  private BucketUrlCheck() {}

  /** Returns the cause and the remedy; empty if the URL may work, or is of another kind. */
  static Optional<String> problem(String url) {
    if (!url.startsWith("s3://") && !S3Scope.isSpace(url)) {
      return Optional.empty();
    }
    String[] parts = url.replaceFirst("^s3://|^https://[^/]*/?", "").split("\\?", 2);
    String[] object = parts[0].split("/", 2);
    try {
      S3UrlSyntax.checkObject(object[0], object.length == 2 ? object[1] : "");
      return Optional.ofNullable(
              parts.length == 2 ? S3UrlSyntax.settings(parts[1]).get("caCert") : null)
          .filter(file -> !Files.isReadable(Path.of(file)))
          .map(
              file -> "has the caCert " + file + ", which this user cannot read; put the CA there");
    } catch (IllegalArgumentException e) {
      return Optional.of(e.getMessage());
    }
  }
}
