package sh.crit.e2d.snapshot.internal.pipeline;

import java.util.Optional;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.spi.crypto.SealFormat;

/**
 * The format of a backup.
 *
 * @param family the programs that can read it
 * @param packing the compression; encrypted data does not shrink, so gzip only stores it
 */
public record BackupFormat(Family family, boolean encrypted, CompressionSettings packing) {

  public enum Family {
    /** e2d's own format, with etcd's hash at the end of the database. */
    OWN,
    /** The format of the Go program, without etcd's hash. */
    E2D
  }

  public BackupFormat {
    if (family == Family.E2D && packing.compression() == Compression.ZSTD) {
      throw new IllegalArgumentException("the Go program cannot read zstd");
    }
    if (encrypted && packing.compression() != Compression.NONE) {
      packing = CompressionSettings.GZIP_STORED;
    }
  }

  public Optional<SealFormat> seal() {
    SealFormat format = family == Family.OWN ? SealFormat.SEALED : SealFormat.E2D;
    return encrypted ? Optional.of(format) : Optional.empty();
  }

  /** Whether the object is exactly etcd's snapshot. */
  boolean bare() {
    return !encrypted && packing.compression() == Compression.NONE;
  }

  boolean keepsHash() {
    return family == Family.OWN;
  }
}
