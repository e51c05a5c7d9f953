/**
 * Adds a {@code discovery.type}, by which nodes find each other.
 *
 * <ol>
 *   <li>Implement {@link sh.crit.e2d.spi.discovery.DiscoveryProvider}. After a failure, throw
 *       instead of returning an empty or partial list, because the node could bootstrap a second
 *       cluster.
 *   <li>For an HTTP API, use one {@link sh.crit.e2d.spi.discovery.PeerSearch} per call. It collects
 *       the peers and converts HTTP statuses to errors.
 *   <li>To have terminated machines replaced sooner, also report their states. {@link
 *       sh.crit.e2d.spi.discovery.MachineCensus} derives them from the same search.
 * </ol>
 *
 * <p>Test the provider with the contract tests in {@code e2d.contracts}.
 */
@Export
@Version("1.5.0")
package sh.crit.e2d.spi.discovery;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
