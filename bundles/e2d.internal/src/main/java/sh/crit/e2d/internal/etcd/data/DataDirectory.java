package sh.crit.e2d.internal.etcd.data;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/**
 * Reads and moves the local etcd's data directory without using etcd.
 *
 * <p><b>Lifecycle.</b> One per e2d process. <b>Threading.</b> May be called from any thread, one
 * caller at a time. <b>Errors.</b> If the directory cannot be read, {@code inspect} returns the
 * state CORRUPT or UNKNOWN and does not throw. <b>Cancellation.</b> None; reading takes longer the
 * larger the WAL files are.
 */
public interface DataDirectory {
  /**
   * Describes the directory. While etcd is running, the files may be read at different moments, so
   * an undamaged directory may appear corrupt. In that situation, rely only on the IDs of an INTACT
   * result.
   */
  DataDescriptor inspect();

  /**
   * Whether the WAL proves that this member was bootstrapped empty, was always the only member, and
   * never accepted a write of any kind. False if in doubt. etcd must not be running on the
   * directory.
   */
  boolean isUnused();

  /**
   * Durably moves the member data aside within the same file system, to a directory named after the
   * time and the reason. If there are more such directories than are retained, the oldest are
   * deleted.
   *
   * @param reason a short label for the directory name, made of letters, digits and hyphens
   * @return the new location
   * @throws E2dException PRECONDITION_FAILED if there is no member data or etcd is using it;
   *     STORAGE_UNUSABLE if it cannot be moved (then nothing has changed)
   */
  Path moveAside(String reason) throws E2dException;

  /**
   * If etcd needs the space, deletes data that was moved aside, but keeps the newest directory for
   * each reason. May be called concurrently with the other methods.
   *
   * @return a warning if too little space is left; its text stays the same while the shortage lasts
   */
  Optional<String> freeUpSpace();

  /** Whether writing a copy of this size would fill the disk enough for a kubelet to evict pods. */
  boolean copyWouldEvict(long bytes);
}
