package sh.crit.e2d.db.internal;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import sh.crit.e2d.db.Documents;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbListener.Kind;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.TableInfo;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.Transaction;
import sh.crit.e2d.db.internal.codec.JsonCodec;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.codec.Sealer;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.LibraryCheck;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.lock.LockService;
import sh.crit.e2d.db.internal.model.IgnoredAnnotations;
import sh.crit.e2d.db.internal.model.ModelReader;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.schema.BackgroundMaintenance;
import sh.crit.e2d.db.internal.schema.Schemas;
import sh.crit.e2d.db.internal.schema.TableMaintenance;
import sh.crit.e2d.db.internal.schema.TableOpener;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Scope;
import sh.crit.e2d.db.internal.txn.Transactions;
import sh.crit.e2d.db.lock.Locks;

/** The implementation of {@link E2db}, which wires the internal components together. */
public final class DefaultE2db implements E2db {
  private final E2dbConfig config;
  private final Layout layout;
  private final Etcd etcd;
  private final Schemas schemas;
  private final Transactions transactions;
  private final TableMaintenance maintenance;
  private final BackgroundMaintenance background;
  private final TableOpener opener;
  private final LockService locks;
  private final Expiry expiry;
  private final DirectCalls calls;

  private final Scope standalone;
  private final CurrentTransaction running = new CurrentTransaction();
  private final TableAdmin tableAdmin;
  private final AtomicBoolean closed = new AtomicBoolean();

  private DefaultE2db(E2dbConfig config, Clock clock) {
    this.config = config;
    this.layout =
        config.passing()
            ? Layout.ephemeral(config.namespace())
            : Layout.persistent(config.namespace());
    this.etcd = new Etcd(config);
    this.schemas = new Schemas(etcd, layout);
    this.transactions = new Transactions(etcd, layout, config, this::refresh);
    this.maintenance = new TableMaintenance(etcd, schemas, transactions, config.operationLimit());
    this.background = new BackgroundMaintenance(etcd, maintenance);
    this.opener = new TableOpener(schemas, maintenance, background);
    this.tableAdmin = new TableAdmin(maintenance, running, config.operationLimit());
    this.locks = new LockService(etcd, layout);
    this.expiry = new Expiry(etcd, transactions, clock);
    this.calls = new DirectCalls(etcd, config, transactions, this::refresh, schemas);
    this.standalone = new Standalone();
  }

  /** As {@link E2db#connect}. */
  public static DefaultE2db connect(E2dbConfig config) {
    return connect(config, Clock.systemUTC());
  }

  /** Connects with the given clock, which determines when rows expire. */
  public static DefaultE2db connect(E2dbConfig config, Clock clock) {
    ArgumentChecks.notNull(config, Reason.BAD_CONFIGURATION, "E2db.connect", "an E2dbConfig");
    try {
      LibraryCheck.check(config.codec() instanceof JsonCodec);
      return new DefaultE2db(config, clock);
    } catch (LinkageError e) {
      throw LibraryCheck.incompatible(e);
    }
  }

  @Override
  public <T> E2dbTable<T> table(Class<T> type, TableOptions options) {
    ArgumentChecks.notNull(type, Reason.BAD_MODEL, "E2db.table", "a record or a class");
    ArgumentChecks.notNull(options, Reason.BAD_CONFIGURATION, "E2db.table", "TableOptions.none()");
    TableModel model = ModelReader.read(type, config.converters());
    Sealer sealer = new Sealer(options.secrets());
    RowCodec codec = new RowCodec(model, config.codec(), sealer, options.migrations());
    if (codec.seals() && options.secrets().isEmpty()) {
      throw new E2dbException(
          Reason.WRONG_SECRET,
          model.typeName(),
          "has @Encrypted, but was opened without a secret; pass one with"
              + " TableOptions.withSecrets, or drop the annotation");
    }
    IgnoredAnnotations.check(model, schemas::fields);
    OpenTable table = opener.open(model, codec, options);
    if (model.expires().isPresent()) {
      expiry.begin(table);
    }
    return new TableView<>(table, type, new Joining(), tableAdmin);
  }

  private void refresh(OpenTable table) {
    opener.refresh(table);
  }

  @Override
  public boolean awaitMigration(E2dbTable<?> table, Duration timeout) {
    return background.await(view("E2db.awaitMigration", table).table(), timeout);
  }

  @Override
  public List<TableInfo> tables() {
    return schemas.tables();
  }

  @Override
  public Documents documents(String table) {
    ArgumentChecks.notNullInQuery(table, "E2db.documents", "the name of a table");
    return new StoredTable(table, schemas, layout, etcd, config, running);
  }

  @Override
  public <R, X extends Exception> R transact(Transaction.Work<R, X> work) throws X {
    ArgumentChecks.notNullInQuery(work, "E2db.transact", "the work");
    SharedTransaction around = running.now();
    return around == null
        ? calls.write(Kind.TRANSACTION, attempt -> begin(attempt, work))
        : around.join(work);
  }

  private <R, X extends Exception> R begin(Attempt attempt, Transaction.Work<R, X> work) throws X {
    return running.run(new SharedTransaction(attempt, standalone), work);
  }

  @Override
  public long revision() {
    return etcd.revision(layout.tables());
  }

  @Override
  public Locks locks(Duration timeToLive) {
    return locks.locks(timeToLive);
  }

  @Override
  public long reindex(E2dbTable<?> table) {
    running.mustBeOutside("E2db.reindex");
    return maintenance.reindex(view("E2db.reindex", table).table());
  }

  @Override
  public boolean rotate(E2dbTable<?> table) {
    running.mustBeOutside("E2db.rotate");
    return maintenance.rotate(view("E2db.rotate", table).table());
  }

  @Override
  public boolean drop(String table) {
    running.mustBeOutside("E2db.drop");
    return maintenance.drop(
        ArgumentChecks.notNullInQuery(table, "E2db.drop", "the name of a table"));
  }

  private <T> TableView<T> view(String method, E2dbTable<T> table) {
    return TableView.of(method, table, standalone);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      locks.close();
      transactions.close();
      etcd.close();
    }
  }

  /** Runs each operation in a transaction of its own. */
  private final class Standalone implements Scope {
    @Override
    public Scope home() {
      return this;
    }

    @Override
    public <R> R read(OpenTable table, Function<Reader, R> work) {
      return readAt(table, 0, work);
    }

    @Override
    public <R> R get(OpenTable table, Function<Reader, R> work) {
      return calls.read(Kind.GET, table, 0, work);
    }

    @Override
    public <R> R readAt(OpenTable table, long revision, Function<Reader, R> work) {
      return calls.read(Kind.QUERY, table, revision, work);
    }

    @Override
    public <R> R write(Function<Attempt, R> work) {
      return calls.write(Kind.WRITE, work::apply);
    }

    @Override
    public boolean transactional() {
      return false;
    }

    @Override
    public Etcd etcd() {
      return etcd;
    }
  }

  /**
   * Runs each operation in the thread's current transaction or, if there is none, in a new one. So
   * a caller who forgets {@link Transaction#in} does not accidentally commit outside the
   * transaction.
   */
  private final class Joining implements Scope {
    private Scope now() {
      SharedTransaction around = running.now();
      return around == null ? standalone : around;
    }

    @Override
    public Scope home() {
      return standalone;
    }

    @Override
    public <R> R read(OpenTable table, Function<Reader, R> work) {
      return now().read(table, work);
    }

    @Override
    public <R> R get(OpenTable table, Function<Reader, R> work) {
      return now().get(table, work);
    }

    @Override
    public <R> R readAt(OpenTable table, long revision, Function<Reader, R> work) {
      return standalone.readAt(table, revision, work);
    }

    @Override
    public <R> R write(Function<Attempt, R> work) {
      SharedTransaction around = running.now();
      // Make the new transaction the thread's current one, because the function passed to update()
      // may also use the database.
      return around == null
          ? calls.write(Kind.WRITE, attempt -> begin(attempt, tx -> work.apply(attempt)))
          : around.write(work);
    }

    @Override
    public boolean transactional() {
      return now().transactional();
    }

    @Override
    public Etcd etcd() {
      return etcd;
    }
  }
}
