package sh.crit.e2d.internal.keyspace;

import sh.crit.e2d.api.error.E2dException;

/**
 * Tells what fills the database of this node's member, and what is written to it. Keys and prefixes
 * are the harmless text that commands print and accept. The empty prefix means all keys.
 */
public interface KeyUsage {
  /** The beginning of the warning that names what fills the database. Alerts repeat it. */
  String WARNING = "what fills etcd's database: ";

  /** Counts now, which takes a few seconds for each gigabyte. */
  UsageView count(String prefix) throws E2dException;

  /**
   * Answers from an earlier count if there is one, and may be called as often as one likes. Growth
   * and writes are renewed more often. The first call for a prefix may wait for a count.
   *
   * @throws E2dException REFUSED_FOR_NOW if a count is needed and has to wait; ask again soon
   */
  UsageView recent(String prefix) throws E2dException;
}
