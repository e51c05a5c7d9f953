package sh.crit.e2d.config.internal.edit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.TypedText;
import sh.crit.e2d.config.internal.schema.ValueShape;

/** Sets and removes the value of one key in a YAML text, keeping the text's style. */
final class YamlEditor {
  private final Key<?> key;
  private final List<String> sections;
  private String text;
  private YamlText yaml;

  /**
   * The longest prefix of a key path that exists in the document.
   *
   * @param pair the YAML key and value at the end of that prefix, in the mapping {@code parent}
   * @param depth the number of names in the prefix
   */
  private record Place(MappingNode parent, NodeTuple pair, int depth) {
    Node value() {
      return pair.getValueNode();
    }
  }

  /**
   * @param name the key's name in the schema version of the text
   */
  YamlEditor(String text, Key<?> key, String name) {
    this.key = key;
    this.sections = List.of(name.split("\\.", -1));
    edit(text);
  }

  String text() {
    return text;
  }

  private void edit(String edited) {
    text = edited;
    yaml = new YamlText(edited);
  }

  /** Changes the key's value in the text, editing only the parts that differ. Empty means unset. */
  void change(Optional<GivenValue> from, Optional<GivenValue> to) {
    Map<String, String> before = from.map(GivenValue::entries).orElse(Map.of());
    if (to.isEmpty()) {
      before.keySet().forEach(name -> remove(path(name)));
      remove(sections);
    } else if (to.get() instanceof GivenValue.Items items) {
      setItems(items.items().stream().map(GivenValue.Scalar::text).toList());
    } else if (to.get() instanceof GivenValue.Scalar scalar) {
      set(sections, scalar.text());
    } else {
      setEntries(before, to.get().entries());
    }
  }

  private void setEntries(Map<String, String> before, Map<String, String> wanted) {
    Optional<Place> other =
        exact(sections).filter(place -> !(place.value() instanceof MappingNode));
    // If the entries are not a YAML mapping (but name=value text), rewrite them all as a mapping.
    other.ifPresent(place -> clear(sections));
    wanted.forEach((name, value) -> {
      if (other.isPresent() || !value.equals(before.get(name))) {
        set(path(name), value);
      }
    });
    before.keySet().stream().filter(n -> !wanted.containsKey(n)).forEach(n -> remove(path(n)));
  }

  /**
   * Returns the path of a map entry. The name of a plugin setting is split at its dots, because the
   * settings may be nested below the plugin's name.
   */
  private List<String> path(String entry) {
    Stream<String> names =
        key.shape() == ValueShape.SETTINGS ? Stream.of(entry.split("\\.", -1)) : Stream.of(entry);
    return Stream.concat(sections.stream(), names).toList();
  }

  private void set(List<String> path, String value) {
    Optional<Place> place = exact(path);
    if (place.isEmpty()) {
      add(path, inline -> YamlScalars.write(value, key.shape(), inline, style()));
      return;
    }
    ScalarStyle old = place.get().value() instanceof ScalarNode s ? s.getScalarStyle() : style();
    boolean inline = YamlText.isFlow(place.get().parent());
    edit(yaml.replace(place.get().pair(), YamlScalars.write(value, key.shape(), inline, old)));
  }

  /** Sets the items of a list. Items that remain are not rewritten, so they keep their comments. */
  private void setItems(List<String> wanted) {
    Optional<Place> place = exact(sections);
    if (place.isEmpty()
        || !(place.get().value() instanceof SequenceNode old)
        || yaml.isAlias(place.get().pair())) {
      String all =
          wanted.stream().map(item -> item(item, true)).collect(Collectors.joining(", ", "[", "]"));
      place.ifPresentOrElse(
          at -> edit(yaml.replace(at.pair(), all)), () -> add(sections, inline -> all));
      return;
    }
    Deque<Integer> obsolete = new ArrayDeque<>();
    int kept = 0;
    for (int i = 0; i < old.getValue().size(); i++) {
      if (kept < wanted.size()
          && old.getValue().get(i) instanceof ScalarNode item
          && item.getValue().equals(wanted.get(kept))) {
        kept++;
      } else {
        obsolete.push(i);
      }
    }
    for (String item : wanted.subList(kept, wanted.size())) {
      edit(
          YamlText.isFlow(old)
              ? yaml.appendInline(list(), item(item, true))
              : yaml.appendLines(list(), List.of("- " + item(item, false))));
    }
    obsolete.forEach(i -> edit(yaml.remove(list(), list().getValue().get(i))));
  }

  private SequenceNode list() {
    return (SequenceNode) exact(sections).orElseThrow().value();
  }

  private String item(String item, boolean inline) {
    return YamlScalars.write(item, ValueShape.TEXT, inline, style());
  }

  /** Returns the quoting style for new scalars, so that a JSON document stays JSON. */
  private ScalarStyle style() {
    return yaml.root()
        .filter(YamlText::isFlow)
        .flatMap(root -> root.getValue().stream().findFirst())
        .map(pair -> pair.getKeyNode() instanceof ScalarNode name ? name.getScalarStyle() : null)
        .orElse(ScalarStyle.PLAIN);
  }

  /** Adds a key below the deepest of its parent sections that exists. */
  private void add(List<String> path, Function<Boolean, String> value) {
    Optional<Place> place = find(path);
    List<String> names = names(path, place.map(Place::depth).orElse(0));
    Node below = place.map(Place::value).orElse(yaml.root().orElse(null));
    if (below == null) {
      edit(yaml.begin(lines(names, value)));
    } else if (below instanceof MappingNode mapping) {
      edit(
          YamlText.isFlow(mapping)
              ? yaml.appendInline(mapping, inline(names, value))
              : yaml.appendLines(mapping, lines(names, value)));
    } else if (below instanceof ScalarNode none
        && none.getValue().isEmpty()
        && none.isPlain()
        && !YamlText.isFlow(place.orElseThrow().parent())) {
      edit(yaml.appendBelow(place.get().pair(), lines(names, value)));
    } else {
      edit(yaml.replace(place.orElseThrow().pair(), "{" + inline(names, value) + "}"));
    }
  }

  /**
   * Returns the YAML keys to write for the path from {@code depth} on. The name of a map entry
   * becomes a single YAML key, even if it contains dots.
   */
  private List<String> names(List<String> path, int depth) {
    int entry = Math.max(depth, sections.size());
    List<String> names = new ArrayList<>(path.subList(depth, entry));
    if (entry < path.size()) {
      names.add(String.join(".", path.subList(entry, path.size())));
    }
    return names.stream().map(name -> item(name, true)).toList();
  }

  private List<String> lines(List<String> names, Function<Boolean, String> value) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      String rest = i + 1 == names.size() ? " " + value.apply(false) : "";
      lines.add(yaml.step().repeat(i) + names.get(i) + ":" + rest);
    }
    return lines;
  }

  private static String inline(List<String> names, Function<Boolean, String> value) {
    return String.join(": {", names) + ": " + value.apply(true) + "}".repeat(names.size() - 1);
  }

  /** Removes a key, and any parent sections that become empty. */
  private void remove(List<String> path) {
    if (exact(path).isEmpty()) {
      return;
    }
    clear(path);
    exact(path).ifPresent(place -> edit(yaml.remove(place.parent(), place.pair())));
    for (int depth = path.size() - 1; depth > 0; depth--) {
      exact(path.subList(0, depth))
          .filter(p ->
              p.value().getTag().equals(Tag.NULL)
                  || (p.value() instanceof MappingNode m && m.getValue().isEmpty()))
          .ifPresent(place -> edit(yaml.remove(place.parent(), place.pair())));
    }
  }

  /**
   * If the value is a list, removes its items one by one, so that the comments between them stay.
   */
  private void clear(List<String> path) {
    Place place = exact(path).orElseThrow();
    if (place.value() instanceof SequenceNode list
        && !list.getValue().isEmpty()
        && !yaml.isAlias(place.pair())) {
      edit(yaml.remove(list, list.getValue().get(0)));
      clear(path);
    }
  }

  private Optional<Place> exact(List<String> path) {
    return find(path).filter(place -> place.depth() == path.size());
  }

  private Optional<Place> find(List<String> path) {
    return yaml.root().flatMap(root -> find(root, path, 0));
  }

  /**
   * Finds the longest existing part of the path. One YAML key may cover several names of the path,
   * as in {@code cluster.size: 3}.
   */
  private Optional<Place> find(MappingNode mapping, List<String> path, int from) {
    List<Place> found = new ArrayList<>();
    for (NodeTuple pair : mapping.getValue()) {
      for (int to = from + 1; to <= path.size(); to++) {
        if (pair.getKeyNode() instanceof ScalarNode name && matches(name, path, from, to)) {
          found.add(new Place(mapping, pair, to));
          if (pair.getValueNode() instanceof MappingNode below) {
            find(below, path, to).ifPresent(found::add);
          }
        }
      }
    }
    return found.stream().max(Comparator.comparingInt(Place::depth));
  }

  private boolean matches(ScalarNode name, List<String> path, int from, int to) {
    String wanted = String.join(".", path.subList(from, to));
    return from >= sections.size()
        ? TypedText.value(name.getValue()).equals(wanted)
        : to <= sections.size() && Spelling.plain(name.getValue()).equals(Spelling.plain(wanted));
  }
}
