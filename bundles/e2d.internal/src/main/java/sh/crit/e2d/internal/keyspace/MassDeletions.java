package sh.crit.e2d.internal.keyspace;

import java.util.List;

/**
 * The mass deletions of keys that this node has observed in its etcd member. An OSGi service,
 * registered while e2d.keyspace is active.
 *
 * <p>May be called from any thread, and never fails. The answer comes from memory, and is a few
 * seconds behind etcd.
 */
public interface MassDeletions {
  /** Returns the latest mass deletions, newest first. They survive a restart. */
  List<MassDeletionView> recent();
}
