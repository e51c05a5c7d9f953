package sh.crit.e2d.commands;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.common.text.Clauses;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * A {@link CommandSpec} as it stands in a manifest.
 *
 * @param attributes the elements that were given, and {@code class}
 */
public record Declaration(Map<String, List<String>> attributes) {

  /** The header of a manifest that has the declarations. */
  public static final String HEADER = "Provide-Capability";

  private static final String NAMESPACE = "e2d.command";

  /** Reads the declarations in a {@link #HEADER}, which may be null. */
  public static List<Declaration> in(String header) {
    List<Declaration> all = new ArrayList<>();
    if (header != null && header.contains(NAMESPACE)) {
      for (Clauses.Clause clause : Clauses.of(header)) {
        if (clause.paths().contains(NAMESPACE)) {
          all.add(of(clause));
        }
      }
    }
    return all;
  }

  private static Declaration of(Clauses.Clause clause) {
    Map<String, List<String>> attributes = new HashMap<>();
    for (Map.Entry<String, String> each : clause.parameters().entrySet()) {
      String[] typed = each.getKey().split(":", 2);
      String value = each.getValue();
      List<String> items = new ArrayList<>();
      for (String item : typed.length > 1 ? Clauses.split(value, ',') : List.of(value)) {
        items.add(item.replace("\\,", ",").replace("\\\"", "\"").replace("\\\\", "\\"));
      }
      attributes.put(typed[0], items);
    }
    return new Declaration(attributes);
  }

  /** A command that only stands for its subcommands. */
  static Declaration parent(String name) {
    return new Declaration(Map.of("name", List.of(name)));
  }

  private String text(String attribute) {
    List<String> value = attributes.get(attribute);
    return value == null || value.isEmpty() ? "" : value.get(0);
  }

  private <E extends Enum<E>> E constant(String attribute, E[] all, E otherwise) {
    for (E each : all) {
      if (each.name().equals(text(attribute))) {
        return each;
      }
    }
    return otherwise;
  }

  /** The class that carries it out; empty if only its subcommands do something. */
  public String className() {
    return text("class");
  }

  /** Whether it comes with e2d. */
  public boolean isOwn() {
    return className().startsWith("sh.crit.e2d.");
  }

  /** Whether the called program carries it out, and not the running node. */
  public boolean ofProgram() {
    return className().startsWith("sh.crit.e2d.launcher.");
  }

  public String name() {
    return text("name");
  }

  /** Whether its name can be typed as one or two words. */
  public boolean isWellNamed() {
    return name().matches("[a-z0-9][a-z0-9-]*( [a-z0-9][a-z0-9-]*)?");
  }

  public String firstWord() {
    return name().split(" ", 2)[0];
  }

  String lastWord() {
    return name().substring(name().indexOf(' ') + 1);
  }

  public String summary() {
    return TextLayout.clean(text("summary"));
  }

  public Section section() {
    return constant("section", Section.values(), Section.PLUGINS);
  }

  /** As in the usage line. */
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

  /** The flags that it declares, without those of all commands. */
  public List<Flag> flags() {
    List<Flag> flags = new ArrayList<>();
    for (String line : attributes.getOrDefault("flags", List.of())) {
      flags.add(Flag.of(TextLayout.clean(line)));
    }
    return flags;
  }

  List<String> required() {
    return attributes.getOrDefault("required", List.of());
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
