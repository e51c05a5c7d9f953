package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.model.ModelReader;

/** Classes that cannot be tables are refused at definition, with the field and the remedy. */
class ModelTest {
  record NoKey(long id) {}

  record ObjectField(@Id long id, Object any) {}

  static final class ArrayField {
    @Id long id;
    String[] names;
  }

  record RawList(@Id long id, @SuppressWarnings("rawtypes") List names) {}

  record NumberKeys(@Id long id, Map<Integer, String> names) {}

  record ListKey(@Id List<String> names) {}

  record TwoIncrements(@Id @Increment long a, @Id @Increment long b) {}

  record IncrementWithoutId(@Id long id, @Increment long number) {}

  record TextIncrement(@Id @Increment String id) {}

  record OptionalRequired(@Id long id, @Required Optional<String> name) {}

  record Recursive(@Id long id, List<Recursive> children) {}

  record Underscore(@Id long _id) {}

  @Index(fields = {"city", "nowhere"})
  record UnknownIndexField(@Id long id, String city) {}

  @Index
  record IndexWithoutFields(@Id long id) {}

  record FieldsOnField(@Id long id, @Index(fields = "id") String city) {}

  record SameNames(@Id long id, @Index(name = "x") String a, @Index(name = "x") String b) {}

  record UniqueList(@Id long id, @Unique List<String> tags) {}

  record IndexedObject(@Id long id, @Index NoKey inner) {}

  record Part(@Index String name) {}

  record Counted(@Version int changes) {}

  record VersionInside(@Id long id, Counted inner) {}

  record ExpiringDate(@Id long id, @Expires LocalDate until) {}

  record ExpiringUnseen(@Id long id, @Expires @Encrypted Instant until) {}

  record Ticket(@Expires Instant until) {}

  record ExpiringInside(@Id long id, Ticket ticket) {}

  record IndexInList(@Id long id, List<Part> parts) {}

  record EncryptedKey(@Id @Encrypted long id) {}

  record Inner(@Encrypted String secret) {}

  record EncryptedInside(@Id long id, Inner inner) {}

  @Table("a/b")
  record BadName(@Id long id) {}

  @Table(value = "t", version = 0)
  record BadVersion(@Id long id) {}

  static final class TransientKey {
    @Id int row;
    @Id transient int number;
  }

  record StaticUnique(@Id int id) {
    @Unique static final String NAME = "name";
  }

  record Port(@Unique String address) {}

  record Device(String address, Port port) {}

  record UniqueInMap(@Id int id, Map<String, Device> devices) {}

  @Index(fields = {"name", "size", "name"})
  record Useless(@Id @Unique int id, String name, @Required int size) {}

  static final class NoConstructor {
    @Id final long id;

    NoConstructor(long id) {
      this.id = id;
    }
  }

  static class Base {
    @Index int size;
  }

  static final class NameTwice extends Base {
    @Id long id;

    @SuppressWarnings("HidingField")
    int size;
  }

  @SuppressWarnings("ClassCanBeStatic")
  class NotStatic {
    @Id long id;
  }

  record ZeroTime(@Id long id, @Required(nonZero = true) Instant at) {}

  record ZeroNumber(@Id @Increment @Required(nonZero = true) long id) {}

  interface Face {}

  record Nothing() {}

  static List<Arguments> refused() {
    return List.of(
        Arguments.of(NoKey.class, "NoKey: has no primary key; put @Id"),
        Arguments.of(ObjectField.class, "ObjectField.any: java.lang.Object cannot be stored; use"),
        Arguments.of(ArrayField.class, "ArrayField.names: java.lang.String[] cannot be stored"),
        Arguments.of(RawList.class, "RawList.names: java.util.List cannot be stored"),
        Arguments.of(NumberKeys.class, "NumberKeys.names: java.util.Map<java.lang.Integer"),
        Arguments.of(ListKey.class, "ListKey.names: is list<string>, but a primary key"),
        Arguments.of(TwoIncrements.class, "TwoIncrements.b: is a second field with @Increment"),
        Arguments.of(IncrementWithoutId.class, "IncrementWithoutId.number: has @Increment, but no"),
        Arguments.of(TextIncrement.class, "TextIncrement.id: is a String; @Increment needs an int"),
        Arguments.of(
            OptionalRequired.class, "OptionalRequired.name: is both optional and required"),
        Arguments.of(Recursive.class, "Recursive: contains itself"),
        Arguments.of(Underscore.class, "Underscore._id: names that begin with _"),
        Arguments.of(UnknownIndexField.class, "UnknownIndexField.nowhere: an index refers to this"),
        Arguments.of(IndexWithoutFields.class, "IndexWithoutFields: an index on the type"),
        Arguments.of(
            FieldsOnField.class, "FieldsOnField.city: fields= is only allowed on the type"),
        Arguments.of(SameNames.class, "SameNames.x: two indexes have this name"),
        Arguments.of(UniqueList.class, "UniqueList.tags: is a collection"),
        Arguments.of(IndexedObject.class, "IndexedObject.inner: is object and cannot be"),
        Arguments.of(
            VersionInside.class, "VersionInside.inner.changes: has @Version in an embedded"),
        Arguments.of(ExpiringDate.class, "ExpiringDate.until: is a LocalDate; @Expires needs an"),
        Arguments.of(ExpiringUnseen.class, "ExpiringUnseen.until: has @Expires, but is encrypted"),
        Arguments.of(ExpiringInside.class, "ExpiringInside.ticket.until: has @Expires in an"),
        Arguments.of(
            IndexInList.class, "IndexInList.parts.name: an index refers to this field, which"),
        Arguments.of(TransientKey.class, "TransientKey.number: has @Id, but static and transient"),
        Arguments.of(StaticUnique.class, "StaticUnique.NAME: has @Unique, but static and"),
        Arguments.of(UniqueInMap.class, "UniqueInMap.devices.port.address: has @Unique, but is in"),
        Arguments.of(EncryptedKey.class, "EncryptedKey.id: is in the primary key"),
        Arguments.of(EncryptedInside.class, "Inner.secret: is embedded, but only whole"),
        Arguments.of(BadName.class, "BadName: 'a/b' is not a valid name of a table"),
        Arguments.of(BadVersion.class, "BadVersion: has version 0"),
        Arguments.of(NoConstructor.class, "NoConstructor: has no constructor without"),
        Arguments.of(NameTwice.class, "NameTwice.size: hides a field of Base that has annotations"),
        Arguments.of(NotStatic.class, "NotStatic"),
        Arguments.of(ZeroTime.class, "ZeroTime.at: is instant, which has no zero; remove"),
        Arguments.of(ZeroNumber.class, "ZeroNumber.id: gets its number from e2db; remove"),
        Arguments.of(Face.class, "Face: it cannot be a table"),
        Arguments.of(Nothing.class, "Nothing: has no fields to store"));
  }

  @ParameterizedTest
  @MethodSource("refused")
  void aClassThatCannotBeATableIsRefused(Class<?> type, String words) {
    E2dbException refusal =
        assertThrows(E2dbException.class, () -> ModelReader.read(type, Map.of()));
    assertEquals(Reason.BAD_MODEL, refusal.reason());
    assertTrue(refusal.getMessage().startsWith(words), refusal::getMessage);
  }

  @Test
  void uselessAnnotationsAreReportedInTheLog() {
    Logger log = (Logger) LoggerFactory.getLogger(ModelReader.class.getPackageName());
    ListAppender<ILoggingEvent> seen = new ListAppender<>();
    seen.start();
    log.addAppender(seen);
    try {
      ModelReader.read(Useless.class, Map.of());
    } finally {
      log.detachAppender(seen);
    }
    assertEquals(
        List.of(
            "Useless.size: is primitive and never null; remove @Required, or add nonZero = true",
            "Useless.id: is unique as the primary key; remove @Unique",
            "Useless.name-size-name: an index lists a field twice; remove the duplicate"),
        seen.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
  }

  @Test
  void settingsAreChecked() {
    E2dbException refusal = assertThrows(E2dbException.class, E2dbConfig::of);
    assertEquals(Reason.BAD_CONFIGURATION, refusal.reason());
    E2dbConfig good = E2dbConfig.of("http://127.0.0.1:1");
    for (String bad : List.of("", "a/b", "a b")) {
      assertThrows(E2dbException.class, () -> good.withNamespace(bad));
    }
    E2db.connect(E2dbConfig.of("http://127.0.0.1", "http://[::1]/")).close();
    E2dbException noUrl =
        assertThrows(E2dbException.class, () -> E2db.connect(E2dbConfig.of("127.0.0.1:2379")));
    assertTrue(
        noUrl.getMessage().contains("'127.0.0.1:2379' is not a client URL"), noUrl::getMessage);
    E2dbException noTls =
        assertThrows(E2dbException.class, () -> E2db.connect(E2dbConfig.of("https://a:1")));
    assertTrue(noTls.getMessage().contains("https"), noTls::getMessage);
  }
}
