package sh.crit.e2d.commands;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** The help of the command line and of the shell. Every text ends with a newline. */
public final class Help {
  private static final String TIME =
      """

      TIME is an age (20s, 1h30m), a time (14:05, 2026-01-02T03:04:05Z) or a revision (4199).
      A time without a zone is in the machine's time zone.
      """;

  private Help() {}

  /** All commands under their headings. */
  public static String overview(CommandCatalog catalog) {
    Map<Section, StringBuilder> sections = new EnumMap<>(Section.class);
    for (Declaration command : catalog.listed()) {
      Section section = command.section();
      sections.putIfAbsent(section, new StringBuilder("\n" + heading(section) + "\n"));
      row(sections.get(section), command.name(), 15, command.summary());
      catalog
          .aliases()
          .forEach((alias, name) -> {
            if (name.equals(command.name())) {
              row(sections.get(section), alias, 15, catalog.summary(alias));
            }
          });
    }
    return String.join("", sections.values()).stripLeading();
  }

  /**
   * Formats an empty line, a heading, and names with their descriptions; empty if there are no
   * rows.
   */
  public static String section(String heading, Map<String, String> rows) {
    StringBuilder text = new StringBuilder(rows.isEmpty() ? "" : "\n" + heading + "\n");
    rows.forEach((name, description) -> row(text, name, 15, description));
    return text.toString();
  }

  /** Strips the shell's {@code e2d:} prefix from the name of a command, if the user typed it. */
  public static String withoutScope(String name) {
    return name.startsWith("e2d:") ? name.substring("e2d:".length()) : name;
  }

  private static String heading(Section section) {
    return switch (section) {
      case NODE -> "Start and stop";
      case STATE -> "Inspect the node and the cluster";
      case KEYS -> "Inspect and recover keys";
      case BACKUPS -> "Back up and restore";
      case MAINTENANCE -> "Maintain the cluster";
      case REPAIR -> "Repair the cluster";
      case SETTINGS -> "Settings and certificates";
      case PLUGINS -> "From plugins";
      case OTHER -> "Other";
    };
  }

  /**
   * The usage of one command, its flags and its subcommands.
   *
   * @throws E2dException BAD_USAGE if there is no such command
   */
  public static String about(CommandCatalog catalog, String typed) throws E2dException {
    String name = withoutScope(typed);
    Declaration command = catalog.find(name).orElse(null);
    if (command == null) {
      List<String> names = catalog.listed().stream().map(Declaration::name).toList();
      throw CommandParser.usage(
          "unknown command '" + name + "'" + EtcdctlHints.orNearest(name, names));
    }
    if (catalog.isOutside(name)) {
      return "e2d %s %s\nRun it outside of this shell.\n".formatted(name, catalog.summary(name));
    }
    StringBuilder text = new StringBuilder(usage(catalog, command)).append("\n\n");
    text.append(command.summary()).append(command.summary().isEmpty() ? "" : "\n\n");
    for (Flag flag : catalog.flags(command)) {
      if (!flag.help().isEmpty()) {
        String shortName = flag.shortName().isEmpty() ? "" : flag.shortName() + ", ";
        row(text, shortName + written(flag), 26, flag.help());
      }
    }
    if (command.isOwn() && command.flags().stream().anyMatch(flag -> flag.value().equals("TIME"))) {
      text.append(TIME);
    }
    List<Declaration> parts = catalog.parts(command);
    text.append(parts.isEmpty() ? "" : "\n");
    parts.forEach(part -> row(text, part.name(), 15, part.summary()));
    return text.toString();
  }

  static String usage(CommandCatalog catalog, Declaration command) {
    StringBuilder line = new StringBuilder("usage: " + catalog.caller() + command.name());
    command.flags().stream()
        .filter(flag -> command.required().contains(flag.longName()))
        .forEach(flag -> line.append(' ').append(written(flag)));
    line.append(command.className().isEmpty() ? " SUBCOMMAND [FLAGS]" : " [FLAGS]");
    command.arguments().forEach(argument -> line.append(' ').append(argument));
    return line.toString();
  }

  private static String written(Flag flag) {
    return (flag.longName() + " " + flag.value()).strip();
  }

  private static void row(StringBuilder text, String left, int width, String right) {
    String gap = " ".repeat(Math.max(0, width - left.length()) + 1);
    text.append("  ").append(left).append(right.isEmpty() ? "" : gap + right).append('\n');
  }
}
