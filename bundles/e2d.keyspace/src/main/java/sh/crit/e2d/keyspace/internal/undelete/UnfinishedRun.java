package sh.crit.e2d.keyspace.internal.undelete;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.Sha256;

/**
 * A file with the revision from which an unfinished undelete restores. For a day, repeating the
 * command reuses that revision. Otherwise the command could choose another one, because more keys
 * may have been deleted by then, and an age like 10m would mean a later time.
 */
final class UnfinishedRun {
  private static final Duration VALID = Duration.ofDays(1);

  private final Path file;

  UnfinishedRun(Path directory, Undeletion operation) {
    String identity =
        operation.clusterId()
            + " "
            + operation.selection().arguments()
            + " "
            + operation.typed().at()
            + operation.typed().file();
    file =
        directory.resolve(
            "unfinished-" + Sha256.of(identity.getBytes(StandardCharsets.UTF_8)).substring(0, 16));
  }

  Optional<Long> revision() throws E2dException {
    try {
      if (!Files.exists(file)
          || Files.getLastModifiedTime(file).toInstant().plus(VALID).isBefore(Instant.now())) {
        return Optional.empty();
      }
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1))
          .filter(text -> text.matches("\\d{1,18}"))
          .map(Long::valueOf);
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  void begin(long revision) throws E2dException {
    try {
      DurableFile.replace(file, Long.toString(revision));
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  void end() throws E2dException {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }
}
