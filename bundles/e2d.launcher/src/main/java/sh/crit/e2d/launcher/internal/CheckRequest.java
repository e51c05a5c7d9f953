package sh.crit.e2d.launcher.internal;

import com.google.gson.JsonParseException;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.process.SystemService;

/**
 * A request to check whether a node's next start would accept a configuration. A command that runs
 * as root sends the request as JSON to a process that runs as the user of the e2d system service.
 *
 * @param edited the content of the configuration file after a change; unused if no keys are given
 * @param keys the names of the changed configuration keys; empty to validate the file as it is
 */
record CheckRequest(
    String file, String edited, List<String> keys, Map<String, String> environment) {
  Preflight.Report run(InstallLayout layout) throws E2dException {
    NextStart start = new NextStart(layout, environment, ConfigurationChoice.ofFile(Path.of(file)));
    return keys.isEmpty()
        ? start.validate()
        : start.after(
            new ConfigurationSource.Edited(Path.of(file), edited),
            Keys.all().stream().filter(key -> keys.contains(key.fullName())).toList());
  }

  /**
   * Runs the checks with the permissions of the service's user. If that is not possible, runs them
   * in this process and adds a warning.
   */
  Preflight.Report runAs(SystemService service, InstallLayout layout) throws E2dException {
    for (List<String> wrapper : service.wrappers()) {
      List<String> command = new ArrayList<>(wrapper);
      command.addAll(
          List.of(
              "env",
              "JAVA_HOME=" + environment.getOrDefault("JAVA_HOME", System.getProperty("java.home")),
              layout.program().toString(),
              "preflight"));
      Optional<Preflight.Report> report = send(command);
      if (report.isPresent()) {
        return report.get();
      }
    }
    String warning =
        "was checked only with root's permissions; also run: runuser -u %s -- e2d config validate -c %s"
            .formatted(service.user(), file);
    return run(layout)
        .and(
            new Preflight.Report(
                List.of(),
                List.of(
                    new ConfigurationProblem(
                        ErrorCode.BAD_CONFIGURATION, new ValueOrigin(file, 0, ""), warning))));
  }

  /**
   * Runs the command and returns its report, or empty if it fails. This request is passed on
   * standard input, because it may contain secrets.
   */
  private Optional<Preflight.Report> send(List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(new File("/"))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().keySet().retainAll(Set.of("PATH"));
    try {
      Process process = builder.start();
      try (OutputStream in = process.getOutputStream()) {
        in.write(Gsons.UNESCAPED.toJson(this).getBytes(StandardCharsets.UTF_8));
      }
      // Picks the JSON line, because the JVM may print warnings before it.
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("{"))
          .findFirst()
          .map(line -> Gsons.UNESCAPED.fromJson(line, Preflight.Report.class));
    } catch (IOException | JsonParseException e) {
      return Optional.empty();
    }
  }
}
