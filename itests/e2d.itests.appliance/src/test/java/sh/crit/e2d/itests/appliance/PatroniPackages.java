package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;

/** Patroni and PostgreSQL from Debian's packages, which are unpacked without being installed. */
final class PatroniPackages {
  private static final int NOT_FOR_THIS_MACHINE = 3;

  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));
  private static final String USER = "nobody";
  private static final List<String> AS_USER =
      List.of("setpriv", "--reuid=" + USER, "--regid=nogroup", "--clear-groups");

  private final Path dir;

  private PatroniPackages(Path dir) {
    this.dir = dir;
  }

  /**
   * Skips the test where they are not available; in CI on Debian 12 they must be.
   *
   * @param shared a directory that becomes readable for others: PostgreSQL refuses to run as root,
   *     and its user cannot read root's cache
   */
  static PatroniPackages orSkip(Path shared) throws IOException {
    Commands.Result said =
        Commands.attempt(
            List.of(Distribution.sources().resolve("itests/tools/fetch-patroni").toString()));
    boolean required =
        System.getenv("E2D_BUILD_RUN") != null && said.exit() != NOT_FOR_THIS_MACHINE;
    assumeTrue(said.exit() == 0 || required, said.err().strip());
    Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path own = shared.resolve("packages");
    Commands.attempt(List.of("cp", "-r", said.orFail().strip(), own.toString())).orFail();
    return new PatroniPackages(own);
  }

  /** Creates a directory that their programs may write to. */
  void makeDirectory(Path path) throws IOException {
    Files.createDirectory(path);
    if (ROOT) {
      Files.setOwner(
          path, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
    }
  }

  /** Returns the command line of one of their programs. */
  List<String> command(String... program) {
    List<String> line = new ArrayList<>(ROOT ? AS_USER : List.of());
    line.add(dir.resolve("run").toString());
    line.addAll(List.of(program));
    return line;
  }
}
