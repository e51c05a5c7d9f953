package sh.crit.e2d.launcher.internal.node;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.internal.files.NodeFiles;

/** Checks configurations before anything is started or changed. */
public interface ConfigurationChecker {
  /**
   * Reads and validates a configuration.
   *
   * @throws E2dException BAD_CONFIGURATION, with one line for each problem
   */
  Checked check(ConfigurationChoice choice) throws E2dException;

  /**
   * Returns the data directory of a configuration, even if the configuration has other errors.
   *
   * @throws E2dException BAD_CONFIGURATION if the directory cannot be determined
   */
  NodeFiles files(ConfigurationChoice choice) throws E2dException;

  /** A valid configuration. */
  interface Checked {
    /** The files in the node's data directory. */
    NodeFiles files();

    /** Where the node's data was at the last start, and whether it is in place for this start. */
    DataLocation location();

    /** All values, with their types. */
    Configuration configuration();

    /** The client address of etcd; empty if it uses TLS, or serves only gRPC. */
    Optional<InetSocketAddress> plainClient();

    /**
     * Whether etcd's start may have to wait for the backup store, to get a backup or to learn of a
     * failover.
     */
    boolean needsBackups();

    /** One of the node's own host names that currently does not resolve, if there is one. */
    Optional<String> unresolvedName();

    /**
     * Checks whether this machine can run the node: files, addresses, the etcd binary. Changes
     * nothing.
     *
     * @return warnings that do not prevent a start, one line each
     * @throws E2dException with one line for each problem that prevents a start
     */
    List<String> preflight() throws E2dException;
  }
}
