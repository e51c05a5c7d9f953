package sh.crit.e2d.common.etcd;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.process.ProgramOutput;

/**
 * Lets an etcd check the values of its flags, which it does only at a start, and some of them only
 * when it has a database. Both starts use no port of anybody and leave nothing behind.
 */
public final class EtcdTrial {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 18;
  private static final String LOCAL = "http://127.0.0.1:";
  private static final String SERVES = "serving client traffic";

  /**
   * If this process is killed meanwhile, etcd ends when it has used some seconds of a processor.
   */
  private static final List<String> LIMITED =
      List.of("sh", "-c", "ulimit -t 20; exec \"$0\" \"$@\"");

  private static final List<String> START =
      List.of(
          "--logger=zap",
          "--log-outputs=stderr",
          "--listen-peer-urls=" + LOCAL + 0,
          "--listen-client-urls=" + LOCAL + 0,
          "--advertise-client-urls=" + LOCAL + 1,
          "--initial-advertise-peer-urls=" + LOCAL + 1,
          "--initial-cluster=default=" + LOCAL + 1);

  /** What etcd says before it gives up. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "\"msg\":\"(?:failed to (?:verify flags|start etcd)|discovery failed)\","
              + "\"error\":\"((?:[^\"\\\\]|\\\\.)*)\""
              + "|^panic: ([^\\n]*)",
          Pattern.MULTILINE);

  /** These say something about the machine, not about the flags. */
  private static final Pattern CIRCUMSTANCE =
      Pattern.compile(
          "cannot access data directory|no space left|bind: |permission denied|read-only"
              + "|too many open files|cannot allocate memory|operation not permitted");

  private EtcdTrial() {}

  /**
   * Tells what this etcd refuses.
   *
   * @param flags with their dashes; etcd knows their names
   * @return its words; empty if it takes them
   */
  public static Optional<String> refusal(Path binary, List<String> flags)
      throws IOException, InterruptedException {
    // There, no directory can be created, so that this start ends before it uses anything.
    Optional<String> refused = start(binary, Path.of("/proc/e2d/none"), flags);
    return refused.isPresent() ? refused : served(binary, flags);
  }

  private static Optional<String> served(Path binary, List<String> flags)
      throws IOException, InterruptedException {
    List<String> some = new ArrayList<>(flags);
    // The etcd that serves meanwhile has these ports.
    some.removeIf(flag -> flag.startsWith("--listen-"));
    // So that it tells when it serves.
    some.add("--log-level=info");
    Path directory = Files.createTempDirectory("e2d-trial");
    try {
      return start(binary, directory.resolve("data"), some);
    } finally {
      FileTree.delete(directory);
    }
  }

  private static Optional<String> start(Path binary, Path data, List<String> flags)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(LIMITED);
    line.addAll(List.of(binary.toString(), "--data-dir=" + data));
    line.addAll(START);
    line.addAll(flags);
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
    builder
        .environment()
        .keySet()
        .removeIf(key -> key.startsWith("ETCD_") && !key.equals("ETCD_UNSUPPORTED_ARCH"));
    Predicate<CharSequence> serves = text -> text.toString().contains(SERVES);
    Process process = builder.start();
    String said = ProgramOutput.of(process, TIMEOUT, MAX_BYTES, serves).text();
    // It was killed, and must not write any more when its directory is deleted.
    process.waitFor();
    Matcher refused =
        REFUSAL.matcher(
            new String(said.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
    return refused.find()
        ? Optional.of(
                (refused.group(1) == null ? refused.group(2) : refused.group(1))
                    .replace("\\\"", "\""))
            .filter(why -> !CIRCUMSTANCE.matcher(why).find())
        : Optional.empty();
  }
}
