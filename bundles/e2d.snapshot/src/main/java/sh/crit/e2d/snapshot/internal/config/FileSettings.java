package sh.crit.e2d.snapshot.internal.config;

import java.nio.file.Path;
import java.util.List;

/**
 * Which files of the control plane a companion saves.
 *
 * @param of the value of {@code companion.of}, or empty
 */
public record FileSettings(boolean enabled, String of, List<Path> extraPaths) {
  public static final FileSettings OFF = new FileSettings(false, "", List.of());
}
