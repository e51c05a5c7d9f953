package sh.crit.e2d.shell.internal.format;

import java.util.Locale;

/** Formats constants for text and JSON. */
final class EnumNames {
  private EnumNames() {}

  /** The constant's name in lower case. */
  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
