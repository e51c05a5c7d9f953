package sh.crit.e2d.config.internal.edit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * A node's request that the user's command write validated changes to the configuration file.
 *
 * @param digest the digest of the file content against which the changes were validated
 */
public record EditRequest(Path file, String digest, List<SettingChange> changes) {
  private static final String SET = "set";
  private static final int WORDS = 3;

  /** Returns the request in the form in which a node sends it. */
  public List<String> words() {
    List<String> words = new ArrayList<>(List.of(file.toString(), digest));
    for (SettingChange change : changes) {
      words.addAll(
          List.of(
              change.text().isPresent() ? SET : "unset", change.name(), change.text().orElse("")));
    }
    return words;
  }

  /**
   * Parses a request from a node, treating it as untrusted input.
   *
   * @throws E2dException BAD_USAGE if the request is malformed or has an unknown key
   */
  public static EditRequest of(List<String> words) throws E2dException {
    if (words.size() < 2 + WORDS || (words.size() - 2) % WORDS != 0) {
      throw SettingChange.wrong(
          "the node has asked for a change that this version of e2d cannot read");
    }
    List<String> pairs = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    for (int i = 2; i < words.size(); i += WORDS) {
      if (words.get(i).equals(SET)) {
        pairs.addAll(words.subList(i + 1, i + WORDS));
      } else {
        removed.add(words.get(i + 1));
      }
    }
    return new EditRequest(
        Path.of(words.get(0)), words.get(1), SettingChange.parse(pairs, removed));
  }
}
