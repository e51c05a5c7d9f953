package sh.crit.e2d.keyspace.internal.past;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;

/**
 * Provides the earlier states of keys, from the member's database file or from the backup store,
 * whichever has them. It is a service within this OSGi bundle, and is thread-safe.
 */
public interface Past {

  /**
   * Begins to read the history up to now. The store is only opened when an answer needs it.
   *
   * @param progress receives a line before each long step
   */
  Reading open(Consumer<String> progress) throws E2dException;

  /** The history as it was when it was opened. One thread uses it, and an interrupt cancels it. */
  interface Reading extends AutoCloseable {

    /** Returns the last revision. */
    long latest();

    /** Returns the first revision whose state is known. Gaps may follow it. */
    long oldest() throws E2dException;

    /**
     * Returns the revision that an operator means. For a time, that is the last revision known to
     * have existed by then, and {@link #notes} reports if a later one may have existed.
     *
     * @param typed an age like {@code 10m}, a time of day, a date and time, or a revision
     * @throws E2dException BAD_USAGE if it is none of these; NOT_FOUND, with the range that exists
     */
    long revision(String typed) throws E2dException;

    /**
     * Returns the last stored revision before the latest restore below this revision; 0 for none.
     * Billions of unused revisions may follow it, so a search with growing steps should stop there.
     */
    default long beforeRestore(long revision) throws E2dException {
      return 0;
    }

    /** Returns when a revision was written. */
    WriteTime time(long revision) throws E2dException;

    /**
     * Passes the changes of some keys to the receiver, in the order in which they were made.
     *
     * @param after the last revision that is left out
     * @param upTo the last revision that is included
     * @return the ranges of revisions in which some or all changes are missing
     */
    List<Gap> changes(Predicate<Bytes> keys, long after, long upTo, Receiver receiver)
        throws E2dException;

    /**
     * Returns the keys that existed at exactly this revision. The result outlives this reading.
     *
     * @throws E2dException NOT_FOUND, with the nearest states that exist; STORAGE_UNUSABLE if the
     *     disk has no space to spare
     */
    KeyState state(Predicate<Bytes> keys, long revision) throws E2dException;

    /**
     * Like {@link #state}, but for a revision in a gap it returns the last state before the gap,
     * such as that of a full backup, and says so in {@link #notes}.
     */
    KeyState stateAtOrBefore(Predicate<Bytes> keys, long revision) throws E2dException;

    /** Copies some keys of a state into a separate sorted state, which outlives this reading. */
    KeyState copy(KeyState state, KeyState.Filter wanted) throws E2dException;

    /** Visits all records in the member's file, newest first, including those of deleted keys. */
    void newestFirst(DatabaseRecords.Visitor visitor) throws E2dException;

    /**
     * Returns what the operator must know about the answers so far. No line contains a key name.
     */
    List<String> notes();

    @Override
    void close();
  }

  /** Receives changes. */
  interface Receiver {
    void change(long revision, EtcdChanges.Change change) throws E2dException;
  }

  /**
   * Revisions whose changes are not all known.
   *
   * @param after the last revision before the gap
   * @param upTo the last revision in it
   */
  record Gap(long after, long upTo, String reason) {}

  /**
   * The bounds of the time of a revision. They are equal if it was recorded, and empty if unknown.
   */
  record WriteTime(Optional<Instant> earliest, Optional<Instant> latest) {}
}
