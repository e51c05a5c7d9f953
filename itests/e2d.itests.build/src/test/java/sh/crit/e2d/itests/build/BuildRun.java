package sh.crit.e2d.itests.build;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A finished run of Maven or Gradle on a project of its own.
 *
 * @param code the exit code
 * @param said its output
 */
record BuildRun(int code, String said) {
  private static final long PATIENCE_MINUTES = 10;
  private static final String SHORT_LIVED = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

  /** Runs {@code verify} with further options, in the Maven that runs this build. */
  static BuildRun maven(Path project, Path localRepository, List<String> options)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("e2d.test.maven"), "bin", "mvn").toString());
    line.addAll(
        List.of(
            "--batch-mode",
            "--fail-at-end",
            "-DargLine=" + SHORT_LIVED,
            "-Dmaven.repo.local=" + localRepository,
            "verify"));
    line.addAll(options);
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().keySet().removeIf(name -> name.startsWith("MAVEN"));
    builder.environment().put("MAVEN_OPTS", "-Xmx256m " + SHORT_LIVED);
    return run(builder, project);
  }

  /** Returns the Gradle that the property {@code e2d.gradle} names, or else the one on PATH. */
  static Optional<Path> findGradle() {
    return Optional.ofNullable(System.getProperty("e2d.gradle"))
        .map(Path::of)
        .or(() ->
            Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getenv("PATH"))
                .map(directory -> Path.of(directory, "gradle"))
                .filter(Files::isExecutable)
                .findFirst())
        .map(Path::toAbsolutePath);
  }

  /** Runs {@code test} with further options, and leaves no daemon. */
  static BuildRun gradle(Path gradle, Path project, Path localRepository, List<String> options)
      throws IOException, InterruptedException {
    List<String> line =
        new ArrayList<>(
            List.of(
                gradle.toString(),
                "--no-daemon",
                "--console=plain",
                "--continue",
                "--warning-mode=fail",
                "-Dmaven.repo.local=" + localRepository,
                "test"));
    line.addAll(options);
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().put("JAVA_TOOL_OPTIONS", SHORT_LIVED);
    builder.environment().put("E2D_ETCD_DIR", System.getProperty("e2d.etcd.dir"));
    return run(builder, project);
  }

  private static BuildRun run(ProcessBuilder builder, Path project)
      throws IOException, InterruptedException {
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Path log = Files.createTempFile(project, "build", ".log");
    Process process =
        builder
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      if (!process.waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES)) {
        throw new IllegalStateException("the build still runs: " + Files.readString(log));
      }
      return new BuildRun(process.exitValue(), Files.readString(log));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
