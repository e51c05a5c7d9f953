package sh.crit.e2d.config.internal.yaml;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.emitter.Emitter;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.serializer.Serializer;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.schema.SchemaVersion;
import sh.crit.e2d.config.internal.schema.ValueShape;

/**
 * Writes the values that are set in a draft (an unparsed configuration) as a YAML document. The
 * keys appear in the order of {@code Keys.all()}.
 */
public final class DocumentWriter {
  private final Resolver resolver = new Resolver();

  /** Returns a document in the newest schema version, including apiVersion and kind. */
  public String write(Draft draft) {
    Map<String, Object> top = new LinkedHashMap<>();
    top.put("apiVersion", text(SchemaVersion.NEWEST.apiVersion()));
    top.put("kind", text(DocumentReader.KIND));
    for (Key<?> key : Keys.all()) {
      draft.value(key).ifPresent(given -> put(top, key.fullName(), node(key.shape(), given)));
    }
    return serialized(mapping(top));
  }

  /** Adds a value under a dotted name such as {@code a.b}, creating nested sections as needed. */
  @SuppressWarnings("unchecked") // Only this method creates nested maps.
  private static void put(Map<String, Object> section, String name, Node value) {
    int dot = name.indexOf('.');
    if (dot < 0) {
      section.put(name, value);
      return;
    }
    Object below = section.computeIfAbsent(name.substring(0, dot), any -> new LinkedHashMap<>());
    put((Map<String, Object>) below, name.substring(dot + 1), value);
  }

  @SuppressWarnings("unchecked") // Every nested map was created by put, so the cast is safe.
  private Node mapping(Map<String, Object> section) {
    List<NodeTuple> tuples = new ArrayList<>();
    section.forEach((name, value) ->
        tuples.add(
            new NodeTuple(
                text(name),
                value instanceof Node node ? node : mapping((Map<String, Object>) value))));
    return new MappingNode(Tag.MAP, tuples, FlowStyle.BLOCK);
  }

  private Node node(ValueShape shape, GivenValue given) {
    if (given instanceof GivenValue.Items items) {
      List<Node> nodes = items.items().stream().map(item -> text(item.text())).toList();
      return new SequenceNode(Tag.SEQ, nodes, FlowStyle.FLOW);
    } else if (given instanceof GivenValue.Pairs pairs) {
      Map<String, Object> named = new LinkedHashMap<>();
      ValueShape values = shape == ValueShape.OPTIONS ? ValueShape.LITERAL : ValueShape.TEXT;
      pairs.pairs().forEach(pair -> named.put(pair.name(), scalar(values, pair.value().text())));
      return mapping(named);
    }
    return scalar(shape, ((GivenValue.Scalar) given).text());
  }

  /** Writes numbers and booleans without quotes, and quotes text that looks like one. */
  private Node scalar(ValueShape shape, String value) {
    Tag bare = resolver.resolve(NodeId.scalar, value, true);
    // YAML reads a number with a leading zero as octal, and SnakeYAML always quotes it.
    boolean octal = value.length() > 1 && value.startsWith("0") && !value.startsWith("0.");
    boolean meant = List.of(Tag.INT, Tag.FLOAT, Tag.BOOL).contains(bare) && !octal;
    return shape != ValueShape.TEXT && meant ? scalar(bare, value) : text(value);
  }

  private static Node text(String value) {
    return scalar(Tag.STR, value);
  }

  private static Node scalar(Tag tag, String value) {
    return new ScalarNode(tag, value, null, null, ScalarStyle.PLAIN);
  }

  private String serialized(Node document) {
    DumperOptions options = new DumperOptions();
    options.setSplitLines(false);
    StringWriter text = new StringWriter();
    Serializer serializer = new Serializer(new Emitter(text, options), resolver, options, null);
    try {
      serializer.open();
      serializer.serialize(document);
      serializer.close();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to a string cannot fail", e);
    }
    return text.toString();
  }
}
