package sh.crit.e2d.config.internal.yaml;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.MessageText;

/**
 * Suggests what to write instead of a key that the document's schema version does not have.
 *
 * @param hints advice for each key name that belongs to another version
 * @param sections maps each section's name, with a trailing dot, to the names of its keys
 * @param names the full names of keys and sections, indexed by their {@link Spelling#plain} form
 */
record UnknownKeys(
    Map<String, String> hints, Map<String, SortedSet<String>> sections, Map<String, String> names) {
  private static final List<String> SECRETS =
      List.of("accesskey", "secretkey", "accesstoken", "password");

  String explain(String prefix, String name, ValueOrigin origin) {
    String hint = hints.get(origin.key());
    if (hint != null) {
      return "is not a key of this version; " + hint;
    }
    if (name.equals("<<")) {
      return "merge keys are not supported; write the keys themselves";
    }
    String plain = Spelling.plain(name);
    if (SECRETS.stream().anyMatch(plain::contains)) {
      return "is not a key: credentials are set in the environment, for example E2D_AWS_ACCESS_KEY"
          + " with E2D_AWS_SECRET_KEY";
    }
    SortedSet<String> here = sections.get(prefix);
    Optional<String> near = Spelling.nearest(name, here);
    if (near.isPresent()) {
      return "is not a known key; did you mean " + near.get() + "?";
    }
    return elsewhere(name)
        .map(key -> "is not a key here; did you mean " + key + "?")
        .orElseGet(() ->
            "is not a known key; known here: " + MessageText.printable(String.join(", ", here)));
  }

  /**
   * Searches all sections of the schema for a key or section whose name equals, ends with, or
   * resembles the given name, and returns its full name.
   */
  private Optional<String> elsewhere(String name) {
    String plain = Spelling.plain(name);
    return in(name)
        .or(() ->
            names.keySet().stream()
                .filter(each -> plain.length() > 2 && each.endsWith(plain))
                .map(names::get)
                .sorted()
                .findFirst())
        .or(() ->
            Spelling.nearest(
                    name,
                    sections.values().stream()
                        .flatMap(Set::stream)
                        .collect(Collectors.toCollection(TreeSet::new)))
                .flatMap(this::in));
  }

  /** Searches all sections for an entry with exactly this name, and returns its full name. */
  private Optional<String> in(String name) {
    return sections.entrySet().stream()
        .filter(section -> section.getValue().contains(name))
        .map(section -> section.getKey() + name)
        .findFirst();
  }
}
