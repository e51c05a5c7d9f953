/**
 * Adds a URL scheme for {@code snapshot.file}, which is where backups are stored.
 *
 * <ol>
 *   <li>Implement {@link sh.crit.e2d.spi.storage.StorageProvider}, which opens a {@link
 *       sh.crit.e2d.spi.storage.Store} for a URL. {@link sh.crit.e2d.spi.storage.ObjectUrl} parses
 *       the URL.
 *   <li>For an HTTP API, extend {@link sh.crit.e2d.spi.storage.HttpStore}. Otherwise implement
 *       {@link sh.crit.e2d.spi.storage.Store}, and let {@link
 *       sh.crit.e2d.spi.storage.ChunkedUpload} buffer its uploads.
 *   <li>Let the server check each {@link sh.crit.e2d.spi.storage.Condition} when the object becomes
 *       visible. e2d relies on that when several nodes write.
 * </ol>
 *
 * <p>{@link sh.crit.e2d.spi.storage.OldVersions}, {@link sh.crit.e2d.spi.storage.StoreDiagnostics}
 * and {@link sh.crit.e2d.spi.storage.ObjectLink} are optional. Test the store with the contract
 * tests in {@code e2d.contracts}.
 */
@Export
@Version("1.5.0")
package sh.crit.e2d.spi.storage;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
