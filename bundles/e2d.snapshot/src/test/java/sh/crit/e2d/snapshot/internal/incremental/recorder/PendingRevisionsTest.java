package sh.crit.e2d.snapshot.internal.incremental.recorder;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkWriter;

/** The content and the memory of the revisions that wait for a chunk. */
class PendingRevisionsTest {
  private final PendingRevisions pending = new PendingRevisions();
  private final List<Revision> added = new ArrayList<>();
  private final Random random = new Random(1);
  private long number = 10;

  @TempDir Path spool;

  private void add(int size, long lease) {
    byte[] value = new byte[size];
    random.nextBytes(value);
    number++;
    Put put = new Put(Bytes.of("key"), Bytes.of(value), lease, 2, number);
    Revision revision =
        new Revision(
            number, Instant.ofEpochMilli(number), List.of(put, new Delete(Bytes.of("old"))));
    added.add(revision);
    pending.add(revision);
  }

  private void fill() {
    while (!pending.isFull()) {
      add(random.nextInt(10) == 0 ? random.nextInt(40_000) : random.nextInt(3), 7);
    }
  }

  private void assertContent() throws Exception {
    List<Revision> passed = new ArrayList<>();
    pending.passTo(passed::add, spool);
    assertEquals(added, passed);
    assertEquals(added.size(), pending.count());
    assertEquals(added.get(0).observed(), pending.firstObserved());

    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    for (Revision revision : added) {
      ChunkWriter.revision(revision, new DataOutputStream(expected));
    }
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    pending.writeTo(new DataOutputStream(written));
    assertArrayEquals(expected.toByteArray(), written.toByteArray());
  }

  @Test
  void aChunkHasNothingOfThePreviousOne() throws Exception {
    fill();
    assertContent();
    pending.clear();
    added.clear();

    add(100, 8);
    add(0, 0);

    assertContent();
    assertEquals(Set.of(8L), pending.leases());
  }

  @Test
  void aLargeRevisionIsNotCopiedAndKeepsItsPlace() throws Exception {
    add(100, 0);
    int before = pending.capacity();

    add(5 << 20, 9);
    add(100, 0);

    assertEquals(before, pending.capacity());
    assertContent();
    assertEquals(Set.of(9L), pending.leases());
  }

  @Test
  void theMemoryIsKeptOnlyWhileChunksAreFull() {
    fill();
    pending.clear();
    assertTrue(pending.capacity() > 3 << 20);

    add(100, 0);
    pending.clear();
    assertEquals(0, pending.capacity());
  }
}
