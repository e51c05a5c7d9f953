package sh.crit.e2d.itests.harness.history;

/**
 * An acknowledged write.
 *
 * @param key written only once
 * @param revision in etcd's answer
 */
record Ack(String key, long revision) {}
