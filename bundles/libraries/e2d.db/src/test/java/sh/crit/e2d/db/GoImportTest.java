package sh.crit.e2d.db;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * Tables as e2db for Go left them in an etcd: go-tables.txt has their keys, and values in Base64.
 */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class GoImportTest {
  record Address(String city, int zip) {}

  @SuppressWarnings("ArrayRecordComponent")
  record User(
      @Id @Increment long id,
      @Unique String email,
      @Index @Required String name,
      OffsetDateTime joined,
      Duration took,
      double score,
      boolean active,
      List<String> tags,
      Address home,
      Map<String, Address> more,
      byte[] secret,
      Optional<Byte> small,
      long lastSeen) {}

  record When(@Id long id, Instant joined) {}

  record ByMail(@Id String email) {}

  @SuppressWarnings("ArrayRecordComponent")
  record Mail(@Id long id, byte[] email) {}

  record Strict(@Id long id, Instant name) {}

  record Hidden(@Id String key, String value) {}

  record File(@Id String path, int size) {}

  record ReadFile(@Id String path, Instant read) {}

  record Ticket(@Id @Increment long id, String name, String baseName, Instant created) {}

  record Base(long id, String name) {}

  record Nested(@Id String name, Base base) {}

  record Rare(@Id String name, Map<String, String> counts, InetAddress host, BigInteger big) {}

  private static final GoTable FILES = GoTable.of("File").withNamespace("prod");
  private static final GoTable TICKETS = GoTable.of("Ticket").withNamespace("prod");
  private static final Instant THEN = Instant.parse("2026-11-24T08:00:00Z");
  private static final GoTable USERS =
      GoTable.of("User").withNamespace("/prod").withSecretKey("field secret".getBytes(UTF_8));

  private final Map<String, byte[]> tables = new HashMap<>();
  private E2db db;

  @BeforeEach
  void open(RealEtcd etcd, E2dbConfig config) throws Exception {
    db = E2db.connect(config);
    try (BufferedReader file =
        new BufferedReader(
            new InputStreamReader(
                GoImportTest.class.getResourceAsStream("go-tables.txt"), UTF_8))) {
      for (String line : file.lines().toList()) {
        String[] entry = line.split(" ", -1);
        tables.put(entry[0], Base64.getDecoder().decode(entry[1]));
      }
    }
    tables.forEach(etcd::put);
  }

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void allRowsAreTakenOver() {
    E2dbTable<User> users = db.table(User.class);
    assertEquals(4, users.importFrom(USERS));
    assertEquals(4, users.importFrom(USERS), "again");

    User second = users.findOne(User::email, "u1@example.org").orElseThrow();
    assertEquals(2, second.id());
    assertEquals(OffsetDateTime.parse("2026-11-24T08:00:00.000005+01:00"), second.joined());
    assertEquals(Duration.ofMillis(1500), second.took());
    assertEquals(1.5, second.score());
    assertTrue(second.active());
    assertEquals(List.of("a", "b"), second.tags());
    assertEquals(new Address("Oslo", 300), second.home());
    assertEquals(Map.of("work", new Address("Rome", -5)), second.more());
    assertArrayEquals("hidden".getBytes(UTF_8), second.secret());
    assertEquals(Optional.of((byte) -7), second.small());
    assertEquals(4_000_000_000L, second.lastSeen());

    User zero = users.find(User::name, "Zero").get(0);
    assertEquals(null, zero.joined());
    assertEquals(Optional.empty(), zero.small());
    assertEquals(List.of(), zero.tags());
    assertEquals(
        5,
        users
            .insert(
                new User(
                    0, "e", "E", null, null, 0, true, null, null, null, null, Optional.empty(), 0))
            .id());
  }

  @Test
  void otherTypesOfTimeAreMadeOfGos() {
    E2dbTable<When> when = db.table(When.class);
    assertEquals(4, when.importFrom(USERS));
    assertEquals(Instant.parse("2026-11-24T07:00:00.000005Z"), when.get(1).orElseThrow().joined());
  }

  @Test
  void aKeyMayBeginWithAnUnderscore() {
    E2dbTable<File> files = db.table(File.class);
    assertEquals(2, files.importFrom(FILES));
    assertEquals(List.of(new File("/etc/hosts", 2), new File("_config", 1)), files.all());
  }

  @Test
  void aPointerToATimeIsATime() {
    E2dbTable<ReadFile> files = db.table(ReadFile.class);
    files.importFrom(FILES);
    assertEquals(
        List.of(new ReadFile("/etc/hosts", null), new ReadFile("_config", THEN)), files.all());
  }

  @Test
  void fieldsOfEmbeddedStructsAreThoseOfTheRow() {
    E2dbTable<Ticket> tickets = db.table(Ticket.class);
    tickets.importFrom(TICKETS);
    assertEquals(List.of(new Ticket(7, "outer", "inner", THEN)), tickets.all());

    E2dbTable<Nested> nested = db.table(Nested.class);
    nested.importFrom(TICKETS);
    assertEquals(List.of(new Nested("outer", new Base(7, "inner"))), nested.all());
  }

  @Test
  void numbersOfDeletedRowsAreNotGivenAgain() {
    E2dbTable<Ticket> tickets = db.table(Ticket.class);
    tickets.importFrom(TICKETS);
    assertEquals(10, tickets.insert(new Ticket(0, "new", null, null)).id());
    tickets.importFrom(TICKETS);
    assertEquals(11, tickets.insert(new Ticket(0, "new", null, null)).id());
  }

  @Test
  void addressesGreatNumbersAndMapsByNumberAreTakenOver() {
    E2dbTable<Rare> table = db.table(Rare.class);
    table.importFrom(TICKETS);
    Rare rare = table.get("outer").orElseThrow();
    assertEquals(Map.of("3", "three"), rare.counts());
    assertEquals("10.0.2.15", rare.host().getHostAddress());
    assertEquals(new BigInteger("9223372036854775813"), rare.big());
  }

  @Test
  void encryptedTablesAreOpened() {
    E2dbTable<Hidden> hidden = db.table(Hidden.class);
    GoTable table = GoTable.of("Hidden").withNamespace("prod");
    assertEquals(1, hidden.importFrom(table.withTableKey("table secret".getBytes(UTF_8))));
    assertEquals("value of a", hidden.get("a").orElseThrow().value());
    refused(Reason.WRONG_SECRET, hidden, table);
    refused(Reason.WRONG_SECRET, hidden, table.withTableKey("another".getBytes(UTF_8)));
  }

  /** Texts of Go can have any bytes; two of them must not become the same key. */
  @Test
  void aTextThatIsNotUtf8IsOnlyTakenOverAsBytes(RealEtcd etcd) {
    byte[] row = tables.get("/prod/User/2");
    int at = new String(row, ISO_8859_1).indexOf("u1@example.org");
    row[at] = (byte) 0xff;
    etcd.put("/prod/User/2", row);
    String why = refused(Reason.BAD_VALUE, db.table(ByMail.class), USERS).getMessage();
    assertTrue(why.contains("they are not UTF-8"), why);

    E2dbTable<Mail> mails = db.table(Mail.class);
    assertEquals(4, mails.importFrom(USERS));
    byte[] mail = mails.get(2).orElseThrow().email();
    assertArrayEquals("\u00ff1@example.org".getBytes(ISO_8859_1), mail);
    assertArrayEquals("u0@example.org".getBytes(UTF_8), mails.get(1).orElseThrow().email());
  }

  @Test
  void whatCannotBeTakenOverIsNamed() {
    E2dbTable<Hidden> hidden = db.table(Hidden.class);
    refused(Reason.NOT_FOUND, hidden, GoTable.of("Nobody"));
    String why = refused(Reason.BAD_VALUE, db.table(Strict.class), USERS).getMessage();
    assertTrue(why.startsWith("Strict.name: is instant, which cannot be converted from User"), why);
  }

  private static E2dbException refused(Reason reason, E2dbTable<?> into, GoTable from) {
    E2dbException refusal = assertThrows(E2dbException.class, () -> into.importFrom(from));
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal;
  }
}
