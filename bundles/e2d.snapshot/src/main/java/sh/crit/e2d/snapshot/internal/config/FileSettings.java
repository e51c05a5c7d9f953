package sh.crit.e2d.snapshot.internal.config;

import java.nio.file.Path;
import java.util.List;

/**
 * Specifies which Kubernetes control plane files a companion saves.
 *
 * @param of the value of {@code companion.of}, which is the system that runs etcd; or empty
 */
public record FileSettings(boolean enabled, String of, List<Path> extraPaths) {
  public static final FileSettings OFF = new FileSettings(false, "", List.of());
}
