package sh.crit.e2d.config.internal.yaml;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.model.TypedText;

/**
 * Parses text into a tree of YAML nodes with line numbers. Malicious tags do no harm, because no
 * objects are constructed by tag or reflection. Aliases that expand exponentially do no harm
 * either, because only known keys are visited.
 */
public final class YamlReader {
  private static final int DEEPEST = 20;
  private static final int MAX_ALIASES = 20;
  private static final Pattern BARE_V6 = Pattern.compile("\\[[0-9a-fA-F]*:[0-9a-fA-F:.]*\\]");

  private static final Pattern TAB = Pattern.compile("\t");

  /** Matches a tab that follows other text, and so is not indentation. */
  private static final Pattern INNER_TAB = Pattern.compile("(?<=[^\\s])[\t ]*\t");

  /** The maximum length of the text, in characters. */
  public static final int MAX = 1 << 20;

  private final String source;
  private final Problems problems;

  public YamlReader(String source, Problems problems) {
    this.source = source;
    this.problems = problems;
  }

  /** Returns the top-level mapping; empty if the text is empty, or if an error was reported. */
  public Optional<MappingNode> read(String written) {
    String text = untabbed(TypedText.spaced(written));
    try {
      Node root = compose(text);
      if (root == null || root.getTag().equals(Tag.NULL)) {
        return Optional.empty();
      }
      if (root.getNodeId() == NodeId.mapping && root.getTag().equals(Tag.MAP)) {
        return Optional.of((MappingNode) root);
      }
      error(
          line(root), describe(root) + " is not a configuration; write lines like \"key: value\"");
    } catch (MarkedYAMLException e) {
      markedError(text, e);
    } catch (ReaderException e) {
      String character = String.format("U+%04X", e.getCodePoint());
      error(
          lineAt(text, e.getPosition()),
          "the character " + character + " is not allowed in YAML; remove it");
    } catch (YAMLException e) {
      error(0, "not readable as YAML: " + MessageText.printable(String.valueOf(e.getMessage())));
    } catch (StackOverflowError e) {
      error(0, "nested too deeply; a configuration needs two levels");
    }
    return Optional.empty();
  }

  /**
   * Replaces tabs, which YAML does not allow, with spaces. If some lines are indented with spaces,
   * the depth of a tab is ambiguous, so leading tabs are kept and the parser reports the first one.
   */
  private static String untabbed(String text) {
    if (text.indexOf('\t') < 0) {
      return text;
    }
    boolean both = text.lines().anyMatch(line -> line.matches(" +[^ #].*"));
    Matcher tabs = (both ? INNER_TAB : TAB).matcher(text);
    return tabs.replaceAll("  ");
  }

  /** Parses a text without tabs into a tree of YAML nodes. Returns null if the text is empty. */
  public static Node compose(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setNestingDepthLimit(DEEPEST);
    options.setMaxAliasesForCollections(MAX_ALIASES);
    options.setCodePointLimit(MAX);
    StreamReader reader = new StreamReader(text);
    return new Composer(new ParserImpl(reader, options), new Resolver(), options).getSingleNode();
  }

  private void markedError(String text, MarkedYAMLException e) {
    Mark mark = e.getProblemMark() != null ? e.getProblemMark() : e.getContextMark();
    int line = mark == null ? 0 : mark.getLine() + 1;
    String problem = String.valueOf(e.getProblem());
    if (problem.contains("(TAB)")) {
      error(line, "a tab is used where YAML allows only spaces; replace it with spaces");
    } else if (problem.contains("found another document")) {
      error(line, "a second document begins here; keep one and remove the \"---\" line");
    } else if (text.lines().skip(Math.max(line - 1, 0)).limit(1).anyMatch(YamlReader::bareV6)) {
      error(line, "not readable as YAML; put an IPv6 address in quotes, as in \"[fd00::1]:7980\"");
    } else if (problem.contains("could not find expected ':'") && e.getContextMark() != null) {
      error(
          e.getContextMark().getLine() + 1,
          "this line has no key; write a colon and a space after the key, as in \"name: node-1\"");
    } else if (problem.contains("undefined alias")) {
      // Avoid the parser's message, because it would repeat the value, which may be a password.
      error(line, "a value begins with *, which YAML reads as an alias; put it in quotes");
    } else if (problem.contains("mapping values are not allowed")) {
      error(
          line,
          "a colon is not expected here; write a colon and a space after each key, also in the"
              + " line above, and quotes around a value with a colon");
    } else {
      String column = mark == null ? "" : " at column " + (mark.getColumn() + 1);
      error(line, "not readable as YAML" + column + ": " + MessageText.printable(problem));
    }
  }

  /**
   * Whether the line has an IPv6 address in brackets, which YAML reads as a list unless it is
   * quoted.
   */
  private static boolean bareV6(String line) {
    return BARE_V6.matcher(line).find();
  }

  private static String describe(Node root) {
    return switch (root.getNodeId()) {
      case sequence -> "a list";
      case mapping -> "a mapping with the tag " + MessageText.printable(root.getTag().getValue());
      default -> "a single value";
    };
  }

  private static int lineAt(String text, int position) {
    int end = Math.min(Math.max(position, 0), text.length());
    return 1 + (int) text.substring(0, end).chars().filter(c -> c == '\n').count();
  }

  private static int line(Node node) {
    return node.getStartMark() == null ? 0 : node.getStartMark().getLine() + 1;
  }

  private void error(int line, String message) {
    problems.error(new ValueOrigin(source, line, ""), message);
  }
}
