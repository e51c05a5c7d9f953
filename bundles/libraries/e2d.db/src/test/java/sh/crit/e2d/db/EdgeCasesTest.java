package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.codec.DocumentCodec;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Rare cases. */
@ExtendWith(SharedEtcd.class)
class EdgeCasesTest {
  record Person(
      @Id @Increment long id, @Unique(holds = Index.Holds.KEY) String email, String name) {}

  record Reading(
      @Id String id,
      Double value,
      @Index Instant at,
      List<String> notes,
      Map<String, String> more) {}

  private E2dbConfig config;
  private E2db db;
  private E2dbTable<Person> people;

  @BeforeEach
  void open(E2dbConfig given) {
    config = given;
    db = E2db.connect(config);
    people = db.table(Person.class);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static E2dbException refused(
      Reason reason, org.junit.jupiter.api.function.Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal;
  }

  @Test
  void aUniqueValueIsNotTakenFromARowThatIsWrittenInTheSameTransaction() {
    Person ann = people.insert(new Person(0, "ann@example.org", "Ann"));
    Person thief = new Person(0, ann.email(), "Bob");
    refused(
        Reason.NOT_UNIQUE,
        () ->
            db.execute(tx -> {
              tx.in(people).update(new Person(ann.id(), ann.email(), "Anna"));
              tx.in(people).insert(thief);
            }));
    assertEquals(List.of(ann), people.all());
  }

  @Test
  void aTableThatWasOpenedTwiceIsOneInATransaction() {
    E2dbTable<Person> again = db.table(Person.class);
    db.execute(tx -> {
      Person ann = tx.in(people).insert(new Person(0, "ann@example.org", "Ann"));
      assertEquals(ann, tx.in(again).get(ann.id()).orElseThrow());
      Person bob = tx.in(again).insert(new Person(0, "bob@example.org", "Bob"));
      assertEquals(2, bob.id());
      tx.in(again).update(new Person(ann.id(), ann.email(), "Anna"));
    });
    assertEquals(List.of("Anna", "Bob"), people.all().stream().map(Person::name).toList());
    // Each has its own cached sequence.
    assertEquals(3, again.insert(new Person(0, "cid@example.org", "Cid")).id());
    assertEquals(4, people.insert(new Person(0, "dan@example.org", "Dan")).id());
  }

  @Test
  void theBulkWriterWritesNothingAfterAFailure() {
    people.insert(new Person(0, "ann@example.org", "Ann"));
    try (BulkWriter<Person> bulk = people.bulk()) {
      bulk.insert(new Person(0, "ann@example.org", "Another Ann"));
      refused(Reason.NOT_UNIQUE, bulk::flush);
      bulk.insert(new Person(0, "bob@example.org", "Bob"));
    }
    assertEquals(1, people.count());
  }

  record Contact(@Unique String phone, @Index String city) {}

  @Index(fields = "home.city")
  record Customer(@Id int id, Contact home, Optional<Contact> work, List<Person> staff) {}

  static final class Draft {
    @Id int id;
    String text;
  }

  @Test
  void theBulkWriterWritesRowsAsTheyWereWhenTheyWereAdded() {
    E2dbTable<Draft> drafts = db.table(Draft.class);
    Draft draft = new Draft();
    try (BulkWriter<Draft> bulk = drafts.bulk()) {
      for (int i = 0; i < 5; i++) {
        draft.id = i;
        draft.text = "text " + i;
        bulk.upsert(draft);
      }
    }
    assertEquals(5, drafts.count());
    assertEquals("text 3", drafts.get(3).orElseThrow().text);
  }

  record Answers(@Id int id, List<Optional<String>> all, Map<String, Optional<String>> named) {}

  @Test
  void listsHaveEmptyValuesAndMapsHaveNot() {
    E2dbTable<Answers> answers = db.table(Answers.class);
    Answers some = new Answers(300, List.of(Optional.empty(), Optional.of("b")), Map.of());
    answers.insert(some);
    assertEquals(List.of(some), answers.all());
    Answers lost = new Answers(2, List.of(), Map.of("a", Optional.empty()));
    assertTrue(
        refused(Reason.BAD_VALUE, () -> answers.insert(lost)).getMessage().contains("its key"));
    assertTrue(
        refused(Reason.DUPLICATE_KEY, () -> answers.insert(some)).getMessage().contains("key 300"));
  }

  @Test
  void annotationsOfEmbeddedObjectsCount() {
    E2dbTable<Customer> customers = db.table(Customer.class);
    Contact oslo = new Contact("1", "Oslo");
    Person ann = new Person(1, "ann@example.org", "Ann");
    customers.insert(new Customer(1, oslo, Optional.empty(), List.of(ann)));
    customers.insert(new Customer(2, new Contact("2", "Rome"), Optional.of(oslo), List.of(ann)));

    refused(
        Reason.NOT_UNIQUE,
        () -> customers.insert(new Customer(3, oslo, Optional.empty(), List.of())));
    assertEquals(
        Map.of(
            "home.city",
            "index(home.city)",
            "home.phone",
            "unique(home.phone)",
            "work.city",
            "index(work.city)",
            "work.phone",
            "unique(work.phone)"),
        db.documents("customer").info().indexes());
  }

  @Test
  void numberingEndsWithTheGreatestNumber() {
    people.insert(new Person(Long.MAX_VALUE, "last@example.org", "Last"));
    E2dbException refusal =
        refused(Reason.BAD_VALUE, () -> people.insert(new Person(0, "ann@example.org", "Ann")));
    assertEquals("Person.id", refusal.subject());
    assertEquals(1, people.count());
  }

  @Test
  void valuesThatWouldBreakQueriesAreNotStored() {
    E2dbTable<Reading> readings = db.table(Reading.class);
    Map<Reading, String> bad =
        Map.of(
            new Reading("a", Double.NaN, null, null, null), "Reading.value",
            new Reading("a", 1.0, Instant.MAX, null, null), "Reading.at",
            new Reading("a", 1.0, null, List.of("\uD83D"), null), "Reading.notes",
            new Reading("a", 1.0, null, null, Map.of("\uD83D", "v")), "Reading.more",
            new Reading("\uD83D", 1.0, null, null, null), "Reading.id");
    bad.forEach((reading, field) ->
        assertEquals(field, refused(Reason.BAD_VALUE, () -> readings.insert(reading)).subject()));
    Reading good =
        new Reading(
            "\uD83D\uDE00",
            Double.POSITIVE_INFINITY,
            Instant.EPOCH,
            List.of(),
            Map.of("k".repeat(60_000), "v"));
    readings.insert(good);
    assertEquals(List.of(good), readings.where(Filter.gt(Reading::value, 0.5)).list());
  }

  @Test
  void writesContinueAfterLeasesAreLost(@TempDir Path dir) {
    // The shared etcd has leases of other tests, which may expire at any moment.
    try (RealEtcd etcd = SharedEtcd.alone(dir)) {
      try (E2db own = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
        E2dbTable<Person> table = own.table(Person.class);
        table.insert(new Person(0, "ann@example.org", "Ann"));
        leases(etcd).forEach(lease -> etcd.etcdctl("lease", "revoke", lease));
        assertEquals(2, table.insert(new Person(0, "bob@example.org", "Bob")).id());
      }
      assertEquals(List.of(), leases(etcd));
    }
  }

  private static List<String> leases(RealEtcd etcd) {
    return etcd.etcdctl("lease", "list")
        .lines()
        .filter(line -> line.matches("[0-9a-f]{10,}"))
        .toList();
  }

  @SuppressWarnings("ArrayRecordComponent")
  record Digest(@Id byte[] sum, @Index byte[] of) {}

  @Test
  void queriesForBytesHavePages() {
    E2dbTable<Digest> digests = db.table(Digest.class);
    for (byte i = 0; i < 5; i++) {
      digests.insert(new Digest(new byte[] {i}, new byte[] {1, 2}));
    }
    Page<Digest> page = digests.where(Filter.eq("of", new byte[] {1, 2})).page(3);
    String next = page.next().orElseThrow();
    // Asks again, like another process.
    Query<Digest> again = digests.where(Filter.eq("of", new byte[] {1, 2}));
    assertEquals(2, again.page(3, next).rows().size());
    assertEquals(List.of("of eq 0102"), again.explain().used());
    Query<Digest> other = digests.where(Filter.eq("of", new byte[] {1, 3}));
    refused(Reason.BAD_CURSOR, () -> other.page(3, next));
  }

  @Test
  void theBulkWriterRespectsTheLimitOfDeletes() {
    for (int i = 0; i < 9; i++) {
      people.insert(new Person(0, i + "@example.org", "Ann"));
    }
    try (BulkWriter<Person> bulk = people.bulk()) {
      assertEquals(4, bulk.deleteAll(people.where(Filter.eq(Person::name, "Ann")).limit(4)));
      assertEquals(4, bulk.written());
    }
    assertEquals(List.of(5L, 6L, 7L, 8L, 9L), people.all().stream().map(Person::id).toList());
  }

  /** Runs an action as soon as a row is read. */
  private record Meddling(Runnable work, AtomicBoolean armed) implements DocumentCodec {
    @Override
    public String name() {
      return DocumentCodec.json().name();
    }

    @Override
    public byte[] encode(Map<String, Object> document) {
      return DocumentCodec.json().encode(document);
    }

    @Override
    public Map<String, Object> decode(byte[] bytes) {
      if (armed.compareAndSet(true, false)) {
        work.run();
      }
      return DocumentCodec.json().decode(bytes);
    }
  }

  @Test
  void theBulkWriterDoesNotDeleteARowThatNoLongerMatches() {
    for (int i = 0; i < 3; i++) {
      people.insert(new Person(0, i + "@example.org", "Ann"));
    }
    Person kept = new Person(3, "2@example.org", "Bob");
    AtomicBoolean armed = new AtomicBoolean();
    Meddling codec = new Meddling(() -> people.update(kept), armed);
    try (E2db other = E2db.connect(config.withCodec(codec));
        BulkWriter<Person> bulk = other.table(Person.class).bulk()) {
      armed.set(true);
      assertEquals(2, bulk.deleteAll(other.table(Person.class).where(Filter.eq("name", "Ann"))));
    }
    assertEquals(List.of(kept), people.all());
  }

  /** A codec that, like binary formats, writes none of the bytes below those of keys. */
  private enum Lifted implements DocumentCodec {
    CODEC;

    private static final int BY = 16;

    @Override
    public byte[] encode(Map<String, Object> document) {
      return moved(DocumentCodec.json().encode(document), BY);
    }

    @Override
    public Map<String, Object> decode(byte[] bytes) {
      return DocumentCodec.json().decode(moved(bytes, -BY));
    }

    private static byte[] moved(byte[] bytes, int by) {
      byte[] moved = new byte[bytes.length];
      for (int i = 0; i < moved.length; i++) {
        moved[i] = (byte) (bytes[i] + by);
      }
      return moved;
    }
  }

  record Note(@Id String id, @Index String text, @Index(holds = Index.Holds.KEY) String by) {}

  @Test
  void entriesWithRowsAndWithKeysAreDistinguishedForEachCodec() {
    try (E2db other = E2db.connect(config.withCodec(Lifted.CODEC))) {
      E2dbTable<Note> notes = other.table(Note.class);
      Note note = new Note("a", "text", "Ann");
      notes.insert(note);
      assertEquals(0, other.reindex(notes));
      assertEquals(List.of(note), notes.find(Note::text, "text"));
      assertEquals(List.of(note), notes.find(Note::by, "Ann"));
    }
  }

  @Test
  void aWatchThatNoRowCanMatchStartsOnce(RealEtcd etcd) {
    etcd.etcdctl("compaction", Long.toString(db.revision()));
    try (Watch<Person> watch = people.where(Filter.in(Person::id, List.of())).watch()) {
      assertTrue(watch.next(Duration.ofSeconds(9)).orElseThrow().reset());
      people.insert(new Person(0, "ann@example.org", "Ann"));
      assertEquals(Optional.empty(), watch.next(Duration.ofMillis(300)));
    }
  }

  @Test
  void aTableOfAnotherDatabaseIsNotWrittenIntoThisOne() {
    try (E2db other = E2db.connect(config.withNamespace(config.namespace() + "-other"))) {
      E2dbTable<Person> there = other.table(Person.class);
      Person ann = new Person(0, "ann@example.org", "Ann");
      refused(Reason.BAD_QUERY, () -> db.execute(tx -> tx.in(there).insert(ann)));
      refused(Reason.BAD_QUERY, () -> db.reindex(there));
      assertEquals(0, there.count());
    }
  }

  @Test
  void whoeverWaitsForeverGetsWhatIsThere() {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    try (E2db patient = E2db.connect(config.withTimeout(forever))) {
      E2dbTable<Person> same = patient.table(Person.class);
      same.insert(new Person(0, "ann@example.org", "Ann"));
      try (Watch<Person> watch = same.query().watch();
          Cache<Person> cache = same.cache()) {
        assertTrue(watch.next(forever).isPresent());
        assertTrue(cache.awaitRevision(patient.revision(), forever));
      }
      assertTrue(patient.locks().acquire("x", forever).isPresent());
      assertTrue(patient.awaitMigration(same, forever));
    }
  }

  record Home(String city) {}

  record Tenant(@Id int id, Home home, Map<String, String> more, List<Home> others) {}

  @Test
  void anObjectCanOnlyBeComparedWithNull() {
    E2dbTable<Tenant> tenants = db.table(Tenant.class);
    Tenant none = tenants.insert(new Tenant(1, null, null, null));
    Tenant some = tenants.insert(new Tenant(2, new Home(null), Map.of(), List.of()));
    assertEquals(List.of(none), tenants.find(Tenant::home, null));
    assertEquals(List.of(some), tenants.where(Filter.ne(Tenant::home, null)).list());
    assertEquals(List.of(none), tenants.where(Filter.eq(Tenant::more, null)).list());
    Filter<Tenant> among = Filter.contains(Tenant::others, new Home("Oslo"));
    E2dbException unable = refused(Reason.BAD_QUERY, () -> tenants.where(among).list());
    assertTrue(unable.getMessage().endsWith("filter the rows yourself"), unable::getMessage);
  }
}
