package sh.crit.e2d.common.machine;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;

/** The text of a file in /proc or /sys; empty if it could not be read. */
record KernelFile(String text) {
  static KernelFile read(Path file) {
    try (InputStream in = new FileInputStream(file.toFile())) {
      return new KernelFile(new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return new KernelFile("");
    }
  }

  /** The number with which the file begins. */
  OptionalLong number() {
    return numberAt(0);
  }

  /** The number after the first space. */
  OptionalLong secondNumber() {
    int space = text.indexOf(' ');
    return space < 0 ? OptionalLong.empty() : numberAt(space);
  }

  /** Returns the number in the line that begins with the given name and a space. */
  OptionalLong number(String name) {
    int line = ("\n" + text).indexOf("\n" + name + " ");
    return line < 0 ? OptionalLong.empty() : numberAt(line + name.length());
  }

  private OptionalLong numberAt(int position) {
    int start = position;
    while (text.startsWith(" ", start)) {
      start++;
    }
    int end = start;
    while (end < text.length() && Character.isDigit(text.charAt(end))) {
      end++;
    }
    // A number with more than 18 digits stands for "unlimited".
    return end == start || end - start > 18
        ? OptionalLong.empty()
        : OptionalLong.of(Long.parseLong(text, start, end, 10));
  }
}
