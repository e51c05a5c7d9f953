package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.LoggedWarnings;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Calls that a transaction cannot undo or repeat, and uses of it at the wrong time. */
@ExtendWith(SharedEtcd.class)
class OutsideTransactionTest {
  record Account(@Id int id, long balance) {}

  private E2db db;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static String refused(Reason reason, Executable call) {
    E2dbException refusal = assertThrows(E2dbException.class, call);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal.getMessage();
  }

  @Test
  void aBulkWriterFromBeforeIsRefused() {
    E2dbTable<Account> accounts = db.table(Account.class);
    try (BulkWriter<Account> bulk = accounts.bulk()) {
      bulk.insert(new Account(1, 0));
      db.execute(tx -> {
        refused(Reason.BAD_QUERY, () -> bulk.insert(new Account(2, 0)));
        refused(Reason.BAD_QUERY, bulk::flush);
      });
    }
    assertEquals(List.of(new Account(1, 0)), accounts.all());
  }

  @Test
  void workOnWholeTablesIsRefused() {
    E2dbTable<Account> accounts = db.table(Account.class);
    db.execute(tx -> {
      refused(Reason.BAD_QUERY, () -> db.drop("account"));
      refused(Reason.BAD_QUERY, () -> db.reindex(accounts));
      refused(Reason.BAD_QUERY, () -> db.rotate(accounts));
    });
    assertEquals(1, db.tables().size());
  }

  @Test
  void nothingIsReadAfterTheEnd() {
    E2dbTable<Account> accounts = db.table(Account.class);
    E2dbTable<Account> kept =
        db.transact(tx -> {
          accounts.insert(new Account(1, 0));
          return tx.in(accounts);
        });
    accounts.delete(1);
    refused(Reason.CLOSED, () -> kept.get(1));
  }

  @Test
  void noLockIsAddedAfterTheEnd() {
    Transaction kept = db.transact(tx -> tx);
    try (var lock = db.locks().acquire("late", Duration.ofSeconds(30)).orElseThrow()) {
      refused(Reason.CLOSED, () -> kept.holding(lock));
    }
  }

  @Test
  void otherThreadsTakeTurnsInIt() {
    E2dbTable<Account> accounts = db.table(Account.class);
    accounts.insert(new Account(1, 0));
    db.execute(tx -> {
      Runnable add =
          () -> {
            for (int i = 0; i < 2000; i++) {
              tx.in(accounts).update(1, now -> new Account(1, now.balance() + 1));
            }
          };
      CompletableFuture<Void> other =
          CompletableFuture.runAsync(add, Thread.ofPlatform().daemon()::start);
      add.run();
      other.join();
    });
    assertEquals(4000, accounts.get(1).orElseThrow().balance());
  }

  @Test
  void aWriteToAnotherDatabaseIsReportedOnce(E2dbConfig config) {
    try (E2db other = E2db.connect(config)) {
      E2dbTable<Account> theirs = other.table(Account.class);
      assertEquals(List.of(), LoggedWarnings.of(() -> theirs.insert(new Account(1, 0))));

      List<String> warnings =
          LoggedWarnings.of(() ->
              db.execute(tx -> {
                theirs.insert(new Account(2, 0));
                theirs.insert(new Account(3, 0));
              }));

      assertEquals(1, warnings.size(), warnings::toString);
      assertTrue(warnings.get(0).contains("another E2db"), warnings::toString);
      assertEquals(3, theirs.count());
    }
  }

  @Test
  void readingDocumentsIsReported() {
    db.table(Account.class);
    Documents documents = db.documents("account");
    List<String> warnings = LoggedWarnings.of(() -> db.execute(tx -> documents.get("1")));
    assertEquals(1, warnings.size(), warnings::toString);
  }
}
