package sh.crit.e2d.commands;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.common.text.Spelling;

/** Suggests the word that the user probably meant. */
public final class NearMatch {
  private NearMatch() {}

  /**
   * Returns the hint that ends an error message: the most similar known word, or a reference to the
   * help.
   */
  public static String hint(String written, List<String> known) {
    return Spelling.nearest(written, known)
        .or(() -> longer(written, known))
        .map(word -> "; did you mean " + word + "?")
        .orElse("; see e2d help");
  }

  /** Returns the first known word that begins with the typed text. */
  private static Optional<String> longer(String written, List<String> known) {
    return written.length() < 2
        ? Optional.empty()
        : known.stream().filter(word -> word.startsWith(written)).findFirst();
  }
}
