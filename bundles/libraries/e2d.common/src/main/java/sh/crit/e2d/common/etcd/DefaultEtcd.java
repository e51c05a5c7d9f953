package sh.crit.e2d.common.etcd;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Selects which of the {@link BundledEtcds} new clusters use. A newer binary runs only after an
 * upgrade, or on data of its own version.
 */
public final class DefaultEtcd {
  private static final Path FILE = Path.of("3.6", "etcd");

  private DefaultEtcd() {}

  /** Returns the index of the default binary, or the last index if the list does not contain it. */
  public static int indexIn(List<Path> etcds) {
    return IntStream.range(0, etcds.size())
        .filter(index -> etcds.get(index).endsWith(FILE))
        .findFirst()
        .orElse(etcds.size() - 1);
  }
}
