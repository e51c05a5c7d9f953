package sh.crit.e2d.core.internal.restore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.cluster.Ballot;

/**
 * The directory that holds the files of a restore until they are complete. Leftovers of an earlier
 * attempt may be deleted, because they can be recreated.
 */
final class RestoreWorkspace {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreWorkspace.class);

  private final Path root;

  RestoreWorkspace(Path root) {
    this.root = root;
  }

  /** Returns the directory in which etcd's data is prepared for a ballot (a proposed restore). */
  Path prepared(Ballot ballot) {
    return root.resolve(digest(ballot.token()));
  }

  private static String digest(String token) {
    byte[] hash = Sha256.begin().digest(token.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(hash, 0, 8);
  }

  void clear() throws E2dException {
    try {
      Files.createDirectories(root);
      try (Stream<Path> all = Files.list(root)) {
        for (Path path : all.toList()) {
          FileTree.delete(path);
        }
      }
    } catch (IOException e) {
      throw unusable(root, e);
    }
  }

  /** Empties the directory. A failure is only logged. */
  void tidy() {

    if (Files.notExists(root)) {
      return;
    }
    try {
      clear();
    } catch (E2dException e) {
      LOG.warn("could not delete the files of an earlier restore: {}", e.getMessage());
    }
  }

  static void delete(Path path) throws E2dException {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw unusable(path, e);
    }
  }

  static E2dException unusable(Path path, IOException cause) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "core.restore",
        path.toString(),
        path + " cannot be used for a restore: " + cause.getMessage(),
        cause);
  }
}
