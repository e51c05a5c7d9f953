package sh.crit.e2d.snapshot.internal.incremental;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Channel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.Deadline;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.snapshot.Replication.Changes;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkReader;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.storage.file.internal.FileStorage;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** The way of changes from a real etcd through chunks into a restore, and into a standby. */
final class ChangePath implements AutoCloseable {
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  final DeltaBench bench;
  final EtcdStandby.Mirror mirror;
  private final ChannelPool channels = new ChannelPool(PemFiles.NONE);
  private final Map<String, Channel> byUrl = new HashMap<>();
  private final RealEtcd second;
  private final EtcdStandby standby;
  private final Recorder recorder;
  private final Chains chains;

  /** The standby takes no request of more than 4 MB. */
  ChangePath(Path dir) throws Exception {
    second = new RealEtcd("standby", Files.createDirectories(dir.resolve("standby")), "http");
    second.foundAlone("--max-txn-ops=100000000", "--max-request-bytes=4000000");
    bench = new DeltaBench(dir, true);
    long begin = bench.etcd.put("/_e2d/own", "of the primary");
    bench.backup();
    recorder = bench.recorder();
    chains = new Chains(bench.chunks());
    standby = bench.client.standby(PATIENCE);
    mirror = newMirror();
    second.awaitServing().put("/_e2d/own", new byte[1]);
    assertTrue(
        standby.setRole(
            second.clientUrl, state(), "standby", Optional.of(new EtcdStandby.Position(begin, 0))));
  }

  static RequestOp put(String key, String value, long lease) {
    return put(LiveEtcd.putting(key, value, lease).toBuilder());
  }

  static RequestOp put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  static RequestOp delete(String key, String end) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end)))
        .build();
  }

  /** Nests operations, so that any number of them passes etcd's limit of 128. */
  static RequestOp nested(List<RequestOp> operations) {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    if (operations.size() <= 25) {
      all.addAllSuccess(operations);
    } else {
      int share = (operations.size() + 19) / 20;
      for (int i = 0; i < operations.size(); i += share) {
        all.addSuccess(nested(operations.subList(i, Math.min(i + share, operations.size()))));
      }
    }
    return RequestOp.newBuilder().setRequestTxn(all).build();
  }

  /** Sends one transaction to the primary. */
  void send(RequestOp... operations) throws E2dException {
    kv(bench.etcd.url).txn(TxnRequest.newBuilder().addAllSuccess(List.of(operations)).build());
  }

  private Channel channel(String url) throws E2dException {
    if (!byUrl.containsKey(url)) {
      byUrl.put(url, channels.open(url, Deadline.after(Duration.ofSeconds(20))).channel());
    }
    return byUrl.get(url);
  }

  private KVGrpc.KVBlockingStub kv(String url) throws E2dException {
    return KVGrpc.newBlockingStub(channel(url));
  }

  EtcdStandby.Mirror newMirror() {
    return standby.mirror(second.clientUrl);
  }

  EtcdStandby.State state() throws E2dException {
    return standby.read(List.of(second.clientUrl));
  }

  /** Stores all that the primary has. */
  void record() throws E2dException {
    long wanted = bench.client.cluster().status(bench.etcd.url, PATIENCE).revision();
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          recorder.turn(true);
          assertEquals(0, bench.backupsWanted, () -> "the chain has ended: " + bench.told);
          return recorded() >= wanted;
        });
  }

  private long recorded() throws E2dException {
    return chain().reach();
  }

  /** Checks each chunk only once. */
  Chain chain() throws E2dException {
    try (Catalog catalog = new Catalog(new FileStorage().open(bench.url()), new CatalogCache())) {
      return chains.follow(catalog, catalog.listing().best().orElseThrow());
    }
  }

  Changes read(Chunk chunk) throws E2dException {
    Changes changes = new Changes(new ArrayList<>(), new HashMap<>());
    ChunkReader.Sink sink =
        new ChunkReader.Sink() {
          @Override
          public void revision(Revision revision) {
            changes.revisions().add(revision);
          }

          @Override
          public void lease(long id, long ttlSeconds) {
            // Nobody keeps the leases of this standby alive.
            changes.ttls().put(id, 3600L);
          }
        };
    try (Store store = new FileStorage().open(bench.url())) {
      bench.chunks().read(store, chunk.object(), sink);
    }
    return changes;
  }

  /** The standby has the keys that the primary had at a revision, and its own ones untouched. */
  void assertMirrored(long revision, String context) throws E2dException {
    assertEquals(revision, state().position().revision(), context);
    assertEquals(keys(bench.etcd.url, revision), keys(second.clientUrl, 0), context);
    RangeRequest own =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/_e2d/own")).build();
    assertEquals(2, kv(second.clientUrl).range(own).getKvs(0).getModRevision(), context);
  }

  private List<KeyValue> keys(String url, long revision) throws E2dException {
    RangeRequest all =
        RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setRevision(revision).build();
    return kv(url).range(all).getKvsList().stream()
        .filter(key -> !key.getKey().startsWith(ByteString.copyFromUtf8("/_e2d")))
        .map(key -> key.toBuilder().clearCreateRevision().clearModRevision().build())
        .toList();
  }

  /** etcd's hash covers every change of the history, and its place within its revision. */
  void assertRestored(String context) throws Exception {
    Path data = bench.dir.resolve("restored");
    String id = chain().base().id() + "@" + recorded();
    bench.node().service().unpack(id, null, data, line -> {});
    try (EtcdRestore.TemporaryEtcd temporary =
        bench.restore.temporary(data.resolve("member/snap/db"), false, bench.dir.resolve("look"))) {
      HashKVResponse expected = hash(bench.etcd.url);
      HashKVResponse found = hash(temporary.endpoint());
      assertEquals(expected.getHeader().getRevision(), found.getHeader().getRevision(), context);
      assertEquals(expected.getHash(), found.getHash(), context);
    }
  }

  private HashKVResponse hash(String url) throws E2dException {
    return MaintenanceGrpc.newBlockingStub(channel(url)).hashKV(HashKVRequest.getDefaultInstance());
  }

  @Override
  public void close() {
    recorder.end();
    channels.close();
    bench.client.close();
    bench.close();
    second.close();
  }
}
