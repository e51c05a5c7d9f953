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
   * Connects when first used.
   *
   * @throws E2dbException BAD_CONFIGURATION, also if a library is too old. If gRPC is only too old
   *     for watches, caches and locks, a warning is logged instead
   */
  static E2db connect(E2dbConfig config) {
    return DefaultE2db.connect(config);
  }

  /**
   * Opens the table of a record or class, and creates it if it does not exist.
   *
   * @throws E2dbException BAD_MODEL if the class cannot be a table, SCHEMA_DIFFERS if the table in
   *     etcd does not fit the model, WRONG_SECRET if it is encrypted with another secret,
   *     NOT_UNIQUE if two rows have the same value of a field that is newly unique
   */
  default <T> E2dbTable<T> table(Class<T> type) {
    return table(type, TableOptions.none());
  }

  /** As {@link #table(Class)}, with migrations from older versions, and secrets. */
  <T> E2dbTable<T> table(Class<T> type, TableOptions options);

  /**
   * Waits until the rows and indexes of a table match its model, if it is migrated in the
   * {@linkplain TableOptions#inBackground background}.
   *
   * @return false if it takes longer, or if etcd is unavailable
   * @throws E2dbException if the migration failed, for example NOT_UNIQUE if two rows have the same
   *     value of a new unique field; change one of them and open the table again. Exceptions of a
   *     migration function are thrown unchanged, and have the row as suppressed exception
   */
  boolean awaitMigration(E2dbTable<?> table, Duration timeout);

  /** Lists the tables of the namespace. */
  List<TableInfo> tables();

  /** Reads a table without its class. The table need not exist before it is used. */
  Documents documents(String table);

  /**
   * Runs work in a transaction, and repeats it, at most {@link E2dbConfig#retries} times, if other
   * transactions have changed what it read.
   *
   * <p>Other calls of the same thread become part of it. Writes to another {@code E2db} and reads
   * by {@link #documents} do not, and cause a warning. Bulk writers, {@link #drop}, {@link
   * #reindex} and {@link #rotate} are refused.
   *
   * @return what the work returned
   * @throws X what the work throws; nothing is changed then
   * @throws E2dbException CONFLICT, TOO_LARGE, OUTCOME_UNKNOWN, UNAVAILABLE, and what the
   *     operations throw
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
   * Encrypts a table with the first of the secrets that it was opened with, while it is in use.
   * Every application that uses the table must already know that secret. If this is interrupted,
   * the next application that opens the table continues.
   *
   * @return false if it was already encrypted with that secret, or has no encrypted fields
   * @throws E2dbException WRONG_SECRET if another application began to use a third secret meanwhile
   */
  boolean rotate(E2dbTable<?> table);

  /**
   * Deletes a table with its rows, in steps.
   *
   * @return whether there was one
   * @throws E2dbException BAD_QUERY inside of a transaction; CONFLICT if a restore brought the
   *     table back
   */
  boolean drop(String table);

  /** Closes the connections. Every later call throws CLOSED. */
  @Override
  void close();
}
