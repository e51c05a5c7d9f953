package sh.crit.e2d.internal.etcd.data;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/**
 * Reads and moves the local etcd's data directory without using etcd.
 *
 * <p><b>Lifecycle.</b> One per e2d process. <b>Threading.</b> Any thread, one caller at a time.
 * <b>Errors.</b> If the directory cannot be read, the descriptor has the state CORRUPT or UNKNOWN;
 * there is no exception. <b>Cancellation.</b> None; the time for reading grows with the log files.
 */
public interface DataDirectory {
  /**
   * Describes the directory. While etcd is using it, the parts of the answer may be from different
   * moments, so that an undamaged directory may appear corrupt; then only the ids of an INTACT one
   * may be used.
   */
  DataDescriptor inspect();

  /**
   * Whether the log proves that this member was bootstrapped empty, was always alone, and never
   * accepted a write of any kind. False if in doubt. No etcd may be using the directory.
   */
  boolean isUnused();

  /**
   * Moves the member data aside within the same file system, to a name with the time and the
   * reason, and makes that durable. Only the oldest of such directories are deleted, beyond the
   * number that is kept.
   *
   * @param reason a short word for the name, letters, digits and hyphens
   * @return the new place
   * @throws E2dException PRECONDITION_FAILED if there is none or etcd is using it; STORAGE_UNUSABLE
   *     if it cannot be moved (then nothing has changed)
   */
  Path moveAside(String reason) throws E2dException;

  /**
   * Deletes data that was moved aside if etcd needs the space, but keeps the newest directory for
   * each reason. May be called concurrently with the other methods.
   *
   * @return a warning if too little space is left, with the same text while that lasts
   */
  Optional<String> freeUpSpace();

  /** Whether a copy of so many bytes would fill the disk so far that a kubelet evicts pods. */
  boolean copyWouldEvict(long bytes);
}
