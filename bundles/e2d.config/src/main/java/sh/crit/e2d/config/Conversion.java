package sh.crit.e2d.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.internal.schema.SchemaVersion;

/**
 * A configuration converted to the newest schema version. It contains exactly the values that the
 * source sets; comments are lost.
 *
 * @param document the YAML text, which ends with a line break
 * @param warnings the warnings about the source
 */
public record Conversion(String document, List<ConfigurationProblem> warnings) {
  /**
   * The keys that are deprecated in v1alpha1, the first schema version. They were added to that
   * schema before its successor existed. The keys that it shares with the original Go
   * implementation of e2d are never deprecated.
   */
  private static final Set<Key<?>> ADDED =
      Set.of(Keys.CLUSTER_TOKEN, Keys.LISTEN_WEB, Keys.CERT_LIFE);

  public Conversion {
    warnings = List.copyOf(warnings);
  }

  /**
   * Returns a warning for each deprecated key in the configuration file, in the order of the
   * documentation. Each warning gives the key's replacement.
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
