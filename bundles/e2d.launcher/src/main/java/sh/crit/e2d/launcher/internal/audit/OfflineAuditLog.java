package sh.crit.e2d.launcher.internal.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.process.ProgramOutput;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.SystemService;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * Records a command that runs in the CLI process, in the system's log and in the node's file. If
 * the node's directory does not exist yet, the first line waits for the second, because the command
 * may create the directory. Not thread-safe.
 */
public final class OfflineAuditLog {
  private static final Path SYSLOG = Path.of("/dev/log");
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_BYTES = 4096;

  private final Path program;
  private final Supplier<Optional<NodeFiles>> locator;
  private final List<AuditEntry> unwritten = new ArrayList<>();
  private Optional<NodeFiles> files = Optional.empty();
  private Optional<String> problem = Optional.empty();

  /**
   * Writes nothing yet.
   *
   * @param program the e2d command, which root runs as the owner of the node's directory
   * @param locator finds the node that the command addresses
   */
  public OfflineAuditLog(Path program, Supplier<Optional<NodeFiles>> locator) {
    this.program = program;
    this.locator = locator;
  }

  /** Appends a line. Never fails; see {@link #problem}. */
  public void append(AuditEntry entry) {
    files = files.or(() -> locator.get().filter(node -> Files.isDirectory(node.home())));
    String node = files.flatMap(NodeName::saved).orElseGet(NodeName::ofMachine);
    unwritten.add(entry.on(node));
    if (Files.exists(SYSLOG)) {
      // The result is ignored, because many machines have a socket but no logger, or the reverse.
      send(List.of("logger", "--tag=e2d", "--size=65536"), List.of(entry.on(node)));
    }
    if (files.isPresent()) {
      problem = write(files.get());
      if (problem.isEmpty()) {
        unwritten.clear();
      }
    }
  }

  /** Returns why lines are missing in the node's file; empty if none are, or there is no node. */
  public Optional<String> problem() {
    return problem;
  }

  private Optional<String> write(NodeFiles node) {
    try {
      Optional<DirectoryOwner> owner =
          SystemService.isRoot() ? DirectoryOwner.of(node.home()) : Optional.empty();
      if (owner.isPresent()) {
        List<String> command = new ArrayList<>(owner.get().wrapper());
        command.addAll(List.of(program.toString(), "audit", "append", node.dataDir().toString()));
        return send(command, unwritten);
      }
      for (AuditEntry entry : unwritten) {
        new AuditFile(node).append(entry);
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(FileErrors.fileAndReason(e));
    }
  }

  /** Passes entries to the standard input of a command, and returns the problem if it fails. */
  private static Optional<String> send(List<String> command, List<AuditEntry> entries) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true);
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      Process process = builder.start();
      try (OutputStream in = process.getOutputStream()) {
        for (AuditEntry entry : entries) {
          in.write((AuditFile.line(entry) + "\n").getBytes(UTF_8));
        }
      }
      ProgramOutput output = ProgramOutput.of(process, TIMEOUT, MAX_BYTES);
      String said = TextLayout.clean(output.text()).replaceFirst("^e2d: ", "").strip();
      return Optional.of(output.ended() ? said : "the disk does not answer")
          .filter(any -> output.exitCode() != 0);
    } catch (IOException e) {
      return Optional.of(FileErrors.reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("the command was interrupted");
    }
  }
}
