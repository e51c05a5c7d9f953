package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.V2Keys;
import sh.crit.e2d.etcd.internal.binary.BinaryLocator;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * Checks whether this node can change to another minor version of etcd. The check runs before the
 * current etcd is stopped.
 */
record UpgradeCheck(EtcdSettings settings, BinaryLocator locator) {
  private static final Logger LOGGER = LoggerFactory.getLogger(UpgradeCheck.class);
  private static final String IGNORES_V2 = "--v2-deprecation=write-only-skip-check";

  /**
   * Runs the checks, and returns what the operator has to do after the upgrade. See {@link
   * sh.crit.e2d.internal.etcd.process.BinaryManager#checkUpgrade}.
   */
  List<String> of(EtcdVersion now, EtcdBinary next) throws E2dException {
    if (now.isSameLine(next.version())) {
      return List.of();
    }
    if (!now.atLeast(3, 6)
        && next.version().atLeast(3, 6)
        && !settings.flags().contains(IGNORES_V2)) {
      requireNoV2Keys(next);
    }
    EtcdBinary afterLoss = locator.locate(next.version().text());
    if (afterLoss.version().isSameLine(next.version())) {
      return List.of();
    }
    String cause = "a node that loses its data would return with etcd " + afterLoss.version();
    if (locator.isBundled(afterLoss)
        && locator.isBundled(next)
        && Lineage.isLaterLine(next.version().text(), afterLoss.version().text())) {
      throw refused(
          next,
          "etcd.binary is set to %s, so %s; remove etcd.binary on all nodes first, which keeps the running version"
              .formatted(afterLoss.path(), cause));
    }
    return List.of("set etcd.binary to " + next.path() + " afterwards, because " + cause);
  }

  private void requireNoV2Keys(EtcdBinary next) throws E2dException {
    try {
      Optional<String> key = V2Keys.any(settings.files());
      if (key.isPresent()) {
        throw refused(
            next,
            "etcd %s does not start on v2 API data, such as %s; to drop all of that and keep the rest, stop the writers, run e2d snapshot, and e2d restore that backup"
                .formatted(next.version(), KeyNames.quote(key.get())));
      }
    } catch (IOException | CorruptDataException e) {
      // Only warn, because the read may have failed while the running etcd changed its files. If
      // the new version refuses the data, the current version is started again.
      LOGGER.warn("it is unknown whether etcd has v2 API data: {}", e.getMessage());
    }
  }

  private static E2dException refused(EtcdBinary next, String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "etcd.upgrade", next.path().toString(), "refused: " + why);
  }
}
