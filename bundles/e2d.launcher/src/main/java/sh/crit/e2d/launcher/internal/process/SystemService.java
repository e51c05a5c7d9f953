package sh.crit.e2d.launcher.internal.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.EnvironmentFile;
import sh.crit.e2d.common.process.ProgramOutput;

/**
 * The systemd service that e2d's system packages install, as its unit and drop-ins describe it. All
 * of this information comes from files that only root can write.
 */
public final class SystemService {
  /** Where the packages install e2d. */
  public static final Path HOME = Path.of("/usr/lib/e2d");

  /** The default configuration file. */
  public static final Path DEFAULT_FILE = Path.of("/etc/e2d.yaml");

  /** The systemd properties that determine which files and ports the service can use. */
  private static final List<String> SANDBOX =
      List.of(
          "User",
          "Group",
          "SupplementaryGroups",
          "AmbientCapabilities",
          "NoNewPrivileges",
          "ProtectSystem",
          "ProtectHome",
          "PrivateDevices",
          "ReadWritePaths",
          "ReadOnlyPaths",
          "InaccessiblePaths",
          "BindPaths",
          "BindReadOnlyPaths");

  /** systemd 239 shows this for the bind paths, even if there are none. */
  private static final String UNPRINTABLE = "[unprintable]";

  private static final List<String> WITHOUT_SYSTEMD =
      List.of("User=e2d", "EnvironmentFiles=/etc/e2d.conf");
  private static final Pattern CONFIG_FLAG =
      Pattern.compile("(?:^|\\s)(?:-c|--config)[=\\s]+[\"']?(/[^\\s\"']+)");
  private static final Pattern WORD = Pattern.compile("\"((?:\\\\.|[^\"\\\\])*+)\"|\\S+");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 1 << 16;

  private final List<String> properties;
  private final Map<String, String> variables = new HashMap<>();

  /** Queries systemd at most once, and only when a command first needs the service. */
  private static final class Installed {
    static final Optional<SystemService> SERVICE =
        Files.exists(HOME.resolve("bin/e2d"))
            ? Optional.of(new SystemService(show()))
            : Optional.empty();
  }

  /**
   * @param properties the output of {@code systemctl show}
   */
  SystemService(List<String> properties) {
    this.properties = properties;
    values("Environment")
        .flatMap(line -> WORD.matcher(line).results())
        .forEach(word ->
            variables.putAll(EnvironmentFile.parse(Objects.toString(word.group(1), word.group()))));
    values("EnvironmentFiles")
        .map(file -> Path.of(file.replaceFirst(" \\(ignore_errors=\\w+\\)$", "")))
        .forEach(file -> variables.putAll(EnvironmentFile.read(file)));
    variables.values().removeIf(String::isEmpty);
  }

  /** Returns the service; empty if e2d is not installed as a system package. */
  public static Optional<SystemService> installed() {
    return Installed.SERVICE;
  }

  /** Whether this process runs as root. */
  public static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  /** Whether this directory is missing, but systemd creates it when it starts the service. */
  public static boolean willCreate(Path directory) {
    return Files.notExists(directory)
        && installed().stream()
            .flatMap(service -> service.values("StateDirectory"))
            .flatMap(names -> Stream.of(names.split(" ")))
            .anyMatch(name -> directory.equals(Path.of("/var/lib", name)));
  }

  private static List<String> show() {
    if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
      return WITHOUT_SYSTEMD;
    }
    String unit =
        Files.exists(Path.of("/run/e2d-companion")) ? "e2d-companion.service" : "e2d.service";
    String names =
        "LoadState,ExecStart,Environment,EnvironmentFiles,StateDirectory,"
            + String.join(",", SANDBOX);
    try {
      Process process =
          new ProcessBuilder("systemctl", "show", "--property=" + names, unit)
              .redirectErrorStream(true)
              .start();
      byte[] output =
          ProgramOutput.of(process, TIMEOUT, MAX_BYTES)
              .text()
              .getBytes(StandardCharsets.ISO_8859_1);
      List<String> lines = new String(output, StandardCharsets.UTF_8).lines().toList();
      return lines.contains("LoadState=loaded") ? lines : WITHOUT_SYSTEMD;
    } catch (IOException e) {
      return WITHOUT_SYSTEMD;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return WITHOUT_SYSTEMD;
    }
  }

  private Stream<String> values(String name) {
    return properties.stream()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .filter(value -> !value.isEmpty() && !value.equals(UNPRINTABLE));
  }

  /** Whether systemd knows the service. */
  public boolean hasUnit() {
    return !properties.equals(WITHOUT_SYSTEMD);
  }

  public String user() {
    return values("User").findFirst().orElse("root");
  }

  /** The configuration file of the service. */
  public Path file() {
    return Stream.concat(values("ExecStart"), Stream.ofNullable(variables.get("E2D_CONFIG_ARGS")))
        .flatMap(words -> CONFIG_FLAG.matcher(words).results())
        .map(flag -> Path.of(flag.group(1)).normalize())
        .findFirst()
        .orElse(DEFAULT_FILE);
  }

  /**
   * Returns the service's environment. Under systemd, the service does not inherit the caller's
   * variables.
   */
  public Map<String, String> environment(Map<String, String> ofCaller) {
    Map<String, String> all = new HashMap<>(ofCaller);
    if (hasUnit() && isRoot()) {
      all.keySet().retainAll(Set.of("PATH"));
    }
    all.putAll(variables);
    return all;
  }

  /**
   * Returns the command prefixes with which root can run a command with the service's permissions.
   * The one that reproduces them most closely comes first.
   */
  public List<List<String>> wrappers() {
    List<String> sandbox =
        new ArrayList<>(List.of("systemd-run", "--quiet", "--pipe", "--wait", "--collect"));
    SANDBOX.forEach(
        name -> values(name).forEach(value -> sandbox.add("--property=" + name + "=" + value)));
    // setsid starts a new session, so that the service's user cannot access root's terminal.
    List<String> plain =
        List.of(
            "setsid",
            "setpriv",
            "--reuid=" + user(),
            "--regid=" + values("Group").findFirst().orElse(user()),
            "--init-groups",
            "--no-new-privs");
    return hasUnit() ? List.of(sandbox, plain) : List.of(plain);
  }
}
