package sh.crit.e2d.snapshot.internal.controlplane;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlaneView;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Inspection;
import sh.crit.e2d.internal.snapshot.ControlPlanes.RestoreGuide;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Writes a saved version of the control plane files, and the steps to restore them, into a new
 * directory. Use an instance for one export only.
 */
final class FileExport {
  private static final Pattern MINOR_VERSION = Pattern.compile("\\d+\\.\\d+");

  private final Path directory;
  private final List<String> problems = new ArrayList<>();

  FileExport(Path directory) {
    this.directory = directory;
  }

  /** Writes as many files as it can, because they may be the only copies of the secret keys. */
  ControlPlaneView write(FileChoice choice, Inspection data, Path snapshot, String etcdVersion)
      throws E2dException {
    try {
      // The directory must be new and private, so that no other user can put a symbolic link into
      // it.
      Files.createDirectory(directory, Permissions.OWNER_DIRECTORY);
    } catch (IOException e) {
      throw Failures.ofFile(
          SealedFiles.OPERATION, directory, "cannot be created: " + FileErrors.reason(e), e);
    }
    ControlPlaneFiles files = choice.files();
    problems.addAll(choice.problems());
    files.files().forEach((name, content) -> create(directory.resolve("files"), name, content));
    List<String> steps = new ArrayList<>();
    try {
      RestoreGuide guide =
          FileChoice.guarded(() -> data.guide(files, snapshot, directory, etcdutl(etcdVersion)));
      guide.generated().forEach((name, text) -> create(directory, name, Bytes.of(text)));
      if (!problems.isEmpty()) {
        steps.add(
            "# WARNING: The export reported problems. Solve them before you run these steps.");
      }
      guide.lines().forEach(line -> steps.add(FileArchive.printable(line)));
      create(directory, "steps.txt", Bytes.of(String.join("\n", steps) + "\n"));
    } catch (E2dException e) {
      problems.add("no restore steps were written: " + e.getMessage());
    }
    return new ControlPlaneView(
        directory.toString(),
        files.node(),
        choice.version().time().toString(),
        problems,
        choice.notes(),
        steps);
  }

  private void create(Path parent, String name, Bytes content) {
    String failure = FileArchive.printable(parent + "/" + name) + " cannot be written: ";
    if (!FileArchive.isSafeName(name)) {
      problems.add(failure + "its name is unsafe");
      return;
    }
    try {
      Path file = parent.resolve(name);
      Files.createDirectories(file.getParent(), Permissions.OWNER_DIRECTORY);
      DurableFile.create(file, content.toArray());
    } catch (IOException e) {
      problems.add(failure + FileErrors.reason(e));
    } catch (InvalidPathException e) {
      problems.add(failure + "its name needs a UTF-8 locale; set LC_ALL=C.UTF-8");
    }
  }

  /**
   * Returns the bundled etcdutl for the backup's minor version of etcd, or else the default
   * etcdutl.
   */
  private static Path etcdutl(String etcdVersion) {
    Matcher minor = MINOR_VERSION.matcher(etcdVersion);
    String folder = minor.lookingAt() ? minor.group() : "";
    return Stream.ofNullable(System.getProperty("e2d.home"))
        .flatMap(home ->
            Stream.of(Path.of(home, "etcd", folder, "etcdutl"), Path.of(home, "etcd", "etcdutl")))
        .filter(Files::isExecutable)
        .map(tool -> tool.toAbsolutePath().normalize())
        .findFirst()
        .orElse(Path.of("etcdutl"));
  }
}
