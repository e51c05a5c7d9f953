package sh.crit.e2d.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.internal.schema.SchemaVersion;

/**
 * A configuration converted to the newest version. It contains exactly what the source sets;
 * comments are lost.
 *
 * @param document YAML, with a line end after its last line
 * @param warnings findings about the source
 */
public record Conversion(String document, List<ConfigurationProblem> warnings) {
  /**
   * The keys that this implementation added to those of the Go version before the second schema
   * version existed. The keys of the Go version are never deprecated in the first schema version.
   */
  private static final Set<Key<?>> ADDED =
      Set.of(Keys.CLUSTER_TOKEN, Keys.LISTEN_WEB, Keys.CERT_LIFE);

  public Conversion {
    warnings = List.copyOf(warnings);
  }

  /**
   * The deprecated keys in a configuration's file, in the order of the documentation, each with its
   * replacement.
   */
  public static List<ConfigurationProblem> deprecated(LoadResult.Loaded loaded) {
    List<ConfigurationProblem> deprecated = new ArrayList<>();
    if (loaded.version() != SchemaVersion.V1ALPHA1) {
      return deprecated;
    }
    for (Key<?> key : Keys.all()) {
      Optional.ofNullable(loaded.origins().get(key))
          .filter(origin -> origin.line() > 0 && ADDED.contains(key))
          .ifPresent(origin ->
              deprecated.add(
                  new ConfigurationProblem(
                      ErrorCode.BAD_CONFIGURATION,
                      origin,
                      "is deprecated; "
                          + SchemaVersion.NEWEST.apiVersion()
                          + " calls it "
                          + key.fullName()
                          + ", and e2d config convert updates the file")));
    }
    return deprecated;
  }
}
