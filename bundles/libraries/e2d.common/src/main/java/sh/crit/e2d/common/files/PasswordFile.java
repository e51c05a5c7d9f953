package sh.crit.e2d.common.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file with the password of one of etcd's users. */
public final class PasswordFile {
  /** The maximum password length, which is the limit of bcrypt, etcd's password hash. */
  private static final int MAX_BYTES = 72;

  private PasswordFile() {}

  /**
   * Returns the password without its trailing newline. Spaces are part of the password.
   *
   * @throws IOException if the file is unreadable or holds no valid password; the message never
   *     contains the content
   */
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(2 * MAX_BYTES), UTF_8).replaceFirst("[\r\n]+\\z", "");
      boolean binary = text.indexOf(0xFFFD) >= 0;
      if (binary || text.lines().count() != 1 || text.getBytes(UTF_8).length > MAX_BYTES) {
        throw new IOException("it must hold one line of text, of 1 to " + MAX_BYTES + " bytes");
      }
      return text;
    }
  }
}
