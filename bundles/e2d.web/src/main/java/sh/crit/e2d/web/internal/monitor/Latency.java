package sh.crit.e2d.web.internal.monitor;

/**
 * The 99th percentile latencies of an etcd, in milliseconds. A value is null if it was not
 * measured.
 *
 * @param fsync the time to sync the WAL, which every write waits for
 * @param commit the time to commit to the database
 * @param network the round-trip time to the other members
 */
record Latency(Double fsync, Double commit, Double network) {
  static final Latency UNKNOWN = new Latency(null, null, null);

  /**
   * Replaces non-finite numbers with null. A peer's message may contain them, but they cannot be
   * written as JSON.
   */
  Latency {
    fsync = finite(fsync);
    commit = finite(commit);
    network = finite(network);
  }

  private static Double finite(Double value) {
    return value != null && Double.isFinite(value) ? value : null;
  }

  /** Returns a copy whose missing values are filled in from an earlier measurement. */
  Latency or(Latency earlier) {
    return new Latency(
        fsync == null ? earlier.fsync : fsync,
        commit == null ? earlier.commit : commit,
        network == null ? earlier.network : network);
  }
}
