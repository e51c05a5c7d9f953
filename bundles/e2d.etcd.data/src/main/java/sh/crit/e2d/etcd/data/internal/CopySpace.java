package sh.crit.e2d.etcd.data.internal;

import java.nio.file.Path;
import sh.crit.e2d.api.error.E2dException;

/** Checks whether there is enough free disk space to copy a file. */
@FunctionalInterface
public interface CopySpace {
  /**
   * Refuses a copy that would leave too little space for etcd. If the free space is unknown, the
   * copy is allowed.
   *
   * @param directory the destination; need not exist
   * @param bytes the size of the copy
   * @throws E2dException STORAGE_UNUSABLE with the free and the needed space
   */
  void mustSufficeFor(Path directory, long bytes) throws E2dException;
}
