package sh.crit.e2d.config.internal.yaml;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.SchemaVersion;

/** Reads a YAML configuration according to its schema version, and reports unknown keys. */
public final class DocumentReader {
  static final String KIND = "Configuration";

  /** The keys that identify the type and version of the document. */
  private static final List<String> HEADER = List.of("apiVersion", "kind");

  private final String source;
  private final Map<String, Key<?>> keys;
  private final Map<String, String> hints;

  /** Maps each section's name, with a trailing dot, to the names of the keys in that section. */
  private final Map<String, SortedSet<String>> sections = new TreeMap<>();

  /** The full names of keys and sections, indexed by their {@link Spelling#plain} form. */
  private final Map<String, String> names = new HashMap<>();

  private final Draft draft;
  private final Problems problems;
  private final NodeValues values;

  /** The line number of each key and section that has been read. */
  private final Map<String, Integer> seen = new HashMap<>();

  private DocumentReader(String source, SchemaVersion version, Draft draft, Problems problems) {
    this.source = source;
    this.keys = version.keys();
    this.hints = version.hints();
    this.draft = draft;
    this.problems = problems;
    this.values = new NodeValues(problems);
    this.sections.put("", new TreeSet<>(HEADER));
    for (String key : keys.keySet()) {
      String prefix = "";
      for (String name : key.split("\\.", -1)) {
        sections.computeIfAbsent(prefix, section -> new TreeSet<>()).add(name);
        prefix += name + ".";
        names.put(Spelling.plain(prefix), withoutDot(prefix));
      }
    }
    HEADER.forEach(name -> names.put(Spelling.plain(name), name));
  }

  /**
   * Reads a whole document. If it has no {@code apiVersion}, uses the schema version that
   * recognizes the most keys, or the oldest of them in a tie.
   *
   * @param source the name of the document's source, for messages
   * @param draft receives the values
   * @param problems receives the errors, and is switched to the key names of the document's version
   * @return whether the document's version and kind are known; if not, an error was reported
   */
  public static boolean read(String source, MappingNode document, Draft draft, Problems problems) {
    List<String> versions =
        Arrays.stream(SchemaVersion.values()).map(SchemaVersion::apiVersion).toList();
    SchemaVersion unnamed =
        Arrays.stream(SchemaVersion.values())
            .min(
                Comparator.comparingInt(each ->
                    new DocumentReader(source, each, draft, problems)
                        .countUnknownKeys(document, "")))
            .orElseThrow();
    Optional<String> apiVersion =
        header(source, document, "apiVersion", versions, unnamed.apiVersion(), problems);
    Optional<String> kind = header(source, document, "kind", List.of(KIND), KIND, problems);
    if (apiVersion.isEmpty() || kind.isEmpty()) {
      return false;
    }
    SchemaVersion version = SchemaVersion.of(apiVersion.get());
    problems.setVersion(version);
    new DocumentReader(source, version, draft, problems).readSection(document, "");
    return true;
  }

  /** Counts the keys in a section that this schema version does not have. */
  private int countUnknownKeys(MappingNode section, String prefix) {
    int count = 0;
    for (NodeTuple tuple : section.getValue()) {
      if (tuple.getKeyNode() instanceof ScalarNode key) {
        String full = known(prefix + key.getValue());
        if (sections.containsKey(full + ".")) {
          count +=
              tuple.getValueNode() instanceof MappingNode m ? countUnknownKeys(m, full + ".") : 0;
        } else if (!keys.containsKey(full) && !HEADER.contains(full)) {
          count += tuple.getValueNode() instanceof MappingNode m ? m.getValue().size() + 1 : 1;
        }
      }
    }
    return count;
  }

  /**
   * Returns the value of a header key in its canonical spelling, or {@code otherwise} if the key is
   * not set. For an unknown value, reports an error and returns empty.
   */
  private static Optional<String> header(
      String source,
      MappingNode document,
      String name,
      List<String> known,
      String otherwise,
      Problems problems) {
    String plain = Spelling.plain(name);
    for (NodeTuple tuple : document.getValue()) {
      if (tuple.getKeyNode() instanceof ScalarNode key
          && Spelling.plain(key.getValue()).equals(plain)) {
        Node value = tuple.getValueNode();
        String text = value instanceof ScalarNode scalar ? scalar.getValue() : "a collection";
        if (value.getTag().equals(Tag.NULL)) {
          break;
        }
        Optional<String> right =
            known.stream()
                .filter(each -> each.equalsIgnoreCase(text) || each.endsWith("/" + text))
                .findFirst();
        if (right.isEmpty()) {
          problems.error(
              new ValueOrigin(source, key.getStartMark().getLine() + 1, name),
              MessageText.quoted(text) + " is not known; write " + String.join(" or ", known));
        }
        return right;
      }
    }
    return Optional.of(otherwise);
  }

  /**
   * @param prefix the name of the section followed by a dot; empty for the whole document
   */
  private void readSection(MappingNode mapping, String prefix) {
    for (NodeTuple tuple : mapping.getValue()) {
      int line = tuple.getKeyNode().getStartMark().getLine() + 1;
      if (!(tuple.getKeyNode() instanceof ScalarNode keyNode)) {
        problems.error(
            new ValueOrigin(source, line, prefix.isEmpty() ? "" : withoutDot(prefix)),
            "a list or mapping is used as a key; write \"key: value\"");
        continue;
      }
      String name = keyNode.getValue();
      String full = known(prefix + (name.isEmpty() ? "\"\"" : name));
      ValueOrigin origin = new ValueOrigin(source, line, full);
      Integer before = seen.putIfAbsent(full, line);
      if (before != null) {
        problems.error(
            origin, "is given twice, first on line " + before + "; remove one of the two");
      } else if (!HEADER.contains(full)) {
        readField(tuple.getValueNode(), prefix, name, origin);
      }
    }
  }

  /**
   * Returns the canonical name of a key, ignoring differences in case, hyphens, underscores and
   * dots.
   */
  private String known(String written) {
    return hints.containsKey(written)
        ? written
        : names.getOrDefault(Spelling.plain(written), written);
  }

  private static String withoutDot(String prefix) {
    return prefix.substring(0, prefix.length() - 1);
  }

  private void readField(Node value, String prefix, String name, ValueOrigin origin) {
    Key<?> key = keys.get(origin.key());
    if (key == null && !sections.containsKey(origin.key() + ".")) {
      problems.error(
          origin,
          problems.isFull()
              ? ""
              : new UnknownKeys(hints, sections, names).explain(prefix, name, origin));
    } else if (key != null && value.getTag().equals(Tag.NULL)) {
      // This is only a warning, because a template with an empty variable produces such a key.
      problems.warn(origin, "has no value and is ignored; write one, or remove the key");
    } else if (key != null) {
      values.read(value, key.shape(), origin).ifPresent(given -> draft.offer(key, given));
    } else if (value instanceof MappingNode mapping && value.getTag().equals(Tag.MAP)) {
      readSection(mapping, origin.key() + ".");
    } else if (value.getTag().equals(Tag.NULL)) {
      problems.warn(origin, "has no keys below it; indent those that belong to it, or remove it");
    } else {
      problems.error(
          origin,
          NodeValues.describe(value)
              + " is not a mapping; write the keys "
              + String.join(", ", sections.get(origin.key() + "."))
              + " below it");
    }
  }
}
