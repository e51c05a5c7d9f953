package sh.crit.e2d.commands;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.common.text.Clauses;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * A {@link CommandSpec} as it is written in a jar's manifest. Every invocation of e2d reads all
 * declarations, so an attribute is only parsed when it is needed.
 *
 * @param className the class that implements the command; empty if it only groups subcommands
 * @param attributes the unparsed attributes, such as {@code section=KEYS}
 */
public record Declaration(String name, String className, List<String> attributes) {

  /** The manifest header that contains the declarations. */
  public static final String HEADER = "Provide-Capability";

  private static final String NAMESPACE = "e2d.command";

  /** Parses the declarations in the value of a {@link #HEADER}. The value may be null. */
  public static List<Declaration> in(String header) {
    List<Declaration> all = new ArrayList<>();
    if (header != null && header.contains(NAMESPACE)) {
      for (String clause : Clauses.split(header, ',')) {
        if (clause.stripLeading().startsWith(NAMESPACE + ";")) {
          List<String> parts = Clauses.split(clause, ';');
          all.add(new Declaration(written(parts, "name"), written(parts, "class"), parts));
        }
      }
    }
    return all;
  }

  /** Returns a command that only groups its subcommands. */
  static Declaration parent(String name) {
    return new Declaration(name, "", List.of());
  }

  /**
   * Returns an attribute's value without its quotes; empty if it was not given. A prefix match is
   * enough, because no attribute name begins with another.
   */
  private static String written(List<String> attributes, String name) {
    for (String each : attributes) {
      if (each.stripLeading().startsWith(name)) {
        return Clauses.plain(each.substring(each.indexOf('=') + 1));
      }
    }
    return "";
  }

  private static String unescaped(String text) {
    return text.indexOf('\\') < 0
        ? text
        : text.replace("\\,", ",").replace("\\\"", "\"").replace("\\\\", "\\");
  }

  private String text(String attribute) {
    return unescaped(written(attributes, attribute));
  }

  private List<String> list(String attribute) {
    List<String> items = Clauses.split(written(attributes, attribute), ',');
    items.replaceAll(Declaration::unescaped);
    return items;
  }

  private <E extends Enum<E>> E constant(String attribute, E[] all, E otherwise) {
    String given = text(attribute);
    for (E each : all) {
      if (each.name().equals(given)) {
        return each;
      }
    }
    return otherwise;
  }

  /** Whether the command is part of e2d, rather than of a plugin. */
  public boolean isOwn() {
    return className().startsWith("sh.crit.e2d.");
  }

  /** Whether the launcher runs the command, rather than the running node. */
  public boolean ofProgram() {
    return className().startsWith("sh.crit.e2d.launcher.");
  }

  /** Whether the command's name is valid: one or two lower-case words. */
  public boolean isWellNamed() {
    return name().matches("[a-z0-9][a-z0-9-]*( [a-z0-9][a-z0-9-]*)?");
  }

  public String firstWord() {
    return name().split(" ", 2)[0];
  }

  String lastWord() {
    return name().substring(name().indexOf(' ') + 1);
  }

  boolean isListed() {
    return !written(attributes, "summary").isEmpty();
  }

  public String summary() {
    return TextLayout.clean(text("summary"));
  }

  public Section section() {
    return constant("section", Section.values(), Section.PLUGINS);
  }

  /** Returns the arguments as they appear in the usage line. */
  List<String> arguments() {
    return text("arguments").isEmpty() ? List.of() : List.of(text("arguments").split(" ", -1));
  }

  /** The name of the argument at an index, without brackets and dots; empty if there is none. */
  public String argument(int index) {
    List<String> all = arguments();
    if (index >= all.size() && !text("arguments").contains("...")) {
      return "";
    }
    String written = all.get(Math.min(index, all.size() - 1));
    return written.replace("[", "").replace("]", "").replace("...", "");
  }

  /** Returns the command's own flags, without those that all commands share. */
  public List<Flag> flags() {
    List<Flag> flags = new ArrayList<>();
    for (String line : list("flags")) {
      flags.add(Flag.of(TextLayout.clean(line)));
    }
    return flags;
  }

  List<String> required() {
    return list("required");
  }

  public Wait timeout() {
    return constant("timeout", Wait.values(), Wait.MINUTE);
  }

  public String unavailable() {
    return text("unavailable");
  }

  public boolean ownCluster() {
    return text("ownCluster").equals("true");
  }

  boolean shellOnly() {
    return text("shellOnly").equals("true");
  }
}
