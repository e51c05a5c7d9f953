package sh.crit.e2d.internal.etcd.client;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Reads single keys of a cluster through its quorum, and writes them under conditions.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}. Each call has its
 * own deadline, and may be repeated after any failure.
 */
public interface EtcdKeys {
  /** The most keys in one call, as this node's etcd is configured. */
  int mostKeys();

  /** The most bytes of a request, as this node's etcd is configured. */
  int mostBytes();

  /**
   * Returns the revision of each key's last change, or 0 if the key is absent. No value is
   * transferred.
   */
  List<Long> modified(List<String> endpoints, List<Bytes> keys) throws E2dException;

  /** Returns a key with its value; empty if it is absent. */
  Optional<Entry> get(List<String> endpoints, Bytes key) throws E2dException;

  /** Whether a lease has not ended yet. */
  boolean isAlive(List<String> endpoints, long lease) throws E2dException;

  /**
   * Writes all entries in one revision, if each key was last changed at the revision that its entry
   * names. Otherwise it writes none.
   */
  Outcome put(List<String> endpoints, List<Entry> entries) throws E2dException;

  /**
   * A key with its value.
   *
   * @param lease 0 for none
   * @param modified the revision of the key's last change; 0 for a key that is absent
   */
  record Entry(Bytes key, Bytes value, long lease, long modified) {}

  /** How a conditional write has ended. */
  enum Outcome {
    WRITTEN,
    /** A key has changed, or a lease has ended. */
    CONFLICT,
    /** The member does not accept so many keys or bytes in one request. */
    TOO_LARGE
  }
}
