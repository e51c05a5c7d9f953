package sh.crit.e2d.config.internal.machine;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.BundledEtcds;
import sh.crit.e2d.common.process.ProgramOutput;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;

/**
 * Finds the etcd binary that the node would run: the configured one, the bundled one, or the one on
 * PATH. A configured binary is run with --version, because a wrong path is a common mistake.
 */
public final class EtcdBinaryCheck {
  private static final String NAME = "etcd";
  private static final Pattern VERSION =
      Pattern.compile("etcd Version: (\\d{1,4}\\.\\d{1,4}\\.\\S*)");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 4096;
  private static final int QUOTED = 80;
  private static final String REMEDY = "; write the path of an etcd that this user can execute";

  private final Optional<Path> e2dHome;
  private final Map<String, String> environment;

  public EtcdBinaryCheck(Optional<Path> e2dHome, Map<String, String> environment) {
    this.e2dHome = e2dHome;
    this.environment = environment;
  }

  /** Reports a problem if there is no usable etcd binary. */
  public void check(Optional<Path> configured, ValueOrigin origin, Problems problems) {
    if (configured.isEmpty()) {
      if (found().isEmpty()) {
        problems.error(
            ErrorCode.ETCD_MISSING,
            origin,
            "etcd is neither in "
                + e2dHome.map(home -> home.resolve(NAME).toString()).orElse("the e2d installation")
                + " nor on PATH; install one, or set etcd.binary to its path");
      }
      return;
    }
    Path binary = configured.get();
    checkFile(binary, origin, problems);
    if (!Files.isDirectory(binary) && Files.isExecutable(binary)) {
      noEtcd(binary)
          .ifPresent(
              what -> problems.error(ErrorCode.ETCD_MISSING, origin, binary + " " + what + REMEDY));
    }
  }

  /** Checks a configured binary without running it. */
  static void checkFile(Path binary, ValueOrigin origin, Problems problems) {
    if (Files.isDirectory(binary)) {
      problems.error(ErrorCode.ETCD_MISSING, origin, binary + " is a directory" + REMEDY);
    } else if (Files.notExists(binary)) {
      problems.error(ErrorCode.ETCD_MISSING, origin, binary + " does not exist" + REMEDY);
    } else if (!Files.isExecutable(binary)) {
      problems.error(ErrorCode.ETCD_MISSING, origin, binary + " is not executable" + REMEDY);
    }
  }

  /** Returns why the file is not an etcd binary; empty if it is one. */
  private static Optional<String> noEtcd(Path binary) {
    try {
      return judge(askVersion(binary));
    } catch (IOException e) {
      String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      return Optional.of("does not run: " + reason);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("was interrupted");
    }
  }

  /** Returns the binary's version, or an empty string if it reports none. */
  static String version(Path binary) {
    try {
      Matcher found = VERSION.matcher(askVersion(binary).text());
      return found.find() ? found.group(1) : "";
    } catch (IOException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  private static ProgramOutput askVersion(Path binary) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(binary.toString(), "--version")
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .start();
    return ProgramOutput.of(process, TIMEOUT, MAX_BYTES);
  }

  private static Optional<String> judge(ProgramOutput said) {
    if (VERSION.matcher(said.text()).find()) {
      return Optional.empty();
    }
    String line = said.text().lines().filter(l -> !l.isBlank()).findFirst().orElse("");
    String plain = line.strip().replaceAll("[^\\x20-\\x7e]", "?");
    String quoted = plain.length() > QUOTED ? plain.substring(0, QUOTED) + "…" : plain;
    String printed = quoted.isEmpty() ? "printed nothing" : "printed '" + quoted + "'";
    return Optional.of(
        "is not etcd: called with --version, it "
            + printed
            + (said.ended() ? " and exited with code " + said.exitCode() : " and did not exit"));
  }

  List<Path> found() {
    return e2dHome
        .map(BundledEtcds::in)
        .filter(own -> !own.isEmpty())
        .orElseGet(() -> onPath().stream().toList());
  }

  private Optional<Path> onPath() {
    return Arrays.stream(environment.getOrDefault("PATH", "").split(":", -1))
        .flatMap(directory -> candidate(directory).stream())
        .filter(EtcdBinaryCheck::usable)
        .findFirst();
  }

  /** Returns the path of etcd in a PATH entry. An invalid entry is ignored, as shells do. */
  private static Optional<Path> candidate(String directory) {
    try {
      return Optional.of(Path.of(directory.isEmpty() ? "." : directory, NAME));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  static boolean usable(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }
}
