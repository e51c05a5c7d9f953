package sh.crit.e2d.keyspace.internal.controlplane.manifest;

import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.reader.UnicodeReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A node of an untrusted YAML document. Parsing creates no Java objects from tags, and scalars
 * remain strings. The accessors return an empty result if a node is absent or has another type.
 */
public final class YamlValue {
  private static final YamlValue ABSENT = new YamlValue(null);

  /** The size limit of a document, because the tree of a longer one may not fit in the heap. */
  private static final int MAX_CHARACTERS = 128 << 10;

  private static final int MAX_MERGE_DEPTH = 2;

  private final Node node;

  private YamlValue(Node node) {
    this.node = node;
  }

  /** Returns the first mapping in a file, or an absent value if the file is invalid. */
  public static YamlValue parse(byte[] file) {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(MAX_CHARACTERS);
    StreamReader text = new StreamReader(new UnicodeReader(new ByteArrayInputStream(file)));
    try {
      Composer documents = new Composer(new ParserImpl(text, options), new Resolver(), options);
      while (documents.checkNode()) {
        if (documents.getNode() instanceof MappingNode mapping) {
          return new YamlValue(mapping);
        }
      }
      return ABSENT;
    } catch (YAMLException | IllegalArgumentException e) {
      // Drop the parser's message, because it quotes the file, which may be secret.
      return ABSENT;
    }
  }

  public boolean isPresent() {
    return node != null && !Tag.NULL.equals(node.getTag());
  }

  public YamlValue get(String key) {
    return get(key, MAX_MERGE_DEPTH);
  }

  private YamlValue get(String key, int merges) {
    YamlValue found = own(key);
    if (found.isPresent() || merges == 0) {
      return found;
    }
    YamlValue merged = own("<<");
    return Stream.concat(Stream.of(merged), merged.items().stream())
        .map(each -> each.get(key, merges - 1))
        .filter(YamlValue::isPresent)
        .findFirst()
        .orElse(ABSENT);
  }

  private YamlValue own(String key) {
    YamlValue found = ABSENT;
    if (node instanceof MappingNode mapping) {
      for (NodeTuple entry : mapping.getValue()) {
        if (entry.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key)) {
          found = new YamlValue(entry.getValueNode());
        }
      }
    }
    return found;
  }

  public List<YamlValue> items() {
    return node instanceof SequenceNode list
        ? list.getValue().stream().map(YamlValue::new).toList()
        : List.of();
  }

  public String text() {
    return isPresent() && node instanceof ScalarNode scalar ? scalar.getValue() : "";
  }

  /** Returns the items of a list, or a scalar as the only item. */
  public List<String> texts() {
    return text().isEmpty() ? items().stream().map(YamlValue::text).toList() : List.of(text());
  }
}
