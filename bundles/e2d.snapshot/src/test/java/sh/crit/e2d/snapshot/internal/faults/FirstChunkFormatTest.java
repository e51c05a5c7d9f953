package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.spi.storage.Condition;

/**
 * Chunks of version 1, which no writer writes any more: they say nothing of the raft log. Made here
 * by docs/reference/snapshot-format.md, byte for byte, with nothing but the JDK.
 */
@ExtendWith(Quiet.class)
class FirstChunkFormatTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private BackupView base;
  private byte[] previous;
  private int number;

  @BeforeEach
  void backup() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    base = world.backup();
    previous = sha256(world.bytes(base.url()));
  }

  private static byte[] sha256(byte[] bytes) throws Exception {
    return MessageDigest.getInstance("SHA-256").digest(bytes);
  }

  private interface Records {
    void to(DataOutputStream out) throws IOException;
  }

  /** All but layers and the proof at its end. */
  private byte[] content(int version, long from, long to, Records records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write("E2DELTA\n".getBytes(StandardCharsets.US_ASCII));
    out.writeInt(version);
    byte[] id = base.id().getBytes(StandardCharsets.US_ASCII);
    out.writeShort(id.length);
    out.write(id);
    out.writeLong(0xc1);
    out.writeLong(++number);
    out.writeLong(from);
    out.writeLong(to);
    out.writeLong(world.timing.instant().toEpochMilli());
    out.writeLong(world.timing.instant().toEpochMilli());
    out.write(previous);
    records.to(out);
    out.writeByte(0);
    return bytes.toByteArray();
  }

  private void store(byte[] content, long from) throws Exception {
    previous = sha256(content);
    store(content, previous, from);
  }

  private void store(byte[] content, byte[] sum, long from) throws Exception {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(stored)) {
      gzip.write(content);
      gzip.write(sum);
    }
    world.store.put(name(from), stored.toByteArray(), Condition.NONE);
  }

  private String name(long from) {
    return "etcd.snapshot.deltas/%s/%08d-%019d.delta".formatted(base.id(), number, from);
  }

  private static void text(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /** A revision of one change. */
  private void revision(DataOutputStream out, long revision) throws IOException {
    out.writeByte(2);
    out.writeLong(revision);
    out.writeLong(world.timing.instant().toEpochMilli());
    out.writeInt(1);
  }

  private void put(DataOutputStream out, long revision, String key, String value)
      throws IOException {
    revision(out, revision);
    out.writeByte(1);
    text(out, key);
    text(out, value);
    out.writeLong(0);
    out.writeLong(revision);
    out.writeLong(1);
  }

  private void delete(DataOutputStream out, long revision, String key) throws IOException {
    revision(out, revision);
    out.writeByte(2);
    text(out, key);
  }

  /** Two chunks of three revisions each, of which the first has a lease too. */
  private void record() throws Exception {
    long from = base.revision() + 1;
    world.etcd.set("one", "1");
    world.etcd.set("two", "zwei");
    world.etcd.set("one", null);
    Records first =
        out -> {
          out.writeByte(1);
          out.writeLong(77);
          out.writeLong(60);
          put(out, from, "one", "1");
          put(out, from + 1, "two", "zwei");
          delete(out, from + 2, "one");
        };
    store(content(1, from, from + 2, first), from);
    world.etcd.set("three", "\u0000");
    Records second = out -> put(out, from + 3, "three", "\u0000");
    store(content(1, from + 3, from + 3, second), from + 3);
  }

  @Test
  void everyRevisionComesBack() throws Exception {
    record();
    long reached = base.revision() + 4;

    Backups.Offer offer = world.node().offers().newest().orElseThrow();

    assertEquals(base.id() + "@" + reached, offer.id());
    assertEquals(reached, offer.revision());
    for (long r = base.revision() + 1; r <= reached; r++) {
      assertEquals(world.etcd.at(r), world.fetched(world.node(), base.id() + "@" + r));
    }
  }

  /** As of the log nothing is known, so a recovery counts the backup alone. */
  @Test
  void thePlaceInTheLogIsThatOfTheBackup() throws Exception {
    Backups.Offer before = world.node().offers().newest().orElseThrow();
    record();

    Backups.Offer offer = world.node().offers().newest().orElseThrow();

    assertEquals(before.term(), offer.term());
    assertEquals(before.index(), offer.index());
    assertTrue(offer.index() > 0);
  }

  @Test
  void aChunkOfTheCurrentVersionFollowsIt() throws Exception {
    record();
    world.etcd.term++;
    world.record(1);
    long reached = world.etcd.revision;

    Backups.Offer offer = world.node().offers().newest().orElseThrow();

    assertEquals(base.id() + "@" + reached, offer.id());
    assertEquals(world.etcd.term, offer.term());
    assertTrue(offer.index() >= 40 + reached, offer::toString);
    assertEquals(world.etcd.at(reached), world.fetched(world.node(), offer.id()));
    assertEquals(false, world.backupWanted);
  }

  /** To restore what is before would lose changes that are there. */
  @Test
  void theNodeWaitsForItsUpgradeWhereALaterVersionGoesOn() throws Exception {
    record();
    long from = base.revision() + 5;
    world.etcd.set("four", "4");
    store(content(3, from, from, out -> put(out, from, "four", "4")), from);

    E2dException thrown =
        assertThrows(E2dException.class, () -> world.fetched(world.node(), base.id() + "@" + from));

    assertEquals(ErrorCode.FAILED, thrown.code());
    assertTrue(
        thrown
            .getMessage()
            .endsWith(".delta was written by a newer version of e2d: upgrade this node"));
    E2dException untold = assertThrows(E2dException.class, () -> world.node().offers().newest());
    assertEquals(thrown.getMessage(), untold.getMessage());
  }

  @Test
  void anAlteredVersionIsDamage() throws Exception {
    record();
    long from = base.revision() + 5;
    world.etcd.set("four", "4");
    byte[] content = content(2, from, from, out -> put(out, from, "four", "4"));
    byte[] sum = sha256(content);
    content[11] = 3;
    store(content, sum, from);

    assertEquals(base.id() + "@" + (from - 1), world.node().offers().newest().orElseThrow().id());
  }

  /** The two fields more of version 2 in one that says 1 are bytes that do not belong there. */
  @Test
  void contentOfAnotherVersionIsDamage() throws Exception {
    long from = base.revision() + 1;
    world.etcd.set("one", "1");
    byte[] content = content(1, from, from, out -> put(out, from, "one", "1"));
    int at = 8 + 4 + 2 + base.id().length() + 6 * 8;
    byte[] longer = Arrays.copyOf(content, content.length + 16);
    System.arraycopy(content, at, longer, at + 16, content.length - at);
    Arrays.fill(longer, at, at + 16, (byte) 0);
    store(longer, from);

    assertEquals(base.id(), world.node().offers().newest().orElseThrow().id());
  }
}
