package sh.crit.e2d.internal.keyspace;

import java.util.List;

/**
 * The mass deletions that this node has seen in its member. An OSGi service, registered while
 * e2d.keyspace is active.
 *
 * <p>Threading: any thread. The answer comes from memory, and is a few seconds behind etcd. Errors:
 * none.
 */
public interface MassDeletions {
  /** Returns the latest mass deletions, newest first. They survive a restart. */
  List<MassDeletionView> recent();
}
