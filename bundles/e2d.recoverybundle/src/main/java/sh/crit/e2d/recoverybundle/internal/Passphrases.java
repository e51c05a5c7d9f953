package sh.crit.e2d.recoverybundle.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.SavedText;

/** Reads passphrases from text files, in the formats that common editors save. */
final class Passphrases {
  /** The minimum length. Anyone who has a recovery bundle can guess passphrases without limit. */
  private static final int MIN = 12;

  private static final int LARGEST_FILE = 4096;

  private Passphrases() {}

  static String read(Path file) throws E2dException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(LARGEST_FILE + 1);
      List<String> lines = SavedText.decode(bytes).lines().filter(line -> !line.isBlank()).toList();
      if (lines.size() != 1 || bytes.length > LARGEST_FILE) {
        throw refused(file, "must have exactly one line, the passphrase");
      }
      return lines.get(0);
    } catch (CharacterCodingException e) {
      throw refused(file, "is not text; save it as UTF-8");
    } catch (IOException e) {
      throw refused(file, "cannot be read: " + BundleErrors.reason(e));
    }
  }

  /**
   * Reads the passphrase for a new recovery bundle, and refuses a short one. Pipes and terminals
   * are refused too, because the node's process opens the file, and would read its own input
   * instead of the operator's.
   */
  static String readStrong(Path file) throws E2dException {
    if (Files.exists(file)
        && (!Files.isRegularFile(file)
            || file.startsWith("/dev/fd")
            || file.startsWith("/dev/stdin"))) {
      throw refused(file, "is not a regular file, and the node has to read it");
    }
    String passphrase = read(file);
    if (passphrase.strip().length() < MIN) {
      throw refused(file, "has fewer than " + MIN + " characters; write a longer one");
    }
    return passphrase;
  }

  private static E2dException refused(Path file, String why) {
    return BundleErrors.of(ErrorCode.BAD_USAGE, file, "the passphrase file " + file + " " + why);
  }
}
