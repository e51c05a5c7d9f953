package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Work in a transaction that forgets to use it. */
@ExtendWith(SharedEtcd.class)
class JoinedTransactionTest {
  record Account(@Id String owner, long balance) {}

  private E2db db;
  private E2dbTable<Account> accounts;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    accounts = db.table(Account.class);
    accounts.insert(new Account("ann", 10));
  }

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void callsWithoutItJoin() {
    assertThrows(
        IllegalStateException.class,
        () ->
            db.execute(tx -> {
              accounts.update(new Account("ann", 5));
              assertEquals(5, tx.in(accounts).get("ann").orElseThrow().balance());
              assertEquals(5, accounts.get("ann").orElseThrow().balance());
              throw new IllegalStateException("the work fails");
            }));
    assertEquals(10, accounts.get("ann").orElseThrow().balance());
  }

  @Test
  void whatTheFunctionOfAnUpdateWritesJoins() {
    assertThrows(
        IllegalStateException.class,
        () ->
            accounts.update(
                "ann",
                now -> {
                  accounts.insert(new Account("bob", now.balance()));
                  throw new IllegalStateException("the function fails");
                }));
    assertEquals(1, accounts.count());
    accounts.update(
        "ann",
        now -> {
          accounts.insert(new Account("bob", now.balance()));
          return new Account("ann", 0);
        });
    assertEquals(List.of(new Account("ann", 0), new Account("bob", 10)), accounts.all());
    E2dbException gone =
        assertThrows(
            E2dbException.class,
            () ->
                accounts.update(
                    "bob",
                    now -> {
                      accounts.delete("bob");
                      return now;
                    }));
    assertEquals(Reason.NOT_FOUND, gone.reason());
    assertEquals(2, accounts.count());
  }

  @Test
  void anotherThreadDoesNotJoin() {
    db.execute(tx -> {
      tx.in(accounts).insert(new Account("bob", 1));
      assertTrue(
          CompletableFuture.supplyAsync(
                  () -> accounts.get("bob"), Thread.ofPlatform().daemon()::start)
              .join()
              .isEmpty());
    });
    assertEquals(2, accounts.count());
  }

  @Test
  void transactionsInsideOfOneAreAPartOfIt() {
    db.execute(tx -> {
      db.execute(inner -> inner.in(accounts).insert(new Account("bob", 1)));
      assertEquals(2, tx.in(accounts).count());
    });
    assertEquals(2, accounts.count());

    E2dbException refusal =
        assertThrows(
            E2dbException.class,
            () ->
                db.execute(tx -> {
                  tx.in(accounts).insert(new Account("cid", 1));
                  assertThrows(
                      IllegalStateException.class,
                      () ->
                          db.execute(inner -> {
                            throw new IllegalStateException("half");
                          }));
                }));
    assertEquals(Reason.BAD_QUERY, refusal.reason());
    assertEquals(2, accounts.count());
  }

  @Test
  void whatCannotJoinIsRefusedOrReadsOnly() {
    db.execute(tx -> {
      assertThrows(E2dbException.class, accounts::bulk);
      assertEquals(1, accounts.cache().count(accounts.query()));
    });
  }

  @Test
  void streamsAndPagesReadWhatTheTransactionHasWritten() {
    db.execute(tx -> {
      accounts.insert(new Account("bob", 1));
      accounts.insert(new Account("cid", 2));
      assertEquals(13, accounts.query().stream().mapToLong(Account::balance).sum());
      Page<Account> first = tx.in(accounts).query().page(2);
      Page<Account> second = accounts.query().page(2, first.next().orElseThrow());
      assertEquals("ann", first.rows().get(0).owner());
      assertEquals(List.of(new Account("cid", 2)), second.rows());
    });
  }
}
