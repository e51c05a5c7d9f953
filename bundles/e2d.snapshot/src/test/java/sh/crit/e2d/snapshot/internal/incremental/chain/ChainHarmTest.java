package sh.crit.e2d.snapshot.internal.incremental.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.incremental.DeltaBench;
import sh.crit.e2d.snapshot.internal.incremental.LiveEtcd;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.spi.storage.Store;

/** A damaged chunk ends the chain at that point, with one clear message. */
@Tag("long")
class ChainHarmTest {
  private static final int CHUNKS = 4;

  @TempDir Path dir;
  private DeltaBench bench;
  private String base;
  private final List<Long> revisions = new ArrayList<>();

  @AfterEach
  void stop() {
    bench.close();
  }

  private List<Path> chain(boolean encrypted) throws Exception {
    bench = new DeltaBench(dir, encrypted);
    bench.etcd.put("before", "1");
    base = bench.backup();
    Recorder recorder = bench.recorder();
    for (int i = 0; i < CHUNKS; i++) {
      revisions.add(bench.etcd.put("key", "value " + i));
      bench.catchUp(recorder);
    }
    recorder.end();
    assertEquals(CHUNKS, bench.chain().chunks().size());
    return bench.chunkFiles();
  }

  /** Checks that the chain has this many chunks and reports why, and that this part is offered. */
  private void assertEndsAfter(int chunks, String why) throws Exception {
    Chain chain = bench.chain();
    assertEquals(chunks, chain.chunks().size());
    String message = chain.broken().orElseThrow().getMessage();
    assertTrue(message.contains(why), message);
    assertEquals(1, message.lines().count());
    Backups.Offer offer = bench.node().offers().newest().orElseThrow();
    if (chunks == 0) {
      assertEquals(base, offer.id());
    } else {
      long reach = revisions.get(chunks - 1);
      assertEquals(base + "@" + reach, offer.id());
      assertEquals(reach, offer.revision());
    }
    E2dException refused =
        assertThrows(
            E2dException.class,
            () ->
                bench
                    .node()
                    .offers()
                    .fetch(base + "@" + revisions.get(CHUNKS - 1), dir.resolve("f")));
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, refused.code());
    assertFalse(Files.exists(dir.resolve("f")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyAlteredByteIsFound(boolean encrypted) throws Exception {
    List<Path> files = chain(encrypted);
    List<Chunk> whole = bench.chain().chunks();
    byte[] good = Files.readAllBytes(files.get(2));
    int step = Math.max(1, good.length / 150);
    for (int i = 0; i < good.length; i += step) {
      byte[] bad = good.clone();
      bad[i] ^= 0x10;
      replace(files.get(2), bad);
      Chain chain = bench.chain();
      // Bytes that gzip does not use, such as a time stamp, may change without harm.
      if (chain.broken().isEmpty()) {
        assertFalse(encrypted, "byte " + i);
        assertEquals(whole, chain.chunks(), "byte " + i);
      } else {
        assertEquals(2, chain.chunks().size());
      }
    }
    byte[] bad = good.clone();
    bad[good.length / 2] ^= 1;
    replace(files.get(2), bad);
    assertEndsAfter(2, "");
    assertEquals("value 1", value(bench.fetched(base + "@" + revisions.get(1))));
  }

  private static String value(LiveEtcd.State state) {
    return state.keys().stream()
        .filter(kv -> kv.getKey().toStringUtf8().equals("key"))
        .findFirst()
        .orElseThrow()
        .getValue()
        .toStringUtf8();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyTruncationIsFound(boolean encrypted) throws Exception {
    List<Path> files = chain(encrypted);
    byte[] good = Files.readAllBytes(files.get(1));
    int step = Math.max(1, good.length / 100);
    for (int length = 0; length < good.length; length += step) {
      replace(files.get(1), Arrays.copyOf(good, length));
      assertEquals(1, bench.chain().chunks().size(), "cut to " + length);
    }
    replace(files.get(1), Arrays.copyOf(good, good.length - 1));
    assertEndsAfter(1, "are usable up to revision " + revisions.get(0) + " only");
  }

  @Test
  void changesAreDeletedWithTheirBackupAndNotBefore() throws Exception {
    chain(false);
    Instant later = Instant.now().plus(Duration.ofDays(2));
    try (Store store = bench.stores.open(bench.url())) {
      Catalog catalog = new Catalog(store, new CatalogCache());
      catalog.deleteOrphans(catalog.listing(), later);
      assertEquals(CHUNKS, bench.chunkFiles().size());
      store.delete(catalog.names().sidecar(base));
      catalog.deleteOrphans(catalog.listing(), Instant.now());
      assertEquals(CHUNKS, bench.chunkFiles().size());
      catalog.deleteOrphans(catalog.listing(), later);
      assertEquals(List.of(), bench.chunkFiles());
    }
  }

  @Test
  void deletingAChainLeavesTheOthers() throws Exception {
    chain(false);
    bench.etcd.put("key", "again");
    bench.backup();
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "later");
    bench.catchUp(recorder);
    recorder.end();
    List<Path> others =
        bench.chunkFiles().stream().filter(f -> !f.getParent().endsWith(base)).toList();
    try (Store store = bench.stores.open(bench.url())) {
      new Catalog(store, new CatalogCache()).deleteChain(base);
    }
    assertEquals(others, bench.chunkFiles());
    assertTrue(bench.chain().hasChunks());
  }

  @Test
  void aMissingChunkEndsTheChain() throws Exception {
    Files.delete(chain(false).get(1));
    assertEndsAfter(1, "chunk 2 is missing");
  }

  @Test
  void withoutTheFirstChunkOnlyTheBackupIsRestored() throws Exception {
    Files.delete(chain(false).get(0));
    assertEndsAfter(0, "chunk 1 is missing");
  }

  @Test
  void exchangedChunksAreFound() throws Exception {
    List<Path> files = chain(true);
    byte[] second = Files.readAllBytes(files.get(1));
    replace(files.get(1), Files.readAllBytes(files.get(2)));
    replace(files.get(2), second);
    assertEndsAfter(1, "is not the chunk that follows revision " + revisions.get(0));
  }

  @Test
  void aChunkOfAnotherChainIsFound() throws Exception {
    List<Path> files = chain(true);
    byte[] foreign = Files.readAllBytes(files.get(3));
    bench.etcd.put("key", "again");
    String second = bench.backup();
    Recorder recorder = bench.recorder();
    revisions.set(0, bench.etcd.put("key", "later"));
    bench.catchUp(recorder);
    recorder.end();
    base = second;
    Path own =
        bench.chunkFiles().stream()
            .filter(f -> f.getParent().endsWith(second))
            .findFirst()
            .orElseThrow();
    replace(own, foreign);
    Chain chain = bench.chain();
    assertEquals(0, chain.chunks().size());
    assertTrue(chain.broken().orElseThrow().getMessage().contains("is not the chunk that follows"));
  }

  @Test
  void aChunkWithoutItsEncryptionIsFound() throws Exception {
    Path last = chain(true).get(3);
    byte[] unencrypted;
    try (InputStream in = Files.newInputStream(last);
        InputStream opened = SampleSnapshots.keys().open(SealFormat.SEALED, last.toString(), in)) {
      unencrypted = opened.readAllBytes();
    }
    replace(last, unencrypted);
    assertEndsAfter(3, "is not encrypted");
  }

  private static void replace(Path file, byte[] bytes) throws IOException {
    Path fresh = file.resolveSibling(".fresh");
    Files.write(fresh, bytes);
    Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }
}
