package sh.crit.e2d.config.internal.yaml;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.model.TypedText;
import sh.crit.e2d.config.internal.schema.ValueShape;

/** Reads a key's value from a YAML node, and checks that it has the shape that the key requires. */
final class NodeValues {
  private static final int MAX_ITEMS = 1000;
  private static final int MAX_DEPTH = 8;

  private final Problems problems;

  NodeValues(Problems problems) {
    this.problems = problems;
  }

  /** Returns the value. If it has the wrong shape, reports an error and returns empty. */
  Optional<GivenValue> read(Node node, ValueShape shape, ValueOrigin origin) {
    return switch (shape) {
      case LIST -> items(node, origin);
      case PAIRS -> pairs(node, ValueShape.TEXT, origin);
      case OPTIONS -> pairs(node, ValueShape.LITERAL, origin);
      case SETTINGS -> settings(node, origin);
      case TEXT, LITERAL, SECRET, NUMBER, FLAG ->
          scalar(node, shape, origin).map(GivenValue.class::cast);
    };
  }

  private Optional<GivenValue.Scalar> scalar(Node node, ValueShape shape, ValueOrigin origin) {
    Optional<String> address = unquotedAddress(node);
    if (address.isPresent() && shape == ValueShape.TEXT) {
      return address.map(text -> new GivenValue.Scalar(text, origin));
    }
    if (!(node instanceof ScalarNode scalar)) {
      return refuse(origin, describe(node) + " is not " + wanted(shape) + "; write one value");
    }
    String text =
        shape == ValueShape.SECRET ? scalar.getValue() : TypedText.value(scalar.getValue());
    Tag tag = scalar.getTag();
    if (!tag.getValue().startsWith(Tag.PREFIX)) {
      return refuse(
          origin,
          shape == ValueShape.SECRET
              ? "begins with !, which YAML reads as a tag; put the value in quotes"
              : "the tag "
                  + MessageText.printable(tag.getValue())
                  + " is not supported; remove it");
    }
    if (tag.equals(Tag.NULL)) {
      return refuse(
          origin, MessageText.quoted(text) + " is not a value; write one, or remove the entry");
    }
    // Numbers and dates are accepted as text, exactly as written. A word like "no" is rejected,
    // because it may be meant as a boolean.
    return shape == ValueShape.TEXT && tag.equals(Tag.BOOL)
        ? refuse(origin, text + " is a boolean, not text; put it in quotes: \"" + text + "\"")
        : Optional.of(new GivenValue.Scalar(text, origin));
  }

  /**
   * Reconstructs an unquoted IPv6 address such as {@code [fd00::1]} or {@code [fd00::1]:7980},
   * which YAML has parsed as a list or a mapping.
   */
  private static Optional<String> unquotedAddress(Node node) {
    if (node instanceof MappingNode mapping && mapping.getValue().size() == 1) {
      NodeTuple only = mapping.getValue().get(0);
      return unquotedAddress(only.getKeyNode())
          .filter(host -> only.getValueNode() instanceof ScalarNode)
          .map(host -> host + ":" + ((ScalarNode) only.getValueNode()).getValue());
    }
    return node instanceof SequenceNode list
            && list.getValue().size() == 1
            && list.getValue().get(0) instanceof ScalarNode text
            && text.getValue().matches("[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*(%.+)?")
        ? Optional.of("[" + text.getValue() + "]")
        : Optional.empty();
  }

  private Optional<GivenValue> items(Node node, ValueOrigin origin) {
    if (node instanceof ScalarNode) {
      return scalar(node, ValueShape.TEXT, origin)
          .map(text -> GivenValue.Items.of(List.of(text), origin));
    }
    if (!(node instanceof SequenceNode sequence)) {
      return refuse(origin, describe(node) + " is not a list; write it as [a, b, c]");
    }
    if (sequence.getValue().size() > MAX_ITEMS) {
      return refuse(origin, "has more than " + MAX_ITEMS + " entries; write fewer");
    }
    List<GivenValue.Scalar> items = new ArrayList<>();
    int index = 0;
    for (Node item : sequence.getValue()) {
      int line = item.getStartMark().getLine() + 1;
      ValueOrigin at = new ValueOrigin(origin.source(), line, origin.key() + "[" + index++ + "]");
      scalar(item, ValueShape.TEXT, at).ifPresent(items::add);
    }
    return Optional.of(GivenValue.Items.of(items, origin));
  }

  private Optional<GivenValue> pairs(Node node, ValueShape values, ValueOrigin origin) {
    if (!(node instanceof MappingNode mapping)) {
      return items(node, origin).flatMap(each -> named((GivenValue.Items) each, node, origin));
    }
    if (mapping.getValue().size() > MAX_ITEMS) {
      return refuse(origin, "has more than " + MAX_ITEMS + " entries; write fewer");
    }
    Map<String, GivenValue.Pair> pairs = new LinkedHashMap<>();
    for (NodeTuple tuple : mapping.getValue()) {
      int line = tuple.getKeyNode().getStartMark().getLine() + 1;
      ValueOrigin at = new ValueOrigin(origin.source(), line, origin.key());
      scalar(tuple.getKeyNode(), ValueShape.TEXT, at)
          .ifPresent(name -> pair(name, tuple, values, pairs));
    }
    return Optional.of(new GivenValue.Pairs(List.copyOf(pairs.values()), origin));
  }

  private Optional<GivenValue> settings(Node node, ValueOrigin origin) {
    if (!(node instanceof MappingNode mapping)) {
      return refuse(origin, "is not a mapping; write it as {PLUGIN.NAME: value, …}");
    }
    Map<String, GivenValue.Pair> pairs = new LinkedHashMap<>();
    List<NodeTuple> flat = new ArrayList<>();
    flatten(mapping, "", flat, 0);
    for (NodeTuple tuple : flat) {
      int line = tuple.getKeyNode().getStartMark().getLine() + 1;
      ValueOrigin at = new ValueOrigin(origin.source(), line, origin.key());
      scalar(tuple.getKeyNode(), ValueShape.LITERAL, at)
          .ifPresent(name -> pair(name, tuple, ValueShape.SECRET, pairs));
    }
    return flat.size() > MAX_ITEMS
        ? refuse(origin, "has more than " + MAX_ITEMS + " entries; write fewer")
        : Optional.of(new GivenValue.Pairs(List.copyOf(pairs.values()), origin));
  }

  /**
   * Flattens nested mappings by joining their keys with dots, and joins list items with commas. The
   * depth is limited, because a YAML alias can make a mapping contain itself.
   */
  private static void flatten(MappingNode mapping, String prefix, List<NodeTuple> flat, int depth) {
    for (NodeTuple tuple : mapping.getValue()) {
      Node value = tuple.getValueNode();
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        flat.add(tuple);
      } else if (value instanceof MappingNode below
          && depth < MAX_DEPTH
          && flat.size() <= MAX_ITEMS) {
        flatten(below, prefix + key.getValue() + ".", flat, depth + 1);
      } else {
        if (value instanceof SequenceNode list
            && list.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
          value =
              text(
                  list.getValue().stream()
                      .map(item -> ((ScalarNode) item).getValue())
                      .collect(Collectors.joining(",")),
                  list);
        }
        flat.add(new NodeTuple(text(prefix + key.getValue(), key), value));
      }
    }
  }

  private static Node text(String text, Node place) {
    return new ScalarNode(
        Tag.STR, text, place.getStartMark(), place.getEndMark(), DumperOptions.ScalarStyle.PLAIN);
  }

  /** Reads entries of the form {@code name=value}, as on a command line. */
  private Optional<GivenValue> named(GivenValue.Items items, Node node, ValueOrigin origin) {
    return items.items().stream().allMatch(each -> each.text().indexOf('=') > 0)
        ? Optional.of(
            new GivenValue.Pairs(items.items().stream().map(GivenValue.Pair::of).toList(), origin))
        : refuse(origin, describe(node) + " is not a mapping; write it as {name: value, …}");
  }

  private void pair(
      GivenValue.Scalar name,
      NodeTuple tuple,
      ValueShape values,
      Map<String, GivenValue.Pair> pairs) {
    ValueOrigin origin = name.origin();
    ValueOrigin at =
        new ValueOrigin(origin.source(), origin.line(), origin.key() + "." + name.text());
    if (pairs.containsKey(name.text())) {
      int first = pairs.get(name.text()).value().origin().line();
      problems.error(at, "is given twice, first on line " + first + "; remove one of the two");
      return;
    }
    boolean none = tuple.getValueNode().getTag().equals(Tag.NULL);
    (none ? Optional.of(new GivenValue.Scalar("", at)) : scalar(tuple.getValueNode(), values, at))
        .ifPresent(value -> pairs.put(name.text(), new GivenValue.Pair(name.text(), value)));
  }

  /** Describes a YAML node, as the subject of an error message such as "… is not a list". */
  static String describe(Node node) {
    return switch (node.getNodeId()) {
      case scalar -> MessageText.quoted(((ScalarNode) node).getValue());
      case sequence -> "a list";
      default -> "a mapping";
    };
  }

  private static String wanted(ValueShape shape) {
    return switch (shape) {
      case NUMBER -> "a number";
      case FLAG -> "a boolean";
      default -> "a single value";
    };
  }

  private <T> Optional<T> refuse(ValueOrigin origin, String message) {
    problems.error(origin, message);
    return Optional.empty();
  }
}
