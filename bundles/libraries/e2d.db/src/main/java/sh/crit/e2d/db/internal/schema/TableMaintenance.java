package sh.crit.e2d.db.internal.schema;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.LastSeen;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Pages;
import sh.crit.e2d.db.internal.txn.Transactions;
import sh.crit.e2d.db.internal.txn.UniqueValues;

/**
 * Migrates, reindexes and drops tables in small steps, while they are in use. Each step is a
 * transaction, so two processes can do the same work concurrently, and the next application that
 * opens the table resumes interrupted work.
 */
public final class TableMaintenance {
  private static final Logger LOGGER = LoggerFactory.getLogger(TableMaintenance.class);

  private final Etcd etcd;
  private final Schemas schemas;
  private final Repair repair;
  private final Transactions transactions;

  public TableMaintenance(
      Etcd etcd, Schemas schemas, Transactions transactions, int operationLimit) {
    this.etcd = etcd;
    this.schemas = schemas;
    this.transactions = transactions;
    this.repair = new Repair(transactions, operationLimit);
  }

  /**
   * Completes a migration: rewrites rows, builds the model's indexes, and deletes old entries.
   *
   * @throws E2dbException SCHEMA_DIFFERS if the table's model has changed meanwhile; NOT_UNIQUE
   */
  public void finish(OpenTable table) {
    String name = table.model().name();
    LOGGER.info(
        "table {}: migrating rows and indexes to version {}", name, table.model().version());
    boolean finished = false;
    while (!finished) {
      finished = MaintenancePass.run(etcd, name, pass -> migrateOnce(table, pass));
    }
  }

  /** Continues the migration from its stored progress; returns true if no work was left. */
  private boolean migrateOnce(OpenTable table, MaintenancePass pass) {
    String name = table.model().name();
    refresh(table);
    LastSeen since = table.seen();
    // This also checks that the table's description still matches the model. Otherwise indexes that
    // this application does not build could be recorded as complete.
    Schemas.Stored at = announce(table);
    Description now = at.description();
    table.state(now.state(at.revision(), table.model()));
    if (!now.unfinished(table.model())) {
      return true;
    }
    now.migrating()
        .ifPresent(from -> rows(table, from, key -> recordProgress(table, pass, since, now, key)));
    for (IndexModel index : table.model().indexes()) {
      if (now.building().contains(index.name())) {
        sweep(table, index);
      }
    }
    for (String place : now.dropping()) {
      clear(
          schemas.layout().data(name).concat(ByteString.copyFromUtf8(place + "/")),
          name,
          still -> still.dropping().contains(place));
    }
    done(table, pass, since, now);
    return false;
  }

  /**
   * Reads the table's description again to detect a restore. A dropped table is skipped, so that it
   * is not recreated.
   */
  private void refresh(OpenTable table) {
    if (!table.dropped()) {
      transactions.refresh(table);
    }
  }

  /**
   * Reads the description, and records in it that an index build begins. A writer that then adds a
   * duplicate value changes the description again, which restarts the build.
   */
  private Schemas.Stored announce(OpenTable table) {
    Optional<Schemas.Stored> announced = Optional.empty();
    while (announced.isEmpty()) {
      Schemas.Stored at = schemas.check(table.model(), table.codec());
      announced =
          BuildRestart.announcement(at, table.model())
              .map(next -> schemas.write(next, at.revision()))
              .orElse(Optional.of(at));
    }
    return announced.get();
  }

  /**
   * Whether no work remains.
   *
   * @throws E2dbException SCHEMA_DIFFERS if the table's model has changed meanwhile
   */
  boolean isFinished(OpenTable table) {
    refresh(table);
    return !schemas.check(table.model(), table.codec()).description().unfinished(table.model());
  }

  /** Records that the work is complete, unless more work has been added meanwhile. */
  private void done(OpenTable table, MaintenancePass pass, LastSeen since, Description begun) {
    Description work = begun.concerning(table.model());
    Optional<Schemas.Stored> at;
    do {
      at =
          unlessRestored(table, since)
              .filter(
                  found -> found.description().concerning(table.model()).requiresSameWork(work));
    } while (at.isPresent()
        && schemas
            .write(completed(table, at.get().description()), at.get().revision(), pass::verify)
            .isEmpty());
  }

  private static Description completed(OpenTable table, Description begun) {
    List<String> others = begun.leftToOthers(table.model());
    Description finished =
        begun.with(others, List.of(), others.isEmpty() ? Optional.empty() : begun.migrating());
    // Finish a secret rotation: the new secret's index entries are complete, so schedule the old
    // secret's entries for deletion.
    return begun.secrets().size() > 1
        ? finished.rotated(
            table.indexes(table.state()).stream().filter(IndexModel::encrypted).toList())
        : finished;
  }

  /** Reads the description; empty if a restore may have undone part of the work. */
  private Optional<Schemas.Stored> unlessRestored(OpenTable table, LastSeen since) {
    LastSeen last = table.seen();
    Schemas.Lookup now = schemas.lookUp(table.model().name(), 0);
    boolean restored =
        last.showsRestore(now.header()) || table.seen().restores() != since.restores();
    return restored ? Optional.empty() : now.stored();
  }

  /** Records the progress of a migration, so that another process can resume it. */
  private void recordProgress(
      OpenTable table, MaintenancePass pass, LastSeen since, Description begun, ByteString key) {
    if (!begun.leftToOthers(table.model()).isEmpty()) {
      // Record no progress while indexes that this model lacks are incomplete. The applications
      // that declare them still have to check these rows for duplicates.
      return;
    }
    unlessRestored(table, since)
        .ifPresent(at ->
            at.description()
                .reached(begun, key.toStringUtf8())
                .ifPresent(next -> schemas.write(next, at.revision(), pass::verify)));
  }

  /**
   * Re-encrypts a table with the first of the secrets with which it was opened. From the start of
   * the rotation, rows are written with the new secret and have index entries for both secrets.
   * Queries and unique constraints use the old secret's entries until the new entries are complete.
   *
   * @return false if the new secret was already in use
   */
  public boolean rotate(OpenTable table) {
    String wanted = table.codec().secret();
    boolean begun = false;
    while (true) {
      Schemas.Stored at = schemas.check(table.model(), table.codec());
      Description now = at.description();
      if (now.unfinished(table.model())) {
        finish(table);
      } else if (now.secrets().isEmpty() || now.secrets().equals(List.of(wanted))) {
        return begun;
      } else {
        begun |= schemas.write(now.rotating(wanted), at.revision()).isPresent();
      }
    }
  }

  /**
   * Migrates all rows in memory only, to find errors before the schema change affects applications
   * with the older model.
   *
   * @param next the table with its state after the change
   * @throws E2dbException BAD_VALUE
   */
  public void dryRun(OpenTable next) {
    if (next.codec().migrates()) {
      Pages.walk(etcd, OpenTable.below(next.rows()), false, page -> migrate(next, page));
    }
  }

  /**
   * Migrates all rows without storing them, and checks that they satisfy the model's new unique
   * constraints.
   *
   * @throws E2dbException BAD_VALUE, NOT_UNIQUE
   */
  public void dryRunWithUnique(OpenTable next) {
    TableState all = next.state();
    TableState own =
        new TableState(all.revision(), all.building(), all.secrets(), TableState.Others.NONE);
    if (!next.hasNewUnique(own)) {
      dryRun(next);
    } else {
      new UniqueValues(etcd, next, own)
          .repeated((place, rows) -> {
            throw Repair.notUnique(next, place, rows.get(0), rows.get(1));
          });
    }
  }

  private static long migrate(OpenTable next, List<KeyValue> rows) {
    int prefix = next.rows().size();
    rows.forEach(row -> next.codec().decode(row.getKey().substring(prefix), row.getValue()));
    return rows.size();
  }

  /** Rebuilds all index entries; returns how many were wrong. */
  public long reindex(OpenTable table) {
    LongAdder wrong = new LongAdder();
    return MaintenancePass.run(
        etcd,
        table.model().name(),
        pass -> {
          wrong.add(rows(table, "", key -> LOGGER.debug("reindexed up to {}", key)));
          table.indexes(table.state()).forEach(index -> wrong.add(sweep(table, index)));
          pass.verify();
          return wrong.sum();
        });
  }

  private long rows(
      OpenTable table, String from, java.util.function.Consumer<ByteString> progress) {
    ByteString prefix = table.rows();
    ByteString start = prefix.concat(ByteString.copyFromUtf8(from));
    return Pages.walk(
        etcd,
        new KeyRange(start, KeyBytes.endOf(prefix)),
        true,
        page -> {
          long wrong = repair.rows(table, page.stream().map(KeyValue::getKey).toList());
          progress.accept(page.get(page.size() - 1).getKey().substring(prefix.size()));
          return wrong;
        });
  }

  private long sweep(OpenTable table, IndexModel index) {
    return Pages.walk(
        etcd, OpenTable.below(table.index(index)), false, page -> repair.entries(table, page));
  }

  /**
   * Deletes all keys with a prefix in small steps, so that etcd serves other requests in between.
   *
   * @param still tests whether the keys must still be deleted. Another process may have finished
   *     the deletion, and the prefix may be in use again
   */
  private void clear(ByteString prefix, String table, Predicate<Description> still) {
    Pages.walk(
        etcd,
        OpenTable.below(prefix),
        true,
        page -> {
          DeleteRangeRequest some =
              DeleteRangeRequest.newBuilder()
                  .setKey(page.get(0).getKey())
                  .setRangeEnd(KeyBytes.after(page.get(page.size() - 1).getKey()))
                  .build();
          delete(some, table, still);
          return page.size();
        });
  }

  private void delete(DeleteRangeRequest some, String table, Predicate<Description> still) {
    boolean done = false;
    while (!done) {
      Optional<Schemas.Stored> at =
          schemas.read(table).filter(stored -> still.test(stored.description()));
      done =
          at.isEmpty()
              || etcd.repeatable(
                      TxnRequest.newBuilder()
                          .addCompare(
                              Requests.changedAt(
                                  schemas.layout().table(table), at.get().revision()))
                          .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(some))
                          .build())
                  .getSucceeded();
    }
  }

  /** Deletes a table; returns false if there is none. */
  public boolean drop(String table) {
    return drop(table, () -> {});
  }

  /** Deletes an open table, unless its model has changed since it was opened. */
  public boolean drop(OpenTable table) {
    return drop(table.model().name(), () -> schemas.check(table.model(), table.codec()));
  }

  private boolean drop(String table, Runnable check) {
    Optional<Schemas.Stored> at = schemas.read(table);
    while (at.isPresent() && !at.get().description().dropped()) {
      check.run();
      // Marking the table as dropped stops all writes to it, because every write requires the
      // description to be unchanged.
      Optional<Schemas.Stored> marked =
          schemas.write(at.get().description().asDropped(), at.get().revision());
      at = marked.isPresent() ? marked : schemas.read(table);
    }
    if (at.isEmpty()) {
      return false;
    }
    long marked = at.get().revision();
    return MaintenancePass.run(
        etcd,
        table,
        pass -> {
          clear(schemas.layout().data(table), table, Description::dropped);
          schemas.remove(table, marked, pass::verify);
          return true;
        });
  }
}
