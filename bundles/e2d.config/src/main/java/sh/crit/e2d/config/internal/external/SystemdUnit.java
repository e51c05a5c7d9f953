package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.EnvironmentFile;

/**
 * The {@code [Service]} section of a systemd unit, merged with its drop-ins. It is read from the
 * unit files, because e2d runs in a sandbox that hides systemd's sockets when it is a companion.
 */
final class SystemdUnit {
  /** The directories of systemd units, in order of precedence. */
  static final List<Path> DIRECTORIES =
      Stream.of("/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib")
          .map(prefix -> Path.of(prefix, "systemd/system"))
          .toList();

  private static final Pattern QUOTED =
      Pattern.compile("\"((?:\\\\.|[^\"\\\\])*+)\"|'([^']*)'|(\\\\.)");
  private static final Pattern WORD = Pattern.compile("(?:" + QUOTED.pattern() + "|\\S)++");
  private static final Pattern SPECIFIER = Pattern.compile("%(.)");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

  private final ExternalFiles files;
  private final String name;
  private final Map<String, List<String>> settings = new HashMap<>();

  SystemdUnit(ExternalFiles files, Path file, String text) {
    this.files = files;
    this.name = file.getFileName().toString().replaceFirst("\\.service$", "");
    parse(text);
    dropIns().forEach(dropIn -> files.read(dropIn).ifPresent(this::parse));
  }

  /** Returns the drop-ins, sorted by name. If names are equal, the higher precedence wins. */
  private Collection<Path> dropIns() {
    Map<Path, Path> byName = new TreeMap<>();
    for (String prefix : List.of(name + ".", name.replaceFirst("@.*", "@") + ".", "")) {
      for (Path directory : DIRECTORIES) {
        files
            .list(directory.resolve(prefix + "service.d"), "*.conf")
            .forEach(file -> byName.putIfAbsent(file.getFileName(), file));
      }
    }
    return byName.values();
  }

  /**
   * Parses a unit file or drop-in. Comments may appear between continued lines. An empty value
   * resets a list.
   */
  private void parse(String text) {
    String section = "";
    String joined = text.replaceAll("(?m)^\\h*[#;].*\\R?", "").replaceAll("\\\\\\R", " ");
    for (String line : joined.lines().map(String::strip).toList()) {
      String[] parts = line.split("=", 2);
      if (line.startsWith("[")) {
        section = line;
      } else if (section.equals("[Service]") && parts.length == 2) {
        List<String> values = settings.computeIfAbsent(parts[0].strip(), key -> new ArrayList<>());
        if (parts[1].isEmpty()) {
          values.clear();
        } else {
          values.add(parts[1].strip());
        }
      }
    }
  }

  private Stream<String> values(String key) {
    return settings.getOrDefault(key, List.of()).stream()
        .map(value -> replace(SPECIFIER, value, found -> specifier(found.group(1))));
  }

  private String specifier(String letter) {
    return switch (letter) {
      case "n" -> name + ".service";
      case "N" -> name;
      case "p", "P" -> name.replaceFirst("@.*", "");
      case "i", "I" -> name.replaceFirst("[^@]*@?", "");
      case "H" -> files.read(Path.of("/proc/sys/kernel/hostname")).orElse("localhost").strip();
      case "l" -> specifier("H").replaceFirst("\\..*", "");
      case "E" -> "/etc";
      case "S" -> "/var/lib";
      case "t" -> "/run";
      case "d" -> "/run/credentials/" + specifier("n");
      case "%" -> "%";
      default -> "%" + letter;
    };
  }

  Path workingDirectory() {
    return Path.of(
        values("WorkingDirectory").reduce("/", (first, last) -> last).replaceFirst("^-", ""));
  }

  /**
   * Returns the unit's variables. Environment files override {@code Environment=}, wherever they
   * appear in the unit.
   */
  Map<String, String> environment() {
    Map<String, String> variables = assignments(values("Environment").flatMap(SystemdUnit::words));
    values("EnvironmentFile")
        .flatMap(this::contents)
        .map(EnvironmentFile::parse)
        .forEach(variables::putAll);
    values("UnsetEnvironment").flatMap(SystemdUnit::words).forEach(variables::remove);
    return variables;
  }

  private Stream<String> contents(String setting) {
    Path file = Path.of(setting.replaceFirst("^-", ""));
    if (file.toString().matches("/.*[*?\\[][^/]*")) {
      return files.list(file.getParent(), file.getFileName().toString()).stream()
          .map(files::require);
    }
    return setting.startsWith("-") ? files.read(file).stream() : Stream.of(files.require(file));
  }

  /**
   * Returns the words of {@code ExecStart}. For {@code sh -c SCRIPT}, returns the script's words.
   */
  List<String> command(Map<String, String> environment) {
    List<String> command =
        values("ExecStart")
            .flatMap(SystemdUnit::words)
            .flatMap(word -> expand(word, environment))
            .toList();
    boolean shell =
        command.size() > 2 && command.get(0).endsWith("sh") && command.get(1).matches("-\\w*c");
    if (!shell) {
      return command;
    }
    String script = command.get(2).replaceAll("\\$+(\\w+)", "\\${$1}");
    return expand(script, environment).flatMap(SystemdUnit::words).toList();
  }

  /**
   * Expands the variables in a word. A variable without braces must be the whole word, and its
   * value is split into words.
   */
  private static Stream<String> expand(String word, Map<String, String> environment) {
    if (word.matches("\\$\\w+")) {
      return words(environment.getOrDefault(word.substring(1), ""));
    }
    return Stream.of(
        replace(
            VARIABLE,
            word.replace("$$", "$"),
            found -> environment.getOrDefault(found.group(1), "")));
  }

  /** Returns the variables that the words of the form {@code NAME=value} assign. */
  static Map<String, String> assignments(Stream<String> words) {
    Map<String, String> variables = new HashMap<>();
    words
        .filter(word -> word.matches("\\w+=.*"))
        .map(word -> word.split("=", 2))
        .forEach(parts -> variables.put(parts[0], parts[1]));
    return variables;
  }

  static Stream<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2$3").replaceAll("\\\\(.)", "$1"));
  }

  private static String replace(Pattern pattern, String text, Function<MatchResult, String> by) {
    return pattern.matcher(text).replaceAll(by.andThen(Matcher::quoteReplacement));
  }
}
