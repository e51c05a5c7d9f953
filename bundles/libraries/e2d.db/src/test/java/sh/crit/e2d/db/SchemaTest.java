package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Tables whose model has changed. */
@ExtendWith(SharedEtcd.class)
class SchemaTest {
  static final class First {
    @Table("people")
    record Person(@Id int id, String name, int age) {}
  }

  static final class Added {
    @Table("people")
    record Person(@Id int id, @Index String name, int age, Optional<String> nick) {}
  }

  static final class AddedUnique {
    @Table("people")
    record Person(@Id int id, @Unique String name, int age) {}
  }

  static final class Fewer {
    @Table("people")
    record Person(@Id int id, String name) {}
  }

  static final class FewerRaised {
    @Table(value = "people", version = 2)
    record Person(@Id int id, String name) {}
  }

  static final class OtherType {
    @Table("people")
    record Person(@Id int id, String name, String age) {}
  }

  static final class OtherKey {
    @Table("people")
    record Person(@Id String name, int id, int age) {}
  }

  static final class UniqueKeys {
    @Table("people")
    record Person(@Id int id, @Unique(holds = Index.Holds.KEY) String name, int age) {}
  }

  static final class UniqueRows {
    @Table(value = "people", version = 2)
    record Person(@Id int id, @Unique String name, int age) {}
  }

  static final class Numbered {
    @Table(value = "people", version = 2)
    record Person(@Id @Increment int id, String name, int age) {}
  }

  record City(String name) {}

  record Street(String name, Optional<Integer> number) {}

  record Square(String name, @Required String shape) {}

  static final class Places {
    @Table("places")
    record Place(@Id int id, Optional<City> one, List<City> many, City plain) {}
  }

  static final class MorePlaces {
    @Table("places")
    record Place(@Id int id, Optional<Street> one, List<Street> many, Street plain, Square own) {}
  }

  static final class StricterPlaces {
    @Table("places")
    record Place(@Id int id, Optional<City> one, List<City> many, Square plain) {}
  }

  private E2db db;
  private E2db other;
  private String space;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    other = E2db.connect(config);
    space = config.namespace();
  }

  @AfterEach
  void close() {
    db.close();
    other.close();
  }

  private E2dbTable<First.Person> fill(int count) {
    E2dbTable<First.Person> people = db.table(First.Person.class);
    try (BulkWriter<First.Person> bulk = people.bulk()) {
      IntStream.range(0, count).forEach(i -> bulk.insert(new First.Person(i, "name " + i, i % 5)));
    }
    return people;
  }

  private E2dbException refused(Reason reason, org.junit.jupiter.api.function.Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal;
  }

  @Test
  void theDescriptionIsComplete() {
    db.table(Added.Person.class);
    TableInfo info = db.tables().get(0);
    assertEquals("people", info.name());
    assertEquals(1, info.version());
    assertEquals("json", info.codec());
    assertEquals(List.of("id"), info.key());
    assertEquals(
        Map.of("id", "int32", "name", "string", "age", "int32", "nick", "string"), info.fields());
    assertEquals(Map.of("name", "index(name)"), info.indexes());
  }

  @Test
  void addedFieldsAndIndexesAreAccepted() {
    E2dbTable<First.Person> old = fill(300);
    E2dbTable<Added.Person> people = other.table(Added.Person.class);
    assertEquals(Optional.empty(), people.get(7).orElseThrow().nick());
    assertEquals(7, people.findOne(Added.Person::name, "name 7").orElseThrow().id());
    assertEquals(List.of("name"), people.where(Filter.eq("name", "x")).explain().indexes());
    assertEquals(0, other.reindex(people));
    old.insert(new First.Person(1000, "x", 1));
    assertEquals(1, people.find(Added.Person::name, "x").size());
  }

  @Test
  void anAddedUniqueConstraintNeedsUniqueValues() {
    E2dbTable<First.Person> old = fill(3);
    old.insert(new First.Person(9, "name 1", 0));
    E2dbException refusal = refused(Reason.NOT_UNIQUE, () -> other.table(AddedUnique.Person.class));
    assertTrue(refusal.getMessage().contains("the rows a1 and a9"), refusal::getMessage);
    // Nothing has changed: the older program can still repair it.
    assertEquals(4, old.count());
    old.update(new First.Person(9, "name 9", 0));
    assertEquals(
        2,
        other
            .table(AddedUnique.Person.class)
            .findOne(AddedUnique.Person::name, "name 2")
            .orElseThrow()
            .id());
  }

  @Test
  void aUniqueConstraintMayChangeWhatItStores() {
    E2dbTable<UniqueKeys.Person> keys = db.table(UniqueKeys.Person.class);
    IntStream.range(0, 3).forEach(i -> keys.insert(new UniqueKeys.Person(i, "n" + i, i)));
    E2dbTable<UniqueRows.Person> rows = other.table(UniqueRows.Person.class);
    assertEquals(1, rows.findOne(UniqueRows.Person::name, "n1").orElseThrow().id());
    refused(Reason.NOT_UNIQUE, () -> rows.insert(new UniqueRows.Person(7, "n2", 0)));
    assertEquals(0, other.reindex(rows));
  }

  @Test
  void numbersContinueAfterExistingRows() {
    fill(30);
    E2dbTable<Numbered.Person> people = other.table(Numbered.Person.class);
    assertEquals(30, people.insert(new Numbered.Person(0, "next", 1)).id());
    assertEquals(31, people.insert(new Numbered.Person(0, "and next", 1)).id());
  }

  @Test
  void newNumbersAreGreaterThanThoseOfExistingRows() {
    E2dbTable<First.Person> old = db.table(First.Person.class);
    IntStream.range(100, 103).forEach(i -> old.insert(new First.Person(i, "old", 1)));
    E2dbTable<Numbered.Person> people = other.table(Numbered.Person.class);
    assertEquals(103, people.insert(new Numbered.Person(0, "next", 1)).id());
  }

  @Test
  void fieldsOfEmbeddedObjectsCanBeAdded() {
    City city = new City("Oslo");
    db.table(Places.Place.class)
        .insert(new Places.Place(1, Optional.of(city), List.of(city), city));
    E2dbException refusal =
        refused(Reason.SCHEMA_DIFFERS, () -> db.table(StricterPlaces.Place.class));
    assertTrue(
        refusal.getMessage().contains("field plain.shape (string) is in the model only"),
        refusal::getMessage);
    MorePlaces.Place more = other.table(MorePlaces.Place.class).get(1).orElseThrow();
    Street street = new Street("Oslo", Optional.empty());
    assertEquals(new MorePlaces.Place(1, Optional.of(street), List.of(street), street, null), more);
  }

  @Test
  void fieldsAreRemovedByANewVersionWithAMigration() {
    fill(3);
    assertEquals(3, other.table(Fewer.Person.class).count());
    assertTrue(other.tables().get(0).fields().containsKey("age"), "an older program may use it");
    E2dbException refusal =
        refused(Reason.SCHEMA_DIFFERS, () -> other.table(FewerRaised.Person.class));
    assertTrue(refusal.getMessage().contains("field age (int32) is in etcd only"));
    assertEquals(3, db.table(First.Person.class).all().size());
    TableOptions dropping = TableOptions.none().migrate(1, row -> row);
    E2dbTable<FewerRaised.Person> fewer = other.table(FewerRaised.Person.class, dropping);
    assertEquals("name 1", fewer.get(1).orElseThrow().name());
    fewer.insert(new FewerRaised.Person(8, "new"));
    assertEquals(4, fewer.all().size());
    assertEquals(4, other.table(FewerRaised.Person.class).count(), "the table has changed before");
    refused(Reason.SCHEMA_DIFFERS, () -> db.table(First.Person.class));
  }

  @Test
  void aChangedTypeNeedsAMigrationAndAChangedKeyAnotherTable() {
    fill(3);
    E2dbException type = refused(Reason.SCHEMA_DIFFERS, () -> db.table(OtherType.Person.class));
    assertTrue(
        type.getMessage().contains("field age is int32 in etcd, string in the model"),
        type::getMessage);
    assertTrue(type.getMessage().contains("register a migration"), type::getMessage);
    E2dbException key = refused(Reason.SCHEMA_DIFFERS, () -> db.table(OtherKey.Person.class));
    assertTrue(key.getMessage().contains("the primary key: [id] in etcd, [name]"), key::getMessage);
    assertEquals(3, db.table(First.Person.class).count());
  }

  @Test
  void damagedIndexesAreRepaired(RealEtcd etcd) {
    E2dbTable<Added.Person> people = db.table(Added.Person.class);
    IntStream.range(0, 5)
        .forEach(i -> people.insert(new Added.Person(i, "n" + i, i, Optional.empty())));
    String prefix = "/e2db/" + space + "/data/people/index/name/";
    etcd.etcdctl("del", prefix + "n1+a1");
    etcd.etcdctl("put", prefix + "n2+a2", "{\"id\":2,\"name\":\"other\",\"age\":9}");
    etcd.etcdctl("put", prefix + "n9+a9", "{\"id\":9,\"name\":\"n9\",\"age\":9}");
    assertEquals(3, db.reindex(people));
    assertEquals(0, db.reindex(people));
    assertEquals(1, people.findOne(Added.Person::name, "n1").orElseThrow().id());
    assertEquals(2, people.findOne(Added.Person::name, "n2").orElseThrow().age());
    assertEquals(Optional.empty(), people.findOne(Added.Person::name, "n9"));
  }

  @Test
  void invalidRowsAreReported(RealEtcd etcd) {
    E2dbTable<Added.Person> people = db.table(Added.Person.class);
    people.insert(new Added.Person(0, "n0", 1, Optional.empty()));
    String row = "/e2db/" + space + "/data/people/row/a0";
    etcd.etcdctl("put", row, "{\"id\":0,\"name\":5}");
    E2dbException bad = refused(Reason.BAD_DATA, () -> people.get(0));
    assertEquals("Person.name", bad.subject());
    etcd.etcdctl("put", row, "not json");
    assertTrue(refused(Reason.BAD_DATA, () -> people.get(0)).getMessage().contains("json"));
  }

  record Page(
      @Id String id,
      @Unique String title,
      @Unique(holds = Index.Holds.KEY) String link,
      @Index int size,
      @Index(holds = Index.Holds.KEY) List<String> tags,
      Map<String, String> labels) {}

  private static Page page(String id) {
    return new Page(id, "about " + id, "/" + id, 5, List.of("x", "y"), Map.of("a", "b"));
  }

  @Test
  void aRowThatCannotBeReadCanBeDeleted(RealEtcd etcd) {
    E2dbTable<Page> pages = db.table(Page.class);
    String row = "/e2db/" + space + "/data/page/row/bad";
    for (String damaged : List.of("not json", "{\"id\":\"bad\",\"size\":\"5\"}")) {
      pages.insert(page("good"));
      pages.insert(page("bad"));
      etcd.etcdctl("put", row, damaged);
      E2dbException bad = refused(Reason.BAD_DATA, pages::all);
      assertTrue(bad.getMessage().contains("correct"), bad::getMessage);

      assertTrue(pages.delete("bad"));
      assertEquals(List.of(page("good")), pages.all());
      assertEquals(0, db.reindex(pages));
      pages.insert(page("bad"));
      etcd.etcdctl("put", row, damaged);
      try (BulkWriter<Page> bulk = pages.bulk()) {
        bulk.delete("bad");
        bulk.delete("good");
      }
      assertEquals("", etcd.etcdctl("get", "--prefix", "/e2db/" + space + "/data/page/index"));
      assertEquals("", etcd.etcdctl("get", "--prefix", "/e2db/" + space + "/data/page/unique"));
    }
  }

  /** Former versions stored names in maps that were cut within a character. */
  @Test
  void aNameWithHalfOfACharacterIsReadAndCanBeDeleted(RealEtcd etcd) {
    E2dbTable<Page> pages = db.table(Page.class);
    String row = "/e2db/" + space + "/data/page/row/";
    for (String id : List.of("1", "2")) {
      etcd.etcdctl("put", row + id, "{\"id\":\"" + id + "\",\"labels\":{\"a\\uD83D\":\"b\"}}");
    }
    assertEquals(Map.of("a\uD83D", "b"), pages.all().get(0).labels());
    pages.upsert(page("1"));
    try (BulkWriter<Page> bulk = pages.bulk()) {
      assertEquals(2, bulk.deleteAll(pages.query()));
    }
    assertEquals(0, db.reindex(pages));
  }
}
