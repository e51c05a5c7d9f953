package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbListener.Call;
import sh.crit.e2d.db.testing.SharedEtcd;

/** The listener of a program is told of each call. */
@ExtendWith(SharedEtcd.class)
class ListenerTest {
  record Job(@Id int id, @Index String state) {}

  record Worker(@Id String name) {}

  private final List<Call> calls = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private E2dbConfig space;
  private E2db db;
  private E2dbTable<Job> jobs;

  @BeforeEach
  void open(E2dbConfig config) {
    space = config;
    db =
        E2db.connect(
            config.withListener(call -> {
              calls.add(call);
              threads.add(Thread.currentThread());
            }));
    jobs = db.table(Job.class);
  }

  @AfterEach
  void close() {
    db.close();
  }

  /** Returns the calls since the last time, as texts. */
  private List<String> told() {
    List<String> texts =
        calls.stream()
            .map(call ->
                "%s %s %d %s"
                    .formatted(
                        call.kind(),
                        call.table(),
                        call.attempts(),
                        call.rows().isPresent() ? call.rows().getAsLong() : "?"))
            .toList();
    calls.clear();
    return texts;
  }

  @Test
  void eachCallIsToldOnceWithItsRows() {
    long begun = System.nanoTime();
    jobs.insert(new Job(1, "new"));
    jobs.insert(new Job(2, "new"));
    assertTrue(calls.stream().allMatch(call -> call.duration().toNanos() > 0));
    long told = calls.stream().mapToLong(call -> call.duration().toNanos()).sum();
    assertTrue(told <= System.nanoTime() - begun);
    assertEquals(List.of("WRITE job 1 1", "WRITE job 1 1"), told());

    jobs.get(1);
    jobs.get(3);
    jobs.all();
    jobs.count();
    jobs.query().page(1);
    assertEquals(
        List.of("GET job 1 1", "GET job 1 0", "QUERY job 1 2", "QUERY job 1 2", "QUERY job 1 1"),
        told());

    jobs.update(1, now -> new Job(1, "done"));
    jobs.delete(3);
    jobs.deleteBy(Job::state, "new");
    try (BulkWriter<Job> bulk = jobs.bulk()) {
      bulk.insert(new Job(4, "new"));
      bulk.insert(new Job(5, "new"));
    }
    assertEquals(
        List.of("WRITE job 1 1", "WRITE job 1 0", "WRITE job 1 1", "WRITE job 1 2"), told());
    threads.forEach(thread -> assertSame(Thread.currentThread(), thread));
  }

  @Test
  void aTransactionIsOneCallWithAllAttempts() {
    E2dbTable<Worker> workers = db.table(Worker.class);
    jobs.insert(new Job(1, "new"));
    told();
    List<Integer> attempts = new ArrayList<>();
    try (E2db other = E2db.connect(space)) {
      E2dbTable<Job> theirs = other.table(Job.class);
      db.execute(tx -> {
        attempts.add(1);
        workers.upsert(new Worker("ann"));
        Job job = tx.in(jobs).get(1).orElseThrow();
        if (attempts.size() == 1) {
          theirs.update(new Job(1, "theirs"));
        }
        jobs.update(new Job(1, job.state() + " and ours"));
      });
    }
    assertEquals(List.of("TRANSACTION job,worker 2 ?"), told());
    assertEquals("theirs and ours", jobs.get(1).orElseThrow().state());
  }

  @Test
  void aFailureIsToldAsTheCallerSeesIt() {
    E2dbException missing =
        assertThrows(E2dbException.class, () -> jobs.update(new Job(7, "done")));
    assertEquals(Reason.NOT_FOUND, missing.reason());
    IllegalStateException own = new IllegalStateException("no");
    assertThrows(
        IllegalStateException.class,
        () ->
            db.execute(tx -> {
              throw own;
            }));
    assertEquals(
        List.of(Optional.of(missing), Optional.of(own)),
        calls.stream().map(Call::failure).toList());
    assertEquals(List.of("WRITE job 1 ?", "TRANSACTION  1 ?"), told());
  }

  @Test
  void aListenerThatFailsDoesNoHarm() {
    E2dbListener failing =
        call -> {
          throw new AssertionError("no registry");
        };
    try (E2db other = E2db.connect(space.withListener(failing))) {
      E2dbTable<Job> table = other.table(Job.class);
      Job job = table.insert(new Job(1, "new"));
      assertEquals(Optional.of(job), table.get(1));
      E2dbException refusal = assertThrows(E2dbException.class, () -> table.insert(job));
      assertEquals(Reason.DUPLICATE_KEY, refusal.reason());
    }
    assertThrows(E2dbException.class, () -> space.withListener(null));
  }
}
