package sh.crit.e2d.snapshot.internal.incremental.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.Deadline;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.RestoreTerms.Replay;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.snapshot.internal.incremental.DeltaBench;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkCopies;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.storage.file.internal.FileStorage;

/** Tells damaged changes from a replay that went wrong for another reason. */
@Tag("long")
class ReplayerTest {
  @TempDir Path dir;
  private DeltaBench bench;
  private EtcdRestore.TemporaryEtcd temporary;
  private Point point;
  private long begin;
  private long lease;

  @BeforeEach
  void start() throws Exception {
    bench = new DeltaBench(dir, true);
    begin = bench.etcd.put("key", "before");
    String base = bench.backup();
    lease = bench.etcd.grant(3600);
    bench.etcd.put("lock", "held", lease);
    bench.etcd.put("key", "after");
    Recorder recorder = bench.recorder();
    bench.catchUp(recorder);
    recorder.end();
    point = new Point(bench.chain(), begin + 2, true);
    boolean hashed = bench.node().offers().fetch(base, dir.resolve("base")).hashed();
    temporary = bench.restore.temporary(dir.resolve("base"), hashed, dir.resolve("scratch"));
  }

  @AfterEach
  void stop() {
    temporary.close();
    bench.close();
  }

  private ErrorCode failureOf(LongConsumer progress) throws E2dException {
    Replayer replayer = new Replayer(bench.chunks(), new ChunkCopies(bench.chunks()));
    TemporaryEtcdReplay inEtcd =
        new TemporaryEtcdReplay(replayer, bench.client.cluster(), bench.client.changes());
    try (Store store = new FileStorage().open(bench.url())) {
      return assertThrows(
              E2dException.class,
              () ->
                  inEtcd.replay(
                      new Replayer.Job(store, point, dir, Replay.LATEST_TTL, progress),
                      temporary.endpoint(),
                      () -> true))
          .code();
    }
  }

  /** When a lease runs out, etcd revokes it in the same way. */
  @Test
  void aLeaseThatEndsDuringTheReplayIsNoDamage() throws Exception {
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      var leases =
          LeaseGrpc.newBlockingStub(
              channels
                  .open(temporary.endpoint(), Deadline.after(Duration.ofSeconds(20)))
                  .channel());
      LongConsumer stall =
          revision -> {
            if (revision == begin + 1) {
              leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
            }
          };

      assertEquals(ErrorCode.REFUSED_FOR_NOW, failureOf(stall));
    }
  }

  @Test
  void aPlainChunkInPlaceOfTheCheckedOneDoesNotCount() throws Exception {
    Path file = bench.chunkFiles().get(0);
    try (var sealed = Files.newInputStream(file);
        var plain = SampleSnapshots.keys().open(SealFormat.SEALED, "chunk", sealed)) {
      Files.write(file, plain.readAllBytes());
    }
    List<Long> told = new ArrayList<>();

    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, failureOf(told::add));
    assertEquals(begin, told.get(told.size() - 1));
  }
}
