package sh.crit.e2d.snapshot.internal.pipeline;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises common files that are not backups, and tells the operator how to proceed. */
final class ForeignFile {
  private static final String UNPACK =
      "unpack it, and store the snapshot uncompressed or with gzip";
  private static final String DECRYPT = "decrypt it, and store the snapshot";

  /** Matches an object store's XML error response that was saved instead of a snapshot. */
  private static final Pattern STORE_ERROR = Pattern.compile("<Code>(\\w{1,60})</Code>");

  private static final List<Kind> KINDS =
      List.of(
          new Kind("\u00fd7zXZ\0", "it is compressed with xz; " + UNPACK),
          new Kind("BZh", "it is compressed with bzip2; " + UNPACK),
          new Kind("7z\u00bc\u00af'\u001c", "it is a 7z archive; " + UNPACK),
          new Kind("Rar!", "it is a RAR archive; " + UNPACK),
          new Kind("\u0004\"M\u0018", "it is compressed with lz4; " + UNPACK),
          new Kind("Salted__", "it is encrypted by openssl; " + DECRYPT),
          new Kind("age-encryption.org/", "it is encrypted by age; " + DECRYPT),
          new Kind("-----BEGIN PGP MESSAGE", "it is encrypted by PGP; " + DECRYPT),
          new Kind(
              "SQLite format 3\0",
              "it is an SQLite database, which k3s uses instead of etcd unless it was started"
                  + " with --cluster-init; with that, \"k3s etcd-snapshot save\" takes a snapshot"),
          new Kind(
              "version https://git-lfs.github.com/",
              "it is a Git LFS pointer; run \"git lfs pull\" and store the file itself"));

  private record Kind(String magic, String description) {}

  private ForeignFile() {}

  /**
   * Describes a file that is neither an etcd database nor compressed or encrypted in a supported
   * format.
   *
   * @param head the first few hundred bytes of the file
   */
  static String describe(byte[] head) {
    if (head.length == 0) {
      return "its content is empty; store the snapshot again";
    }
    String text = new String(head, StandardCharsets.ISO_8859_1);
    for (Kind kind : KINDS) {
      if (text.startsWith(kind.magic)) {
        return kind.description;
      }
    }
    String markup = text.stripLeading().replaceFirst("^\u00ef\u00bb\u00bf", "");
    Matcher error = STORE_ERROR.matcher(markup);
    if (markup.startsWith("<")) {
      return "it is "
          + (error.find() ? "an error of an object store, " + error.group(1) : page(markup))
          + ", which was saved instead of a snapshot; download and store the snapshot again";
    }
    if (text.chars().allMatch(ForeignFile::isText)) {
      return "it is a text file; store a snapshot from \"etcdctl snapshot save\"";
    }
    if (text.chars().allMatch(one -> one == 0)) {
      return "it begins with zeros, as after an interrupted copy; store the snapshot again";
    }
    return "neither an etcd database nor one with a known encryption or compression"
        + " (gzip, zstd, zip, tar); store a snapshot from \"etcdctl snapshot save\"";
  }

  private static String page(String markup) {
    String begin = markup.substring(0, Math.min(markup.length(), 100)).toLowerCase(Locale.ROOT);
    return begin.contains("html") ? "a web page" : "an XML document";
  }

  /** Whether a byte can occur in text, including UTF-8 and older encodings. */
  private static boolean isText(int one) {
    return (one >= ' ' && one != 0x7f) || one == '\n' || one == '\r' || one == '\t';
  }
}
