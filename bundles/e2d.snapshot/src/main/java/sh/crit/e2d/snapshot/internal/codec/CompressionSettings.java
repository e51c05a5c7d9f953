package sh.crit.e2d.snapshot.internal.codec;

/**
 * A compression algorithm and its level.
 *
 * @param level the compression level, where higher is slower but smaller; 0 for no compression
 */
public record CompressionSettings(Compression compression, int level) {
  public static final CompressionSettings NONE = new CompressionSettings(Compression.NONE, 0);

  /** For encrypted data: adds gzip's magic number and checksum, but does not compress. */
  public static final CompressionSettings GZIP_STORED =
      new CompressionSettings(Compression.GZIP, 0);

  public CompressionSettings {
    if (!compression.hasLevel(level)) {
      throw new IllegalArgumentException(compression + " has no level " + level);
    }
  }
}
