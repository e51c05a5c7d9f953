package sh.crit.e2d.common.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.process.ChildEnvironment;
import sh.crit.e2d.common.process.ProgramOutput;

/**
 * Validates flags by starting a trial etcd with them. etcd checks its flags only at startup, and
 * some only when it has a database or certificates. A trial uses no port that another process
 * needs, and leaves nothing behind. A failure is blamed on the flags only if etcd does not fail in
 * the same way without them.
 */
public final class EtcdTrial {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 18;
  private static final int QUOTED = 300;
  private static final String LOCAL = "://127.0.0.1:";

  /**
   * How long to keep reading after etcd logs that it serves clients. etcd 3.7 logs that just before
   * it checks its cipher suites.
   */
  private static final Duration GRACE = Duration.ofMillis(500);

  /**
   * A path at which no directory can be created. With its data directory there, etcd fails before
   * it uses any resources.
   */
  private static final Path NOWHERE = Path.of("/proc/e2d");

  /** The disk space that a trial needs. etcd preallocates two WAL files. */
  private static final long DATA_BYTES = 130_000_000;

  /**
   * A command prefix that limits etcd's CPU time, so that etcd exits eventually if e2d is killed
   * during the trial.
   */
  private static final List<String> LIMITED =
      List.of("sh", "-c", "ulimit -t 20; exec \"$0\" \"$@\"");

  /** Matches the error that etcd logs before it exits. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "(?:\"level\":\"(?:fatal|panic)\"|\"msg\":\"failed to (?:verify flags|start etcd)\")"
              + "[^\\n]*?\"error\":\"((?:[^\"\\\\]++|\\\\.)*+)\""
              + "|^(?:panic|fatal error): ([^\\n]*)",
          Pattern.MULTILINE);

  /** An etcd that logs this error for its own first request neither serves nor exits. */
  private static final String TOO_LARGE = "etcdserver: request is too large";

  /**
   * Matches a --max-txn-ops that is too small. etcd starts with such a value, but then rejects the
   * transaction for the lock that e2d needs to change the flags again.
   */
  private static final Pattern FEW_OPERATIONS = Pattern.compile("--max-txn-ops=0*[0-3]");

  /** These errors are caused by the machine, not by the flags. */
  private static final Pattern CIRCUMSTANCE =
      Pattern.compile(
          "cannot access data directory|no space left|bind: |permission denied|read-only"
              + "|too many open files|cannot allocate memory|operation not permitted");

  /**
   * An etcd that fails late, while it is already starting to serve, may crash with this panic
   * before it has logged the reason.
   */
  private static final Optional<String> PANIC_WITHOUT_REASON =
      Optional.of("send on closed channel");

  private static final int ATTEMPTS = 10;

  private final Path directory;
  private final Optional<Certificate> server;
  private final Optional<Certificate> peer;

  /**
   * The certificate files for a TLS port. If they are unreadable, etcd generates its own
   * certificate for the trial.
   */
  public record Certificate(Path cert, Path key) {
    private static final Certificate MISSING = new Certificate(NOWHERE, NOWHERE);

    private boolean isReadable() {
      return Files.isReadable(cert) && Files.isReadable(key);
    }

    private List<String> flags(String prefix) {
      return isReadable()
          ? List.of(prefix + "cert-file=" + cert, prefix + "key-file=" + key)
          : List.of(prefix + "auto-tls=true");
    }
  }

  /**
   * Creates a trial that starts etcd much as the node would.
   *
   * @param directory the working directory of the node's etcd; need not exist
   */
  public EtcdTrial(Path directory, Optional<Certificate> server, Optional<Certificate> peer) {
    this.directory = directory;
    this.server = server;
    this.peer = peer;
  }

  /** Creates a trial for a node whose flags are known, but not its directory or certificates. */
  public static EtcdTrial fitting(List<String> flags) {
    boolean tls = flags.stream().anyMatch(flag -> flag.matches("--listen-.*s://.*"));
    return new EtcdTrial(
        NOWHERE, tls ? Optional.of(Certificate.MISSING) : Optional.empty(), Optional.empty());
  }

  /**
   * Checks whether this etcd binary accepts the flags.
   *
   * @param flags each as {@code --name=value}
   * @return etcd's error message; empty if it accepts them
   */
  public Optional<String> refusal(Path binary, List<String> flags)
      throws IOException, InterruptedException {
    if (flags.isEmpty()) {
      return Optional.empty();
    }
    if (flags.stream().anyMatch(FEW_OPERATIONS.asMatchPredicate())) {
      return Optional.of("--max-txn-ops is too small for e2d's own transactions, which need 4");
    }
    for (Start start : List.<Start>of(this::withoutData, this::withData)) {
      Optional<String> complaint = start.complaint(binary, flags);
      for (int attempt = 1;
          attempt < ATTEMPTS && complaint.equals(PANIC_WITHOUT_REASON);
          attempt++) {
        complaint = start.complaint(binary, flags);
      }
      if (complaint.isPresent()) {
        return complaint.equals(start.complaint(binary, List.of()))
            ? withoutCertificates(binary, flags)
            : complaint;
      }
    }
    return Optional.empty();
  }

  private interface Start {
    Optional<String> complaint(Path binary, List<String> flags)
        throws IOException, InterruptedException;
  }

  /**
   * Repeats the trial with certificates that etcd generates, because it may not support the format
   * of the node's files. e2d reads more formats than etcd, and gives the real etcd converted
   * copies.
   */
  private Optional<String> withoutCertificates(Path binary, List<String> flags)
      throws IOException, InterruptedException {
    Optional<Certificate> noServer = server.map(any -> Certificate.MISSING);
    Optional<Certificate> noPeer = peer.map(any -> Certificate.MISSING);
    return server.equals(noServer) && peer.equals(noPeer)
        ? Optional.empty()
        : new EtcdTrial(directory, noServer, noPeer).refusal(binary, flags);
  }

  private Optional<String> withoutData(Path binary, List<String> flags)
      throws IOException, InterruptedException {
    return start(binary, NOWHERE, flags);
  }

  private Optional<String> withData(Path binary, List<String> flags)
      throws IOException, InterruptedException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    if (!Files.isWritable(temporary) || DiskReserve.spare(temporary, 0) < DATA_BYTES) {
      return Optional.empty();
    }
    List<String> some = new ArrayList<>(flags);
    // Drop the listen flags, because the node's running etcd is using their ports.
    some.removeIf(flag -> flag.startsWith("--listen-"));
    if (flags.stream().anyMatch(flag -> flag.matches("--listen-metrics-urls=.*s://.*"))) {
      some.add("--listen-metrics-urls=https" + LOCAL + 0);
    }
    // The start without data has already checked the user's values for these flags. Override them,
    // so that etcd serves at once and logs that it does.
    some.addAll(List.of("--log-level=info", "--heartbeat-interval=5", "--election-timeout=25"));
    Path place = Files.createTempDirectory(temporary, "e2d-trial");
    try {
      return start(binary, place, some);
    } finally {
      FileTree.delete(place);
    }
  }

  private Optional<String> start(Path binary, Path place, List<String> flags)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(LIMITED);
    line.add(binary.toAbsolutePath().toString());
    line.addAll(flags);
    line.replaceAll(flag -> flag.equals("--log-format=console") ? "--log-format=json" : flag);
    line.addAll(ownFlags(place));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    if (Files.isDirectory(directory) && Files.isExecutable(directory)) {
      builder.directory(directory.toFile());
    }
    ChildEnvironment.isolate(builder);
    Process process = builder.start();
    ProgramOutput said = ProgramOutput.of(process, TIMEOUT, MAX_BYTES, EtcdTrial::isDecided, GRACE);
    // Wait for the killed process, which must have stopped writing before its directory is deleted.
    process.waitFor();
    return complaint(said)
        .filter(why -> !CIRCUMSTANCE.matcher(why).find() && !why.contains(place.toString()))
        .map(why -> why.length() > QUOTED ? why.substring(0, QUOTED) + "…" : why);
  }

  private List<String> ownFlags(Path place) {
    String clients = (server.isPresent() ? "https" : "http") + LOCAL;
    String peers = (peer.isPresent() ? "https" : "http") + LOCAL;
    List<String> own =
        new ArrayList<>(
            List.of(
                "--data-dir=" + place.resolve("data"),
                "--logger=zap",
                "--log-outputs=stderr",
                "--listen-peer-urls=" + peers + 0,
                "--listen-client-urls=" + clients + 0,
                "--advertise-client-urls=" + clients + 1,
                "--initial-advertise-peer-urls=" + peers + 1,
                "--initial-cluster=default=" + peers + 1));
    server.ifPresent(files -> own.addAll(files.flags("--")));
    peer.ifPresent(files -> own.addAll(files.flags("--peer-")));
    return own;
  }

  private static boolean isDecided(CharSequence output) {
    String text = output.toString();
    return text.contains(TOO_LARGE)
        || (text.contains("serving client traffic") && text.contains("now serving peer/client"));
  }

  private static Optional<String> complaint(ProgramOutput said) {
    String text =
        new String(said.text().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    Matcher refused = REFUSAL.matcher(text);
    if (refused.find()) {
      return Optional.of(refused.group(refused.group(1) == null ? 2 : 1).replace("\\\"", "\""));
    }
    if (text.contains(TOO_LARGE)) {
      return Optional.of("--max-request-bytes is too small for etcd's own requests");
    }
    // Go's flag parser reports an error as a plain line instead of JSON, and exits with code 2.
    return said.ended() && said.exitCode() == 2
        ? text.lines().filter(line -> !line.isBlank() && !line.startsWith("{")).findFirst()
        : Optional.empty();
  }
}
