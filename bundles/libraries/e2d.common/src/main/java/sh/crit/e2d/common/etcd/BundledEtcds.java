package sh.crit.e2d.common.etcd;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The etcd binaries that are bundled with e2d. The oldest version is {@code etcd/etcd}, a path that
 * users rely on. Each newer one is in a directory that is named after its minor version, as in
 * {@code etcd/3.6/etcd}.
 */
public final class BundledEtcds {
  private static final String ETCD = "etcd";

  private BundledEtcds() {}

  /** Returns the binaries that can be executed, oldest first. */
  public static List<Path> in(Path home) {
    Path directory = home.toAbsolutePath().normalize().resolve(ETCD);
    String[] names = directory.toFile().list((parent, name) -> name.matches("\\d+\\.\\d+"));
    Stream<Path> later =
        Stream.of(names == null ? new String[0] : names)
            .sorted(Comparator.comparingInt(String::length).thenComparing(String::compareTo))
            .map(directory::resolve);
    return Stream.concat(Stream.of(directory), later)
        .map(each -> each.resolve(ETCD))
        .filter(etcd -> Files.isRegularFile(etcd) && Files.isExecutable(etcd))
        .toList();
  }
}
