package sh.crit.e2d.contracts.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.ObjectLink;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * The contract of every {@link Store}. The test of a provider extends it and opens the store on a
 * fake server, a directory, or memory.
 *
 * <p>The objects are backups, which are needed when everything else is lost. So most of these tests
 * are about when objects become visible, about concurrent writers, and about the difference between
 * missing and unreachable objects.
 */
public abstract class StoreContract {
  private static final int LARGE = 12 << 20;

  private Store store;

  /**
   * Opens a store that is empty at the beginning of a test. There may be other objects outside of
   * its folder. When a test opens it twice, it has the same objects.
   */
  protected abstract Store open() throws E2dException;

  @BeforeEach
  void openStore() throws E2dException {
    store = open();
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private StoredObject put(String name, String text, Condition condition)
      throws E2dException, IOException {
    try (Upload upload = store.write(name)) {
      upload.stream().write(text.getBytes(UTF_8));
      return upload.complete(condition);
    }
  }

  private String get(String name) throws E2dException, IOException {
    try (InputStream in = store.read(name, 0)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static void assertCode(ErrorCode code, E2dException e) {
    assertEquals(code, e.code(), e.getMessage());
    assertEquals(1, e.getMessage().lines().count(), e.getMessage());
  }

  /** An uploaded object can be found by any later request, also from another process. */
  @Test
  void whatIsWrittenIsRead() throws Exception {
    StoredObject written = put("a", "first", Condition.NONE);

    assertEquals("first", get("a"));
    assertEquals(5, written.size());
    assertEquals(Optional.of(written), store.find("a"));
    try (Store again = open()) {
      assertEquals(Optional.of(written), again.find("a"));
    }
  }

  /** A store that says that it counts its requests does so. */
  @Test
  void requestsAreCountedIfThatIsPromised() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    boolean counts = store.countRequests(requests::incrementAndGet);
    put("a", "first", Condition.NONE);
    assertEquals(counts, requests.get() > 0);
  }

  /** A download can be resumed at any position, also at the end. */
  @Test
  void aReadCanGoOnInTheMiddleAndAtTheEnd() throws Exception {
    put("a", "0123456789", Condition.NONE);

    for (int offset = 0; offset <= 10; offset += 5) {
      try (InputStream in = store.read("a", offset)) {
        assertEquals("0123456789".substring(offset), new String(in.readAllBytes(), UTF_8));
      }
    }
  }

  /**
   * Backups are compressed while they are uploaded, so their size is not known before; and they may
   * not fit into memory.
   */
  @Test
  void aLargeObjectOfUnknownLengthIsTheSameByteForByte() throws Exception {
    byte[] bytes = new byte[LARGE + 7];
    new Random(1).nextBytes(bytes);
    try (Upload upload = store.write("large")) {
      for (int at = 0; at < bytes.length; at += 70_001) {
        upload.stream().write(bytes, at, Math.min(70_001, bytes.length - at));
      }
      assertEquals(bytes.length, upload.complete(Condition.NONE).size());
    }
    try (InputStream in = store.read("large", 0)) {
      assertArrayEquals(bytes, in.readAllBytes());
    }
  }

  /**
   * Many servers keep a large object in parts, and treat it differently in lists, conditions,
   * copies and ranges.
   */
  @Test
  void aLargeObjectIsListedCopiedAndReplacedLikeASmallOne() throws Exception {
    StoredObject small = put("a", "small", Condition.ABSENT);
    String text = "x".repeat(LARGE - 3) + "0123456789";
    StoredObject large = put("a", text, Condition.unchanged(small));
    StoredObject copy = store.copy("a", "b", Condition.ABSENT);

    assertEquals(versions(List.of(large, copy)), versions(store.list("")));
    assertEquals("small".length(), put("a", "small", Condition.unchanged(large)).size());
    try (InputStream in = store.read("b", LARGE - 3)) {
      assertEquals("0123456789", new String(in.readAllBytes(), UTF_8));
    }
    assertEquals("small".length(), store.copy("a", "b", Condition.unchanged(copy)).size());
  }

  private static List<String> versions(List<StoredObject> objects) {
    return objects.stream().map(o -> o.name() + " " + o.size() + " " + o.version()).toList();
  }

  /** A store that cannot write empty objects would lose them without an error. */
  @Test
  void anEmptyObjectIsOne() throws Exception {
    assertEquals(0, put("empty", "", Condition.NONE).size());
    assertEquals("", get("empty"));
  }

  /** Readers see the previous object or the new one, and an incomplete upload leaves nothing. */
  @Test
  void nothingIsSeenOfAnUploadBeforeItIsComplete() throws Exception {
    put("a", "before", Condition.NONE);
    try (Upload upload = store.write("a")) {
      upload.stream().write(new byte[LARGE]);
      assertEquals("before", get("a"));
      assertEquals(List.of("a"), names(""));
    }
    assertEquals("before", get("a"));
    assertEquals(List.of("a"), names(""));
  }

  /** A reader must be able to detect that an object was replaced. */
  @Test
  void aReplacedObjectHasAnotherVersion() throws Exception {
    StoredObject first = put("a", "one", Condition.NONE);
    StoredObject second = put("a", "two", Condition.NONE);

    assertNotEquals(first.version(), second.version());
    assertEquals("two", get("a"));
  }

  /**
   * Two nodes may write the same object, each believing that it is the leader: the later one must
   * fail.
   */
  @Test
  void aConditionThatDoesNotHoldLeavesWhatIsThere() throws Exception {
    StoredObject first = put("a", "one", Condition.ABSENT);
    StoredObject second = put("a", "two", Condition.unchanged(first));

    assertCode(
        ErrorCode.PRECONDITION_FAILED,
        assertThrows(E2dException.class, () -> put("a", "three", Condition.ABSENT)));
    assertCode(
        ErrorCode.PRECONDITION_FAILED,
        assertThrows(E2dException.class, () -> put("a", "three", Condition.unchanged(first))));

    assertEquals("two", get("a"));
    assertEquals(Optional.of(second), store.find("a"));
    assertEquals(List.of("a"), names(""));
  }

  /** A deleted object does not fulfil the condition. */
  @Test
  void aVersionOfWhatIsGoneDoesNotHold() throws Exception {
    StoredObject first = put("a", "one", Condition.NONE);
    store.delete("a");

    assertCode(
        ErrorCode.PRECONDITION_FAILED,
        assertThrows(E2dException.class, () -> put("a", "two", Condition.unchanged(first))));
    assertTrue(store.find("a").isEmpty());
  }

  /** Copies of the newest backup must not change with it. */
  @Test
  void aCopyIsAnObjectOfItsOwn() throws Exception {
    put("a", "one", Condition.NONE);
    StoredObject copy = store.copy("a", "h/b", Condition.ABSENT);
    put("a", "two", Condition.NONE);

    assertEquals("one", get("h/b"));
    assertEquals(Optional.of(copy), store.find("h/b"));
    store.copy("a", "h/b", Condition.unchanged(copy));
    assertEquals("two", get("h/b"));
  }

  /** Conditions apply as for uploads; and a missing object cannot be copied. */
  @Test
  void aCopyThatMayNotBeLeavesWhatIsThere() throws Exception {
    put("a", "one", Condition.NONE);
    put("b", "two", Condition.NONE);

    assertCode(
        ErrorCode.PRECONDITION_FAILED,
        assertThrows(E2dException.class, () -> store.copy("a", "b", Condition.ABSENT)));
    assertCode(
        ErrorCode.NOT_FOUND,
        assertThrows(E2dException.class, () -> store.copy("none", "b", Condition.NONE)));
    assertEquals("two", get("b"));
    assertEquals(List.of("a", "b"), names(""));
  }

  private List<String> names(String prefix) throws E2dException {
    return store.list(prefix).stream().map(StoredObject::name).toList();
  }

  /** The list is sorted and has all pages; a prefix need not end at a slash. */
  @Test
  void listsByPrefixAndInOrder() throws Exception {
    for (String name : List.of("h/b/2", "h/a", "z", "h/b/10", "hx")) {
      put(name, "x", Condition.NONE);
    }

    assertEquals(List.of("h/a", "h/b/10", "h/b/2", "hx", "z"), names(""));
    assertEquals(List.of("h/a", "h/b/10", "h/b/2"), names("h/"));
    assertEquals(List.of("h/b/10", "h/b/2"), names("h/b"));
    assertEquals(List.of(), names("nothing"));
  }

  /** The size of the long listing. Override it with more than the server returns in one page. */
  protected int manyObjects() {
    return 12;
  }

  /** The newest backups have the last names, so a truncated listing would restore old data. */
  @Test
  void aLongListingIsComplete() throws Exception {
    List<String> all = IntStream.range(0, manyObjects()).mapToObj(i -> "h/" + i).sorted().toList();
    for (String name : all) {
      put(name, "x", Condition.NONE);
    }

    assertEquals(all, names("h/"));
  }

  /** A missing object is no failure, also when it is deleted. */
  @Test
  void whatIsNotThereIsNotFoundAndCanBeDeleted() throws Exception {
    assertTrue(store.find("a").isEmpty());
    assertCode(
        ErrorCode.NOT_FOUND, assertThrows(E2dException.class, () -> store.read("a", 0).close()));
    store.delete("a");
    store.delete("b/c");
  }

  /** Deleted objects disappear at once, also from lists, so that no deleted backup is restored. */
  @Test
  void aDeletedObjectIsGone() throws Exception {
    put("d/a", "one", Condition.NONE);
    store.delete("d/a");

    assertTrue(store.find("d/a").isEmpty());
    assertEquals(List.of(), names(""));
  }

  /** A node that stops leaves no incomplete objects, which would cost money. */
  @Test
  void closingTheStoreAbandonsWhatIsUnderWay() throws Exception {
    Upload upload = store.write("a");
    upload.stream().write(new byte[100]);
    store.close();

    assertThrows(E2dException.class, () -> upload.complete(Condition.NONE));
    store = open();
    assertEquals(List.of(), names(""));
  }

  /** Names may come from a manipulated catalog. */
  @Test
  void namesThatLeadElsewhereAreRefused() {
    for (String name :
        List.of("", "/a", "a/", "../a", "a/../b", ".a", "a//b", "a b", "ä", "a\nb")) {
      assertCode(
          ErrorCode.BAD_CONFIGURATION,
          assertThrows(E2dException.class, () -> store.write(name).close(), name));
    }
  }

  /** Users find objects by the URLs in messages. */
  @Test
  void theUrlOfAnObjectEndsWithItsName() {
    assertTrue(store.url("h/a").endsWith("h/a"), store.url("h/a"));
  }

  /** A link that showed an earlier version would let a replaced cluster start. */
  @Test
  void aLinkReadsTheLatestVersion() throws Exception {
    put("dir/a", "first", Condition.NONE);
    Optional<ObjectLink> link = store.link("dir/a").filter(to -> to.caCert().isEmpty());

    put("dir/a", "second", Condition.NONE);
    if (link.isPresent()) {
      try (InputStream in = link.get().uri().toURL().openStream()) {
        assertEquals("second", new String(in.readAllBytes(), UTF_8));
      }
    }
  }
}
