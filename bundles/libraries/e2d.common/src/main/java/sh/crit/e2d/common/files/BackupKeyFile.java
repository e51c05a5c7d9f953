package sh.crit.e2d.common.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.common.text.ShellQuoting;

/**
 * The file that {@code snapshot.keyFile} specifies. It has one key per line, in Base64 or hex.
 * Blank lines and lines that begin with {@code #} are ignored.
 */
public final class BackupKeyFile {
  private static final int KEY_BYTES = 32;
  private static final int MAX_BYTES = 64 << 10;
  private static final String REMEDY =
      "; write 32 random bytes in Base64 or hex on each line, or use e2d keys generate";

  private BackupKeyFile() {}

  /**
   * Returns the keys in the order of the file; there is at least one.
   *
   * @throws IOException with one line that has the path, the cause and the remedy, and never any of
   *     the content
   */
  public static List<byte[]> read(Path file) throws IOException {
    List<String> lines = text(file).lines().map(SavedText::withoutMark).map(String::strip).toList();
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
        keys.add(key(lines.get(i), "line " + (i + 1) + " of " + file));
      }
    }
    if (keys.isEmpty()) {
      throw new IOException(file + " contains no key" + REMEDY);
    }
    return keys;
  }

  /** Returns a new random key. */
  public static byte[] generate() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /** Returns the content of a file with these keys. */
  public static String format(List<byte[]> keys) {
    return keys.stream()
        .map(key -> Base64.getEncoder().encodeToString(key) + "\n")
        .collect(Collectors.joining());
  }

  /** Reads the file. Its group may have access, because Kubernetes mounts Secrets that way. */
  private static String text(Path file) throws IOException {
    PosixFileAttributes attributes;
    byte[] content;
    try (InputStream in = Files.newInputStream(file)) {
      attributes = Files.readAttributes(file, PosixFileAttributes.class);
      content = in.readNBytes(MAX_BYTES + 1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist; put the key file there", e);
    } catch (IOException e) {
      throw new IOException(
          "%s cannot be read: %s; it must be a file that the user %s can read"
              .formatted(file, FileErrors.reason(e), System.getProperty("user.name")),
          e);
    }
    if (attributes.permissions().contains(PosixFilePermission.OTHERS_READ)
        || attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new IOException(
          "%s is accessible to all users; run chmod o-rw %s, or mount its Secret with defaultMode 0440"
              .formatted(file, ShellQuoting.word(file.toString())));
    }
    if (content.length > MAX_BYTES) {
      throw new IOException(file + " is too large for a key file" + REMEDY);
    }
    try {
      return SavedText.decode(content);
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not text" + REMEDY, e);
    }
  }

  private static byte[] key(String line, String place) throws IOException {
    if (line.startsWith("-----BEGIN")) {
      throw new IOException(place + " begins a PEM block, which is not a backup key" + REMEDY);
    }
    byte[] key;
    try {
      // Hex is tried first, because hexadecimal digits are also valid Base64.
      key =
          line.chars().allMatch(HexFormat::isHexDigit)
              ? HexFormat.of().parseHex(line)
              : Base64.getDecoder().decode(line.replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException quotesTheKey) {
      throw new IOException(place + " is neither Base64 nor hex" + REMEDY);
    }
    if (key.length < KEY_BYTES) {
      throw new IOException(
          "the key on %s is too short: it has %s of %s bytes%s"
              .formatted(place, key.length, KEY_BYTES, REMEDY));
    }
    return key;
  }
}
