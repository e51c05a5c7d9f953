package sh.crit.e2d.api.service;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The mass deletions that this node has seen in its member. An OSGi service, registered while
 * e2d.keyspace is active.
 *
 * <p>Threading: any thread. The answer comes from memory, and is a few seconds behind etcd. Errors:
 * none.
 */
@ProviderType
public interface MassDeletions {
  /** Returns the last ones, the newest first. They survive a restart. */
  List<MassDeletionView> recent();
}
