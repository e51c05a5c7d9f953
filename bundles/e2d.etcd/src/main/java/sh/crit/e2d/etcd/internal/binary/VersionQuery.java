package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.EtcdTrial;
import sh.crit.e2d.common.process.ChildEnvironment;
import sh.crit.e2d.common.process.ProgramOutput;

/**
 * Runs a binary with {@code --version}. Time and output are limited, because the binary may be
 * anything, for example one that never exits or never stops printing.
 */
public final class VersionQuery {
  private static final int MAX_BYTES = 4096;
  private static final int QUOTED = 80;

  private VersionQuery() {}

  /**
   * The output of a binary.
   *
   * @param text the beginning of its output, at most a few kilobytes
   * @param ended whether it exited on its own in time
   * @param exitCode its exit code, meaningless unless it exited
   */
  record Answer(String text, boolean ended, int exitCode) {
    /** Describes the first output line and the exit for an error message, briefly and in ASCII. */
    String quoted() {
      String line = text.lines().filter(l -> !l.isBlank()).findFirst().orElse("").strip();
      String plain = line.replaceAll("[^\\x20-\\x7e]", "?");
      String said =
          plain.isEmpty()
              ? "printed nothing"
              : "printed '"
                  + (plain.length() > QUOTED ? plain.substring(0, QUOTED) + "…" : plain)
                  + "'";
      return said + (ended ? " and exited with code " + exitCode : " and did not exit");
    }
  }

  /** Runs the binary with {@code --version}. The process never outlives this call. */
  static Answer ask(Path binary, Duration timeout) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(binary.toString(), "--version");
    builder.redirectErrorStream(true);
    ChildEnvironment.isolate(builder);
    ProgramOutput said = ProgramOutput.of(builder.start(), timeout, MAX_BYTES);
    return new Answer(said.text(), said.ended(), said.exitCode());
  }

  /**
   * Checks that this etcd accepts the configured flags.
   *
   * @throws E2dException BAD_CONFIGURATION with etcd's message when it refuses one
   */
  public static void mustTake(Path binary, List<String> flags) throws E2dException {
    Optional<String> refusal = FlagTrial.run(EtcdTrial.fitting(flags), binary, flags);
    if (refusal.isPresent()) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "etcd.flags",
          binary.toString(),
          "etcd.flags: " + binary + " refuses them: " + refusal.get());
    }
  }
}
