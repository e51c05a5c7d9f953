package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.LoggedWarnings;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Annotations of embedded types and superclasses count, or are refused. */
@ExtendWith(SharedEtcd.class)
class InnerAnnotationsTest {
  @Unique(fields = {"row", "number"})
  record Seat(int row, int number) {}

  record Booking(@Id int id, Seat seat) {}

  record Party(@Id int id, List<Seat> seats) {}

  record Place(int row, int number) {}

  @Table("party")
  record PlainParty(@Id int id, List<Place> seats) {}

  @Unique(fields = {"host", "port"})
  abstract static class Listening {
    String host = "a";
    int port = 1;
  }

  static final class Server extends Listening {
    @Id @Increment int id;
  }

  @Encrypted
  record Card(String number) {}

  @Table("orders")
  record Order(@Id int id, Optional<Card> card) {}

  record Wallet(List<Card> cards) {}

  record Owner(@Id int id, Wallet wallet) {}

  record Careful(@Id int id, @Encrypted Wallet wallet) {}

  @Encrypted
  static class Private {
    String diagnosis;
  }

  static final class Patient extends Private {
    @Id int id;
  }

  @Table("things")
  abstract static class Thing {
    @Id int id;
  }

  static final class Chair extends Thing {}

  record Meta(@Id long number, @Unique String slug) {}

  record Article(@Id int id, Meta meta) {}

  record Digits(String number) {}

  @Table("orders")
  record PlainOrder(@Id int id, Optional<Digits> card) {}

  @Table("orders")
  record ShortOrder(@Id int id) {}

  @Encrypted
  interface Confidential {}

  interface Medical extends Confidential {}

  record Finding(@Id int id, String text) implements Medical {}

  @Unique(fields = "name")
  interface Named {}

  record Pet(@Id int id, String name) implements Named {}

  record Tag(String name) implements Named {}

  record Parcel(@Id int id, Optional<Tag> tag) {}

  @Index(fields = "name")
  enum Colour {
    RED
  }

  record Car(@Id int id, Colour colour) {}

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

  private void assertRefused(Class<?> type, String begin, String remedy) {
    String why = refused(Reason.BAD_MODEL, () -> db.table(type));
    assertTrue(why.startsWith(begin) && why.contains(remedy), why);
  }

  @Test
  void aConstraintOnAnEmbeddedTypeCounts() {
    E2dbTable<Booking> bookings = db.table(Booking.class);
    bookings.insert(new Booking(1, new Seat(3, 4)));
    bookings.insert(new Booking(2, new Seat(3, 5)));
    refused(Reason.NOT_UNIQUE, () -> bookings.insert(new Booking(3, new Seat(3, 4))));
  }

  @Test
  void aConstraintOnASuperclassCounts() {
    E2dbTable<Server> servers = db.table(Server.class);
    servers.insert(new Server());
    refused(Reason.NOT_UNIQUE, () -> servers.insert(new Server()));
  }

  @Test
  void aConstraintOnElementsIsRefused() {
    assertRefused(Party.class, "Party.seats: ", "remove it");
  }

  @Test
  void aStoredTableWithAConstraintOnElementsStaysInUse() {
    db.table(PlainParty.class).insert(new PlainParty(1, List.of(new Place(3, 4))));
    assertEquals(List.of(new Party(1, List.of(new Seat(3, 4)))), db.table(Party.class).all());
  }

  @Test
  void annotationsOnInterfacesAndEnumsAreRefused() {
    assertRefused(
        Finding.class, "Finding: its interface Confidential has @Encrypted", "on Finding");
    assertRefused(Pet.class, "Pet: the index on the interface Named", "put it on Pet");
    assertRefused(Parcel.class, "Parcel.tag: the index on the interface Named", "put it on Tag");
    assertRefused(Car.class, "Car.colour: ", "put it on the field");
  }

  @Test
  void whatShouldBeEncryptedIsNotStoredReadably() {
    assertRefused(Order.class, "Order.card: Card has @Encrypted", "on the field card");
    assertRefused(Owner.class, "Owner.wallet.cards: Card has @Encrypted", "on the field wallet");
    assertRefused(Patient.class, "Patient: its superclass Private has @Encrypted", "on Patient");
    assertEquals(List.of(), db.tables());
    db.table(Careful.class, TableOptions.none().withSecrets(Secret.of(new byte[32])));
  }

  @Test
  void theNameOfAnAbstractClassIsRefused() {
    assertRefused(Chair.class, "Chair: its superclass Thing has @Table", "on Chair");
  }

  @Test
  void aKeyInAnEmbeddedObjectIsRefused() {
    assertRefused(Article.class, "Article.meta.number: has @Id", "put @Table on Meta");
  }

  @Test
  void aNewFieldOfATableIsRefusedToo() {
    db.table(ShortOrder.class);
    assertRefused(Order.class, "Order.card: ", "on the field card");
  }

  @Test
  void aTableThatHasTheFieldStaysInUse() {
    db.table(PlainOrder.class).insert(new PlainOrder(1, Optional.of(new Digits("4"))));

    List<String> warnings =
        LoggedWarnings.of(() ->
            assertEquals(
                List.of(new Order(1, Optional.of(new Card("4")))), db.table(Order.class).all()));

    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).startsWith("Order.card: Card has @Encrypted"), warnings::toString);
  }
}
