package sh.crit.e2d.plugins.internal.deploy;

import java.nio.file.Path;

/**
 * The content of a bundle.
 *
 * @param jar the file
 * @param version the version of the bundle
 * @param digest SHA-256 of the whole file; empty for bundles of e2d
 */
public record BundleContent(Path jar, String version, String digest) {}
