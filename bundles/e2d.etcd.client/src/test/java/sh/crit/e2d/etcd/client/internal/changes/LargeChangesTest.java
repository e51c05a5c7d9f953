package sh.crit.e2d.etcd.client.internal.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.options.GetOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.client.internal.TestClients;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Deletes more keys than fit one message, in an etcd that is a standby. */
@Tag("long")
class LargeChangesTest {
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final int KEYS = 600;

  @TempDir Path dir;
  private final ChannelPool channels = new ChannelPool(PemFiles.NONE);
  private final EtcdClient client = TestClients.of(PemFiles.NONE);
  private final EtcdStandby standby = client.standby(DEADLINE);
  private RealEtcd etcd;
  private String url;
  private UnaryCalls calls;

  @BeforeEach
  void fill() throws E2dException {
    etcd = new RealEtcd("n1", dir, "http");
    etcd.foundAlone("--max-txn-ops=100000", "--max-request-bytes=3000000").awaitServing();
    url = etcd.clientUrl;
    calls = new UnaryCalls("test", url, channels, DEADLINE);
    assertTrue(standby.setRole(url, state(), "standby", Optional.of(new Position(1, 0))));
    for (int from = 0; from < KEYS; from += 100) {
      apply(
          IntStream.range(from, from + 100)
              .<Change>mapToObj(i -> new Put(key(i), Bytes.of(""), 0, 0, 1))
              .toList());
    }
  }

  @AfterEach
  void stop() {
    channels.close();
    client.close();
    etcd.kill();
  }

  private static Bytes key(int number) {
    return Bytes.of("x".repeat(10_000) + (1000 + number));
  }

  private static List<Change> deletions(int step) {
    return IntStream.iterate(0, i -> i < KEYS, i -> i + step)
        .<Change>mapToObj(i -> new Delete(key(i)))
        .toList();
  }

  private State state() throws E2dException {
    return standby.read(List.of(url));
  }

  private List<Revision> next(List<Change> changes) throws E2dException {
    return List.of(new Revision(state().position().revision() + 1, Instant.EPOCH, changes));
  }

  private void apply(List<Change> changes) throws E2dException {
    standby.mirror(url).apply(state(), next(changes), Map.of());
  }

  private long count() throws E2dException {
    GetOption.Builder rest = GetOption.builder().withRange(ByteSequence.from(RevisionEncoder.ZERO));
    return calls.get(RevisionEncoder.string(key(0)), rest.withCountOnly(true)).getCount();
  }

  @Test
  void neighboursAreDeletedInOneRevisionThatIsAlsoReadFromFragments() throws Exception {
    long before = state().revision();
    apply(deletions(1));

    assertEquals(before + 1, state().revision());
    List<Change> watched = new ArrayList<>();
    try (WatchCall watch = WatchCall.open(url, channels, before + 1, DEADLINE)) {
      watch.connect(true);
      assertEquals(before + 1, watch.nextRevision());
      for (var next = watch.nextChange(); next.isPresent(); next = watch.nextChange()) {
        watched.add(next.get());
      }
      etcd.put("later", new byte[1]);
      assertEquals(before + 2, watch.nextRevision());
    }
    assertEquals(KEYS + 1, watched.size(), "with the position");
    assertEquals(deletions(1), watched.subList(0, KEYS));
  }

  @Test
  void anotherNodeCompletesScatteredDeletions() throws Exception {
    State before = state();
    MirrorStep failing =
        new MirrorStep(
            calls,
            before.roleRevision(),
            before.position(),
            answer -> {
              throw new CancellationException();
            });
    assertThrows(CancellationException.class, () -> failing.apply(next(deletions(2))));
    assertEquals(before.position(), state().position());
    assertTrue(standby.mirror(url).hasBegunNext());
    assertTrue(count() < KEYS && count() > KEYS / 2);
    assertEquals(Optional.empty(), standby.mirror(url).localChange(state()));

    apply(deletions(2));

    assertEquals(before.position().revision() + 1, state().position().revision());
    assertEquals(KEYS / 2, count());
    assertFalse(standby.mirror(url).hasBegunNext());
    List<Change> listed = new ArrayList<>();
    assertTrue(standby.changedAfter(url, before.revision(), listed::add));
    assertEquals(deletions(2), listed);
  }
}
