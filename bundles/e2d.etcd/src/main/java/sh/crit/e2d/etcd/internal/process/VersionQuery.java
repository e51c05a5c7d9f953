package sh.crit.e2d.etcd.internal.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.EtcdTrial;
import sh.crit.e2d.common.process.ChildEnvironment;
import sh.crit.e2d.common.process.ProgramOutput;

/**
 * Runs a binary with {@code --version}. Time and output are limited, because the binary may be
 * anything, for example one that never ends or never stops printing.
 */
final class VersionQuery {
  private static final int MAX_BYTES = 4096;
  private static final int QUOTED = 80;
  private static final Duration FLAGS_TIMEOUT = Duration.ofSeconds(10);

  private VersionQuery() {}

  /**
   * The output of a binary.
   *
   * @param text the beginning of its output, at most a few kilobytes
   * @param ended whether it ended by itself in time
   * @param exitCode its exit code, meaningless unless it ended
   */
  record Answer(String text, boolean ended, int exitCode) {
    /** Returns the first line for a message, short and in plain characters. */
    String quoted() {
      String line = text.lines().filter(l -> !l.isBlank()).findFirst().orElse("").strip();
      String plain = line.replaceAll("[^\\x20-\\x7e]", "?");
      String said =
          plain.isEmpty()
              ? "printed nothing"
              : "printed '"
                  + (plain.length() > QUOTED ? plain.substring(0, QUOTED) + "…" : plain)
                  + "'";
      return said + (ended ? " and ended with code " + exitCode : " and did not end");
    }
  }

  /** Runs the query. The started process never outlives this call. */
  static Answer ask(Path binary, Duration timeout) throws IOException, InterruptedException {
    return ask(binary, List.of(), timeout);
  }

  /** Runs the query with further flags before, which etcd parses first: it refuses unknown ones. */
  private static Answer ask(Path binary, List<String> flags, Duration timeout)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(binary.toString()));
    line.addAll(flags);
    line.add("--version");
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.redirectErrorStream(true);
    ChildEnvironment.isolate(builder);
    ProgramOutput said = ProgramOutput.of(builder.start(), timeout, MAX_BYTES);
    return new Answer(said.text(), said.ended(), said.exitCode());
  }

  /**
   * Lets etcd check the configured flags, while another etcd still serves.
   *
   * @throws E2dException BAD_CONFIGURATION with etcd's message when it refuses one
   */
  static void mustTake(Path binary, List<String> flags) throws E2dException {
    if (flags.isEmpty()) {
      return;
    }
    try {
      Answer answer = ask(binary, flags, FLAGS_TIMEOUT);
      if (EtcdVersion.find(answer.text()).isEmpty()) {
        throw new E2dException(
            ErrorCode.BAD_CONFIGURATION,
            "etcd.flags",
            String.join(" ", flags),
            "etcd.flags: " + binary + " refuses them: it " + answer.quoted());
      }
      Optional<String> refusal = EtcdTrial.refusal(binary, flags);
      if (refusal.isPresent()) {
        throw new E2dException(
            ErrorCode.BAD_CONFIGURATION,
            "etcd.flags",
            String.join(" ", flags),
            "etcd.flags: " + binary + " refuses them: " + refusal.get());
      }
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.ETCD_MISSING,
          "etcd.flags",
          binary.toString(),
          binary + " does not run: " + e.getMessage(),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(
          ErrorCode.CANCELLED, "etcd.flags", binary.toString(), "interrupted", e);
    }
  }
}
