package sh.crit.e2d.config.internal.machine;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Compares etcd's quota with the size of the existing database. etcd starts with any quota, but
 * refuses the next write if the database exceeds it.
 */
public final class DatabaseQuota {
  private DatabaseQuota() {}

  /** Returns why etcd would accept no writes; empty if the database is below the quota. */
  public static Optional<String> problem(Configuration configuration) {
    Path database = new NodeFiles(configuration.dataDir()).member().resolve("snap/db");
    long size = database.toFile().length();
    long quota = configuration.quotaBytes();
    if (size < quota) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "%s is %s%s, and the database has %s already, so etcd would accept no writes;"
                + " write a higher one, for example %dGB",
            EtcdQuota.FLAG,
            HumanText.size(quota),
            configuration.get(Keys.ETCD_FLAGS).containsKey(EtcdQuota.FLAG) ? "" : " by default",
            HumanText.size(size),
            Math.max(8, 2 * size / 1_000_000_000)));
  }
}
