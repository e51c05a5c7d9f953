package sh.crit.e2d.snapshot.internal.controlplane;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Identifies the control plane files that one machine saved at one time.
 *
 * @param machine a hash of the node's name, because not every name is a valid object name
 */
record FileVersion(long clusterId, String machine, Instant time) {
  private static final Pattern NAME =
      Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})-([1-9]\\d{0,10})\\.enc");

  static FileVersion of(long clusterId, String node, long epochSecond) {
    String machine = Sha256.of(node.getBytes(StandardCharsets.UTF_8)).substring(0, 16);
    return new FileVersion(clusterId, machine, Instant.ofEpochSecond(epochSecond));
  }

  /** Lists the versions of all clusters, and ignores other objects. */
  static List<FileVersion> list(Catalog catalog) throws E2dException {
    String folder = catalog.names().files();
    return catalog.store().list(folder).stream()
        .map(object -> NAME.matcher(object.name().substring(folder.length())))
        .filter(Matcher::matches)
        .map(name ->
            new FileVersion(
                Long.parseUnsignedLong(name.group(1), 16),
                name.group(2),
                Instant.ofEpochSecond(Long.parseLong(name.group(3)))))
        .toList();
  }

  /**
   * Lists the versions. If the store's access policy does not cover their folder, reports that to
   * {@code refusal} and returns none, because saving the files is optional.
   */
  static List<FileVersion> listIfPermitted(Catalog catalog, Consumer<String> refusal)
      throws E2dException {
    try {
      return list(catalog);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      refusal.accept("control plane files are skipped: " + e.getMessage());
      return List.of();
    }
  }

  String object(Catalog catalog) {
    return "%s%016x-%s-%s.enc"
        .formatted(catalog.names().files(), clusterId, machine, time.getEpochSecond());
  }
}
