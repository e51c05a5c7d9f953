package sh.crit.e2d.db;

import java.time.Duration;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.internal.DefaultE2db;
import sh.crit.e2d.db.lock.Locks;

/**
 * Tables of objects in etcd. One for each process and cluster is enough; safe for use by several
 * threads. Calls block.
 *
 * <pre>{@code
 * record User(@Id @Increment long id, @Unique String email, @Index String city) {}
 *
 * try (E2db db = E2db.connect(E2dbConfig.of("http://127.0.0.1:2379"))) {
 *   E2dbTable<User> users = db.table(User.class);
 *   User jim = users.insert(new User(0, "jim@example.org", "Oslo"));
 *   List<User> there = users.find(User::city, "Oslo");
 * }
 * }</pre>
 */
@ProviderType
public interface E2db extends AutoCloseable {
  /**
   * Creates a client, which connects to etcd when it is first used.
   *
   * @throws E2dbException BAD_CONFIGURATION if a setting is invalid or a library is too old. If
   *     gRPC is too old only for watches, caches and locks, a warning is logged instead
   */
  static E2db connect(E2dbConfig config) {
    return DefaultE2db.connect(config);
  }

  /**
   * Opens the table for a model, which is a record or a class. Creates the table if it is missing.
   *
   * @throws E2dbException BAD_MODEL if the class cannot be a table, SCHEMA_DIFFERS if the table in
   *     etcd does not fit the model, WRONG_SECRET if the table is encrypted with another secret,
   *     NOT_UNIQUE if two rows have the same value of a field that is newly unique
   */
  default <T> E2dbTable<T> table(Class<T> type) {
    return table(type, TableOptions.none());
  }

  /** As {@link #table(Class)}, with migrations from older versions, and secrets. */
  <T> E2dbTable<T> table(Class<T> type, TableOptions options);

  /**
   * Waits until a {@linkplain TableOptions#inBackground background} migration has updated the rows
   * and indexes of a table to match its model.
   *
   * @return false if the timeout expires first, or if etcd is unavailable
   * @throws E2dbException if the migration failed, for example NOT_UNIQUE if two rows have the same
   *     value of a new unique field; change one of them and open the table again. An exception from
   *     a migration function is rethrown unchanged, with a suppressed exception that identifies the
   *     row
   */
  boolean awaitMigration(E2dbTable<?> table, Duration timeout);

  /** Lists the tables of the namespace. */
  List<TableInfo> tables();

  /**
   * Returns read-only access to a table without its Java class. The table need not exist until the
   * returned object is used.
   */
  Documents documents(String table);

  /**
   * Runs work in a transaction. If other transactions have changed what the work read, it is
   * retried, at most {@link E2dbConfig#retries} times.
   *
   * <p>Other e2db calls on the same thread join the transaction. Writes to another {@code E2db} and
   * reads through {@link #documents} do not, and cause a warning. Bulk writers, {@link #drop},
   * {@link #reindex} and {@link #rotate} are refused.
   *
   * @return the result of the work
   * @throws X if the work throws it; nothing is changed then
   * @throws E2dbException CONFLICT, TOO_LARGE, OUTCOME_UNKNOWN, UNAVAILABLE, or the failure of an
   *     operation in the transaction
   */
  <R, X extends Exception> R transact(Transaction.Work<R, X> work) throws X;

  /** As {@link #transact}, without a result. */
  default <X extends Exception> void execute(Transaction.Action<X> action) throws X {
    transact(transaction -> {
      action.run(transaction);
      return null;
    });
  }

  /**
   * Returns etcd's current revision. Everything that was written before the call has this revision
   * or a lower one.
   */
  long revision();

  /** Returns locks and elections that are released 15 seconds after their holder died. */
  default Locks locks() {
    return locks(Duration.ofSeconds(15));
  }

  /**
   * Returns locks and elections with a time to live.
   *
   * @param timeToLive how long after its holder's death a lock is released, and how long a holder
   *     may be disconnected from etcd without losing it; at least 2 seconds, and longer than etcd
   *     takes to elect a leader
   * @throws E2dbException BAD_CONFIGURATION
   */
  Locks locks(Duration timeToLive);

  /**
   * Rebuilds all indexes of a table, while it is in use.
   *
   * @return how many entries were missing, wrong, or obsolete
   * @throws E2dbException NOT_UNIQUE if two rows have the same unique value
   */
  long reindex(E2dbTable<?> table);

  /**
   * Re-encrypts a table with the first of the secrets that it was opened with. The table stays
   * usable meanwhile. Every application that uses the table must already know that secret. If the
   * rotation is interrupted, the next application that opens the table continues it.
   *
   * @return false if the table was already encrypted with that secret, or has no encrypted fields
   * @throws E2dbException WRONG_SECRET if another application began to use a third secret meanwhile
   */
  boolean rotate(E2dbTable<?> table);

  /**
   * Deletes a table with its rows, in several transactions.
   *
   * @return whether the table existed
   * @throws E2dbException BAD_QUERY inside a transaction; CONFLICT if a restore brought the table
   *     back
   */
  boolean drop(String table);

  /** Closes the connections. Every later call throws CLOSED. */
  @Override
  void close();
}
