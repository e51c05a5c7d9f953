package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Change;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Encrypted fields and tables: which queries work, and that etcd stores no plain text. */
@ExtendWith(SharedEtcd.class)
class EncryptionTest {
  private static final String TEXT = "correct horse battery staple, again and again";
  private static final TableOptions OPTIONS = TableOptions.none().withSecrets(Secret.of(TEXT));
  private static final TableOptions OTHER =
      TableOptions.none().withSecrets(Secret.of("another secret that is long enough to be one"));

  record Address(String city, int zip) {}

  @Table("patients")
  @Index(fields = {"ward", "diagnosis"})
  record Patient(
      @Id long id,
      @Encrypted @Unique String number,
      @Index String ward,
      @Encrypted @Index String diagnosis,
      @Encrypted @Index List<String> drugs,
      @Encrypted Address address,
      @Encrypted Optional<Double> weight) {}

  @Encrypted
  @Table("letters")
  @Index(fields = {"sender", "id"})
  record Letter(@Id long id, @Index String sender, @Unique String code, int pages) {}

  private RealEtcd etcd;
  private String root;
  private E2db db;

  @BeforeEach
  void open(RealEtcd shared, E2dbConfig config) {
    etcd = shared;
    root = "/e2db/" + config.namespace() + "/";
    db = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static Patient patient(long id, String number, String diagnosis) {
    return new Patient(
        id,
        number,
        "north",
        diagnosis,
        List.of("Aspirin", "Morphine"),
        new Address("Zanzibar", 47114711),
        Optional.of(71.252525));
  }

  private static E2dbException refused(Reason reason, String words, Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(reason, refusal.reason(), refusal::toString);
    assertTrue(refusal.getMessage().contains(words), refusal::getMessage);
    return refusal;
  }

  private void assertDumpLacks(String... words) {
    String all = etcd.etcdctl("get", "--prefix", "");
    assertTrue(all.contains(root), "the dump has the table");
    for (String word : words) {
      assertFalse(all.contains(word), word);
    }
  }

  @Test
  void encryptedFieldsAreFoundByEqualValuesAndNotStoredInPlainText() {
    E2dbTable<Patient> patients = db.table(Patient.class, OPTIONS);
    Patient ann = patients.insert(patient(1, "N-0815", "Influenza"));
    Patient bob = patients.insert(patient(2, "N-0816", "Measles"));
    assertEquals(Optional.of(ann), patients.get(1));
    assertEquals(Optional.of(ann), patients.findOne(Patient::number, "N-0815"));
    assertEquals(List.of(bob), patients.find(Patient::diagnosis, "Measles"));
    assertEquals(2, patients.where(Filter.contains(Patient::drugs, "Morphine")).count());
    Query<Patient> both =
        patients.where(
            Filter.and(
                Filter.eq(Patient::ward, "north"),
                Filter.in(Patient::diagnosis, List.of("Measles", "Mumps"))));
    assertEquals(List.of(bob), both.list());
    assertEquals(List.of("ward-diagnosis"), both.explain().indexes());
    assertFalse(both.explain().toString().contains("Measles"), both.explain()::toString);
    refused(Reason.NOT_UNIQUE, "number", () -> patients.insert(patient(3, "N-0815", "x")));
    assertDumpLacks(
        "N-0815", "Influenza", "Measles", "Morphine", "Zanzibar", "47114711", "71.252525", TEXT);
  }

  @Test
  void anEncryptedTableRevealsOnlyItsKeys() {
    E2dbTable<Letter> letters = db.table(Letter.class, OPTIONS);
    Letter first = letters.insert(new Letter(1, "Josephine", "Code-0001", 3));
    Letter second = letters.insert(new Letter(2, "Josephine", "Code-0002", 4));
    assertEquals(List.of(first, second), letters.find(Letter::sender, "Josephine"));
    assertEquals(Optional.of(second), letters.findOne(Letter::code, "Code-0002"));
    assertEquals(List.of(second), letters.where(Filter.gt(Letter::pages, 3)).list());
    Query<Letter> newest =
        letters.where(Filter.eq(Letter::sender, "Josephine")).orderBy(Letter::id).reverse();
    assertEquals(List.of(second, first), newest.list());
    assertFalse(newest.explain().sorted(), newest.explain()::toString);
    // An index has no order of encrypted values, so all rows are read.
    assertEquals(2, letters.where(Filter.startsWith(Letter::sender, "Jo")).count());
    refused(Reason.NOT_UNIQUE, "code", () -> letters.insert(new Letter(3, "Eve", "Code-0001", 1)));
    assertEquals(2, letters.deleteBy(Letter::sender, "Josephine"));
    letters.insert(first);
    assertDumpLacks("Josephine", "Code-0001", "Code-0002");
  }

  @Test
  void cachesAndWatchesReadEncryptedRows() {
    E2dbTable<Patient> patients = db.table(Patient.class, OPTIONS);
    Patient ann = patients.insert(patient(1, "N-0815", "Influenza"));
    try (Cache<Patient> cache = patients.cache();
        Watch<Patient> watch = patients.query().watch()) {
      assertEquals(List.of(ann), cache.list(patients.where(Filter.eq(Patient::number, "N-0815"))));
      Duration timeout = Duration.ofMinutes(1);
      assertEquals(1, watch.next(timeout).orElseThrow().list().size());
      patients.delete(1);
      assertEquals(List.of(new Change.Deleted<>(ann)), watch.next(timeout).orElseThrow().list());
    }
  }

  @Test
  void pageTokensDoNotRevealRows() {
    E2dbTable<Letter> letters = db.table(Letter.class, OPTIONS);
    letters.insert(new Letter(1, "Josephine", "Code-0001", 3));
    letters.insert(new Letter(2, "Caroline", "Code-0002", 3));
    Query<Letter> bySender = letters.query().orderBy(Letter::sender);
    Page<Letter> page = bySender.page(1);
    assertEquals("Caroline", page.rows().get(0).sender());
    byte[] token = Base64.getUrlDecoder().decode(page.next().orElseThrow());
    assertFalse(new String(token, StandardCharsets.ISO_8859_1).contains("Caroline"));
    assertEquals("Josephine", bySender.page(1, page.next().get()).rows().get(0).sender());
    token[token.length - 1]++;
    String changed = Base64.getUrlEncoder().encodeToString(token);
    refused(Reason.BAD_CURSOR, "start with the first page", () -> bySender.page(1, changed));
  }

  /**
   * Returns the part of a token that identifies the query, with the table encrypted by one secret.
   */
  private static int question(E2dbConfig config, TableOptions options) {
    try (E2db apart = E2db.connect(config)) {
      E2dbTable<Patient> patients = apart.table(Patient.class, options);
      patients.insert(patient(1, "N-1", "influenza"));
      patients.insert(patient(2, "N-2", "influenza"));
      Query<Patient> query = patients.where(Filter.eq(Patient::diagnosis, "influenza"));
      String token = query.page(1).next().orElseThrow();
      assertEquals("N-2", query.page(1, token).rows().get(0).number());
      return ByteBuffer.wrap(Base64.getUrlDecoder().decode(token)).getInt(1 + 2 * Long.BYTES);
    }
  }

  @Test
  void pageTokensDoNotRevealTheQuery(E2dbConfig one, E2dbConfig other) {
    assertNotEquals(question(one, OPTIONS), question(other, OTHER));
  }

  @Test
  void anEncryptedFieldHasNoOrder() {
    E2dbTable<Patient> patients = db.table(Patient.class, OPTIONS);
    refused(
        Reason.BAD_QUERY,
        "Patient.number: is encrypted",
        () -> patients.where(Filter.gt(Patient::number, "N")));
    refused(
        Reason.BAD_QUERY,
        "use eq, ne or in",
        () -> patients.where(Filter.startsWith(Patient::number, "N")));
    refused(
        Reason.BAD_QUERY,
        "Patient.number: is encrypted and has no order",
        () -> patients.query().orderBy(Patient::number));
  }

  @Test
  void aWrongSecretIsRefusedWhenTheTableIsOpened() {
    refused(Reason.WRONG_SECRET, "withSecrets", () -> db.table(Patient.class));
    assertEquals(List.of(), db.tables());
    db.table(Patient.class, OPTIONS);
    E2dbException refusal =
        refused(
            Reason.WRONG_SECRET,
            "patients: is encrypted with the secret " + Secret.of(TEXT).id(),
            () -> db.table(Patient.class, OTHER));
    assertFalse(refusal.toString().contains("correct horse"));
    assertFalse(OPTIONS.toString().contains("correct horse"), OPTIONS::toString);
  }

  @Test
  void aShortSecretIsRefused() {
    E2dbException refusal =
        refused(Reason.BAD_CONFIGURATION, "openssl rand -hex 32", () -> Secret.of("password"));
    assertFalse(refusal.toString().contains("password"));
    assertEquals(Secret.of(TEXT), Secret.of(" " + TEXT + "\n"));
  }

  @Test
  void encryptedValuesCannotBeMoved() {
    E2dbTable<Letter> letters = db.table(Letter.class, OPTIONS);
    E2dbTable<Patient> patients = db.table(Patient.class, OPTIONS);
    letters.insert(new Letter(1, "Josephine", "Code-0001", 3));
    letters.insert(new Letter(2, "Eve", "Code-0002", 3));
    patients.insert(patient(1, "N-0815", "Influenza"));
    patients.insert(patient(2, "N-0816", "Measles"));
    swap("data/letters/row/a1", "data/letters/row/a2");
    refused(Reason.BAD_DATA, "letters: the row a2 has data", () -> letters.get(2));
    refused(Reason.BAD_DATA, "letters: the row a1 has data", letters::all);
    swap("data/patients/row/a1", "data/patients/row/a2");
    refused(Reason.BAD_DATA, "patients: the row a1 has data", () -> patients.get(1));
    String row = value("data/patients/row/a1");
    etcd.etcdctl("put", root + "data/patients/row/a1", row.replace("\"id\":2", "\"id\":1"));
    refused(
        Reason.BAD_DATA,
        "patients.number: the encrypted data of the row a1",
        () -> patients.get(1));
  }

  @Test
  void indexEntriesCannotBeMoved() {
    E2dbTable<Patient> patients = db.table(Patient.class, OPTIONS);
    patients.insert(patient(1, "N-0815", "Influenza"));
    patients.insert(patient(2, "N-0816", "Measles"));
    String entries = root + "data/patients/unique/number/";
    List<String> keys =
        etcd.etcdctl("get", "--prefix", "--keys-only", entries)
            .lines()
            .filter(line -> !line.isEmpty())
            .map(line -> line.substring(root.length()))
            .toList();
    assertEquals(2, keys.size());
    swap(keys.get(0), keys.get(1));
    refused(
        Reason.BAD_DATA, "call E2db.reindex", () -> patients.findOne(Patient::number, "N-0815"));
    db.reindex(patients);
    assertEquals(1, patients.findOne(Patient::number, "N-0815").orElseThrow().id());
  }

  private String value(String key) {
    return etcd.etcdctl("get", "--print-value-only", root + key).stripTrailing();
  }

  /** Swaps two values as raw bytes, which need not be text. */
  private void swap(String one, String other) {
    Base64.Decoder decoder = Base64.getDecoder();
    byte[] first = decoder.decode(base64(one));
    byte[] second = decoder.decode(base64(other));
    etcd.put(root + one, second);
    etcd.put(root + other, first);
  }

  private String base64(String key) {
    String json = etcd.etcdctl("get", "--write-out=json", root + key);
    int from = json.indexOf("\"value\":\"") + 9;
    return json.substring(from, json.indexOf('"', from));
  }
}
