package sh.crit.e2d.plugins.internal.deploy;

import java.nio.file.Path;

/**
 * The content of an OSGi bundle.
 *
 * @param jar the jar file
 * @param version the version of the bundle
 * @param digest SHA-256 of the whole file; empty for e2d's own bundles
 */
public record BundleContent(Path jar, String version, String digest) {}
