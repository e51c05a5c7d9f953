package sh.crit.e2d.internal.keyspace;

import sh.crit.e2d.api.error.E2dException;

/**
 * Reports what fills the database of this node's member, and what is written to it. Keys and
 * prefixes are in the escaped form that commands print and accept. The empty prefix means all keys.
 */
public interface KeyUsage {
  /** The prefix of the warning that lists what fills the database. Alerts repeat it. */
  String WARNING = "what fills etcd's database: ";

  /** Counts now, which takes a few seconds for each gigabyte. */
  UsageView count(String prefix) throws E2dException;

  /**
   * Answers from an earlier count if there is one, and may be called at any rate. Growth and writes
   * are refreshed more often than the count. The first call for a prefix may wait for a count.
   *
   * @throws E2dException REFUSED_FOR_NOW if a count is needed and has to wait; ask again soon
   */
  UsageView recent(String prefix) throws E2dException;
}
