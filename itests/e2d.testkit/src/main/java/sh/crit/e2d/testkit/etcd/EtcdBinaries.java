package sh.crit.e2d.testkit.etcd;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * A directory with a real etcd and its tools.
 *
 * @param directory holds etcd, etcdctl and, from 3.5, etcdutl
 */
public record EtcdBinaries(Path directory) {
  private static final String PROVIDED = "e2d.etcd.dir";
  private static final String FURTHER = "e2d.etcd.dirs";

  /** The etcd that the build provides. */
  public static EtcdBinaries provided() {
    return checked(System.getProperty(PROVIDED, ""));
  }

  /** The provided one and those of other versions, where there are any. */
  public static Stream<EtcdBinaries> all() {
    Stream<EtcdBinaries> further =
        Arrays.stream(System.getProperty(FURTHER, "").split(",", -1))
            .filter(directory -> !directory.isBlank())
            .map(EtcdBinaries::checked);
    return Stream.concat(Stream.of(provided()), further);
  }

  private static EtcdBinaries checked(String text) {
    Path directory = Path.of(text.trim()).toAbsolutePath();
    if (text.isBlank() || !Files.isExecutable(directory.resolve("etcd"))) {
      throw new AssertionError(
          "the system property "
              + PROVIDED
              + " must name a directory with etcd, etcdctl and etcdutl, not '"
              + text
              + "'");
    }
    return new EtcdBinaries(directory);
  }

  public Path etcd() {
    return tool("etcd");
  }

  public Path tool(String name) {
    return directory.resolve(name);
  }

  public boolean has(String tool) {
    return Files.isExecutable(tool(tool));
  }
}
