package sh.crit.e2d.itests.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a script of the repository in an environment that the test chooses, with its own programs
 * first on PATH.
 */
final class Script {

  private static final long PATIENCE_SECONDS = 60;

  // All programs that a script may use, so that an etcd or a Maven on this machine cannot affect a
  // test.
  private static final List<String> TOOLS =
      List.of(
          ("awk basename cat chmod chown cp cut dirname env grep head id ln ls mkdir mktemp mv printf rm sed sh timeout tr"
                  + " uname gzip od readlink sha256sum tar touch")
              .split(" "));

  private final Path directory;
  private final Map<String, String> environment = new TreeMap<>();

  /** The result of a run: its exit code, standard output and standard error. */
  record Outcome(int code, String out, String err) {

    /** Returns the last line of standard output, where fetch-etcd prints its result. */
    String lastLine() {
      List<String> lines = out.lines().toList();
      return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }
  }

  /** Runs scripts that write only below the directory. */
  Script(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory.resolve("bin"));
    Files.createDirectories(directory.resolve("tmp"));
    for (String tool : TOOLS) {
      program(tool, "exec " + find(tool) + " \"$@\"");
    }
    environment.put("PATH", directory.resolve("bin").toString());
    environment.put("E2D_ETCD_MIRROR", "off");
    environment.put("HOME", directory.resolve("home").toString());
    environment.put("TMPDIR", directory.resolve("tmp").toString());
  }

  Script with(String name, String value) {
    environment.put(name, value);
    return this;
  }

  /** Adds a program to PATH, before the machine's own one with that name. */
  Script program(String name, String... lines) throws IOException {
    executable(directory.resolve("bin").resolve(name), lines);
    return this;
  }

  static void executable(Path file, String... lines) throws IOException {
    Files.createDirectories(file.getParent());
    Files.deleteIfExists(file);
    Files.writeString(file, "#!/bin/sh\n" + String.join("\n", lines) + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Runs a script of the repository, named by its path there, to its end. */
  Outcome run(String script, String... arguments) throws IOException, InterruptedException {
    Path files = Files.createTempDirectory(directory, "run");
    ProcessBuilder builder = new ProcessBuilder(root().resolve(script).toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().putAll(environment);
    Path output = files.resolve("out");
    Path errors = files.resolve("err");
    Process process =
        builder.redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
    if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IllegalStateException(script + " still runs: " + Files.readString(errors));
    }
    return new Outcome(process.exitValue(), Files.readString(output), Files.readString(errors));
  }

  private static Path find(String tool) {
    return Stream.of("/usr/bin", "/bin")
        .map(place -> Path.of(place, tool))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no " + tool + " on this machine"));
  }

  static Path root() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(directory.resolve(".mvn"))) {
      directory = directory.getParent();
    }
    return directory;
  }

  /** Returns the directory of a module that users can depend on. */
  static Path module(String artifact) {
    return Stream.of("bundles", "bundles/libraries", "itests")
        .map(folder -> root().resolve(folder).resolve(artifact))
        .filter(module -> Files.exists(module.resolve("pom.xml")))
        .findFirst()
        .orElseThrow();
  }
}
