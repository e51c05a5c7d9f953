package sh.crit.e2d.config.internal.edit;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.SequenceNode;
import sh.crit.e2d.config.internal.model.TypedText;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/**
 * The text of a YAML document with the positions of its nodes. An edit returns a new text, in which
 * all other characters and all comments are unchanged.
 */
final class YamlText {
  private static final Pattern LINE_END = Pattern.compile("\r\n?|\n");
  private static final Pattern COMMA = Pattern.compile("(?:\\s|#.*)*+(,[ \\t]*)");
  private static final Pattern COMMENT_LINES = Pattern.compile("(?:\\R[ \\t]*(?:#.*)?)*+");

  private final String text;
  private final String lineEnd;
  private final Node root;

  /** Maps each character index that the parser reports to the offset in the original text. */
  private final int[] places;

  /** Parses the text, accepting the same input as {@link YamlReader}. */
  YamlText(String text) {
    this.text = text;
    Matcher first = LINE_END.matcher(text);
    this.lineEnd = first.find() ? first.group() : "\n";
    this.places = new int[text.length() + 1];
    StringBuilder parsed = new StringBuilder();
    int count = 0;
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      String plain = TypedText.spaced(Character.toString(text.codePointAt(at)));
      if (!plain.isEmpty()) {
        parsed.append(plain.replace('\t', ' '));
        places[count++] = at;
      }
    }
    places[count] = text.length();
    this.root = YamlReader.compose(parsed.toString());
  }

  /** Returns the top-level mapping; empty if the document has no keys. */
  Optional<MappingNode> root() {
    return root instanceof MappingNode mapping ? Optional.of(mapping) : Optional.empty();
  }

  static boolean isFlow(Node node) {
    return node instanceof CollectionNode<?> many && many.getFlowStyle() == FlowStyle.FLOW;
  }

  private int start(Node node) {
    return places[node.getStartMark().getIndex()];
  }

  /**
   * Returns the offset at which a node's own text ends. The parser's end mark is too late for a
   * block, because it is at the next token, after any comments.
   */
  private int end(Node node) {
    if (node instanceof MappingNode mapping && !isFlow(node)) {
      return end(mapping.getValue().get(mapping.getValue().size() - 1));
    } else if (node instanceof SequenceNode list && !isFlow(node)) {
      return end(list.getValue().get(list.getValue().size() - 1));
    }
    int end = places[node.getEndMark().getIndex()];
    while (end > start(node) && Character.isWhitespace(text.charAt(end - 1))) {
      end--;
    }
    return end;
  }

  private int end(NodeTuple pair) {
    return isAlias(pair) ? aliasEnd(pair) : end(pair.getValueNode());
  }

  /**
   * Whether the value is an alias. For an alias, the parser returns the anchor's node, which is
   * recognized by its position before the key.
   */
  boolean isAlias(NodeTuple pair) {
    return start(pair.getValueNode()) < end(pair.getKeyNode());
  }

  private int aliasEnd(NodeTuple pair) {
    Matcher alias = Pattern.compile("\\*[^\\s,\\]}]+").matcher(text);
    return alias.find(end(pair.getKeyNode())) ? alias.end() : end(pair.getKeyNode());
  }

  /** Replaces the value of a pair with a single-line value. */
  String replace(NodeTuple pair, String value) {
    Node old = pair.getValueNode();
    int end = end(pair);
    if (isAlias(pair)) {
      return splice(text.lastIndexOf('*', end - 1), end, value);
    }
    return splice(start(old), end, start(old) == end ? " " + value : value);
  }

  /** Adds an element to a collection in brackets. */
  String appendInline(CollectionNode<?> to, String element) {
    List<?> all = to.getValue();
    if (all.isEmpty()) {
      return splice(end(to) - 1, end(to) - 1, element);
    }
    Object last = all.get(all.size() - 1);
    int begin = last instanceof NodeTuple pair ? start(pair.getKeyNode()) : start((Node) last);
    int end = last instanceof NodeTuple pair ? end(pair) : end((Node) last);
    String lead = text.substring(lineStart(begin), begin);
    if (!lead.isBlank()) {
      return splice(end, end, ", " + element);
    }
    // The elements are on separate lines. Keep a trailing comment on the line of its element.
    String rest = text.substring(end, lineEnd(end));
    if (rest.matches("\\s*,\\s*(#.*)?")) {
      return splice(lineEnd(end), lineEnd(end), lineEnd + lead + element + ",");
    }
    return rest.matches("\\s*(#.*)?")
        ? splice(end, lineEnd(end), "," + rest + lineEnd + lead + element)
        : splice(end, end, "," + lineEnd + lead + element);
  }

  /**
   * Appends lines to a block, indented like its elements. Lines for the root block go to the end of
   * the document.
   */
  String appendLines(CollectionNode<?> to, List<String> lines) {
    int at = lineEnd(end(to));
    if (to.equals(root)) {
      Matcher comments = COMMENT_LINES.matcher(text).region(at, text.length());
      at += comments.lookingAt() ? comments.group().stripTrailing().length() : 0;
      at = lineEnd(at);
    }
    Node first =
        to instanceof MappingNode mapping
            ? mapping.getValue().get(0).getKeyNode()
            : (Node) to.getValue().get(0);
    return insert(at, indentation(first), lines);
  }

  /** Adds lines below a key that has nothing below it yet. */
  String appendBelow(NodeTuple pair, List<String> lines) {
    return insert(lineEnd(end(pair)), indentation(pair.getKeyNode()) + step(), lines);
  }

  /** Adds lines to a document without keys. */
  String begin(List<String> lines) {
    boolean open = !text.isEmpty() && !text.endsWith("\n") && !text.endsWith("\r");
    return text + (open ? lineEnd : "") + String.join(lineEnd, lines) + lineEnd;
  }

  private String insert(int at, String indentation, List<String> lines) {
    return splice(
        at, at, lines.stream().map(l -> lineEnd + indentation + l).collect(Collectors.joining()));
  }

  /** Returns one level of the indentation that the document uses. */
  String step() {
    for (NodeTuple pair : root().map(MappingNode::getValue).orElse(List.of())) {
      if (pair.getValueNode() instanceof MappingNode below && !isFlow(below) && !isAlias(pair)) {
        String inner = indentation(below.getValue().get(0).getKeyNode());
        return inner.substring(Math.min(inner.length(), indentation(pair.getKeyNode()).length()));
      }
    }
    return "  ";
  }

  private String indentation(Node node) {
    return text.substring(lineStart(start(node)), start(node)).replaceFirst("(?s)[^\\h].*", "");
  }

  String remove(MappingNode from, NodeTuple pair) {
    return remove(from, start(pair.getKeyNode()), end(pair));
  }

  String remove(SequenceNode from, Node item) {
    return remove(
        from, isFlow(from) ? start(item) : text.lastIndexOf('-', start(item) - 1), end(item));
  }

  private String remove(CollectionNode<?> from, int start, int end) {
    if (!isFlow(from)) {
      return removeLine(text, start, end);
    }
    Matcher comma = COMMA.matcher(text).region(end, text.length());
    if (comma.lookingAt()) {
      return removeLine(splice(comma.start(1), comma.end(1), ""), start, end);
    }
    String before = text.substring(0, start).stripTrailing();
    return before.endsWith(",") && !before.substring(lineStart(before.length())).contains(" #")
        ? splice(before.length() - 1, end, "")
        : removeLine(text, start, end);
  }

  /** Removes a range of text, and its line if that becomes blank. A trailing comment stays. */
  private static String removeLine(String from, int start, int end) {
    String before = from.substring(0, start);
    String after = from.substring(end);
    String lead =
        before.substring(Math.max(before.lastIndexOf('\n'), before.lastIndexOf('\r')) + 1);
    if (!lead.isBlank()) {
      return before + after;
    }
    Matcher rest = Pattern.compile("\\h*(\\R|\\z)").matcher(after);
    return rest.lookingAt()
        ? before.substring(0, start - lead.length()) + after.substring(rest.end())
        : before + after.replaceFirst("^\\h+", "");
  }

  private int lineStart(int at) {
    return Math.max(text.lastIndexOf('\n', at - 1), text.lastIndexOf('\r', at - 1)) + 1;
  }

  private int lineEnd(int at) {
    Matcher next = LINE_END.matcher(text);
    return next.find(at) ? next.start() : text.length();
  }

  private String splice(int start, int end, String middle) {
    return text.substring(0, start) + middle + text.substring(end);
  }
}
