/**
 * Helpers for plugins that call an HTTP API. {@link sh.crit.e2d.spi.http.HttpApi} sends requests
 * with a deadline, retries them, uses the configured proxy and resumes downloads. {@link
 * sh.crit.e2d.spi.http.TokenRequests} obtains access tokens, and {@link
 * sh.crit.e2d.spi.http.Tokens} caches them until shortly before they expire.
 */
@Export
@Version("1.3.0")
package sh.crit.e2d.spi.http;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
