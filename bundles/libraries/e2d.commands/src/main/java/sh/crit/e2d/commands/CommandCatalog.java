package sh.crit.e2d.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The commands that are available on the command line, or in a node's shell.
 *
 * <p>A command is run by the launcher (the e2d executable) or by the running node. The launcher may
 * also declare one of the node's commands, without a summary. It then handles the call first, and
 * the command line accepts the flags of both declarations.
 */
public final class CommandCatalog {
  private static final Map<String, String> ALIASES =
      Map.of("backup", "snapshot", "failover", "takeover");

  private final Map<String, String> aliases = new TreeMap<>();
  private final boolean shell;
  private final Map<String, Declaration> ofNode = new TreeMap<>();
  private final Map<String, Declaration> ofProgram = new TreeMap<>();
  private final Map<String, Declaration> all = new TreeMap<>();
  private final List<Declaration> refused = new ArrayList<>();

  private CommandCatalog(List<Declaration> declared, boolean shell) {
    this.shell = shell;
    Set<String> ownWords = new HashSet<>();
    for (Declaration each : declared) {
      if (each.isOwn()) {
        ownWords.add(each.firstWord());
      }
      if (each.isOwn() && (shell || !each.shellOnly())) {
        (each.ofProgram() ? ofProgram : ofNode).putIfAbsent(each.name(), each);
      }
    }
    for (Declaration each : declared) {
      if (!each.isOwn() && (shell || !each.shellOnly())) {
        boolean free = each.isWellNamed() && !ownWords.contains(each.firstWord());
        if (!free || ofNode.putIfAbsent(each.name(), each) != null) {
          refused.add(each);
        }
      }
    }
    all.putAll(ofProgram);
    all.putAll(ofNode);
    for (Declaration each : List.copyOf(all.values())) {
      all.putIfAbsent(each.firstWord(), Declaration.parent(each.firstWord()));
    }
    for (Map.Entry<String, String> alias : ALIASES.entrySet()) {
      if (!all.containsKey(alias.getKey()) && all.containsKey(alias.getValue())) {
        aliases.put(alias.getKey(), alias.getValue());
      }
    }
  }

  /**
   * Returns the catalog of the command line. Of two declarations with the same name, e2d's own
   * wins, and otherwise the first.
   */
  public static CommandCatalog ofCommandLine(List<Declaration> declared) {
    return new CommandCatalog(declared, false);
  }

  /**
   * Like {@link #ofCommandLine}, but for a node's shell, which knows the launcher's commands but
   * cannot run them.
   */
  public static CommandCatalog ofShell(List<Declaration> declared) {
    return new CommandCatalog(declared, true);
  }

  /** Reads the declarations that the build has collected from the manifests of e2d's own jars. */
  public static List<Declaration> shipped(Path home) throws IOException {
    List<Declaration> found = new ArrayList<>();
    for (String header : Files.readAllLines(home.resolve("lib").resolve("commands"))) {
      found.addAll(Declaration.in(header));
    }
    return found;
  }

  /** Returns the prefix that is typed before the name of a command. */
  public String caller() {
    return shell ? "e2d:" : "e2d ";
  }

  /** Finds a command by its name, whose first word may be an alias. */
  public Optional<Declaration> find(String name) {
    String first = name.split(" ", 2)[0];
    return Optional.ofNullable(
        all.get(aliases.getOrDefault(first, first) + name.substring(first.length())));
  }

  /** Maps each alias to its command. An alias is left out if a plugin's command has its name. */
  public Map<String, String> aliases() {
    return Collections.unmodifiableMap(aliases);
  }

  /** The part of a command that the running node carries out. */
  public Optional<Declaration> ofNode(String name) {
    return Optional.ofNullable(ofNode.get(name));
  }

  /** The part of a command that the launcher carries out. */
  public Optional<Declaration> ofProgram(String name) {
    return Optional.ofNullable(ofProgram.get(name));
  }

  /** Whether this is the shell's catalog, and the command exists only in the launcher. */
  boolean isOutside(String name) {
    return shell && ofProgram.containsKey(name) && !ofNode.containsKey(name);
  }

  /** The plugin commands that were rejected, because their names are taken or invalid. */
  public List<Declaration> refused() {
    return List.copyOf(refused);
  }

  /** The commands that help and completion offer, sorted by their names. */
  public List<Declaration> listed() {
    List<Declaration> listed = new ArrayList<>();
    for (Declaration each : (shell ? ofNode : all).values()) {
      if (each.isListed()) {
        listed.add(each);
      }
    }
    return listed;
  }

  /** The words that {@link #listed} commands begin with, and the aliases. */
  public List<String> firstWords() {
    return Stream.concat(listed().stream().map(Declaration::firstWord), aliases.keySet().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the first words of the node's commands, including the unlisted ones. */
  public List<String> ofNodeByFirstWord() {
    return ofNode.values().stream().map(Declaration::firstWord).distinct().toList();
  }

  /** Returns the summary of a command or, if it has none, the names of its subcommands. */
  public String summary(String name) {
    if (aliases.containsKey(name)) {
      return "alias of " + aliases.get(name);
    }
    Declaration command = all.get(name);
    List<String> parts = parts(command).stream().map(Declaration::lastWord).toList();
    return command.summary().isEmpty() ? String.join(", ", parts) : command.summary();
  }

  /** The {@link #listed} subcommands; usually none. */
  List<Declaration> parts(Declaration command) {
    return listed().stream().filter(c -> c.name().startsWith(command.name() + " ")).toList();
  }

  /** Returns all flags that a command accepts, in the order in which the help lists them. */
  public List<Flag> flags(Declaration command) {
    List<Flag> flags = command.flags();
    Declaration program = ofProgram.get(command.name());
    boolean node = ofNode.containsKey(command.name());
    if (node && !shell && program != null) {
      flags.addAll(program.flags());
    }
    flags.addAll(List.of(shell ? Flag.PASSED_CONFIG : Flag.CONFIG, Flag.OUTPUT, Flag.HELP));
    if (node && !shell) {
      flags.add(Flag.TIMEOUT);
    }
    return flags;
  }

  /** Finds a flag in any command whose name begins with {@code start}. */
  Optional<Flag> anyFlag(String word, String start) {
    for (Declaration command : all.values()) {
      for (Flag flag : command.name().startsWith(start) ? flags(command) : List.<Flag>of()) {
        if (flag.isNamed(word)) {
          return Optional.of(flag);
        }
      }
    }
    return Optional.empty();
  }
}
