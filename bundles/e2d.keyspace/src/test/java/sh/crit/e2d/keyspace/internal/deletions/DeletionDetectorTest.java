package sh.crit.e2d.keyspace.internal.deletions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.keyspace.internal.keys.KeyText;

class DeletionDetectorTest {
  private static final String SHOP = "/registry/namespaces/shop";
  private static final String TERMINATING = "k8s\0 shop \n\013Terminating";
  private static final String WIDGETS =
      "/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com";

  @TempDir Path dir;
  private DeletionsFile.Content state = new DeletionsFile.Content();
  private long revision = 1;
  private long now;
  private Runnable churn = () -> {};

  private void take(String key, long version, String value) {
    try {
      state.detector.between(now, now + 5000);
      state.detector.take(
          new KeyRecord(
              new Position(revision, 0), KeyText.parse(key), version == 0, 0, version, 0, 0),
          () -> Bytes.of(value));
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }

  private void write(String key, long version, String value) {
    revision++;
    take(key, version, value);
  }

  private void create(String pattern, int from, int to) {
    keys(pattern, from, to).forEach(key -> write(key, 1, ""));
  }

  private void delete(String pattern, int from, int to) {
    keys(pattern, from, to).forEach(key -> write(key, 0, ""));
  }

  private void deleteAtOnce(String pattern, int from, int to) {
    revision++;
    keys(pattern, from, to).forEach(key -> take(key, 0, ""));
  }

  private static Stream<String> keys(String pattern, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> pattern.replace("#", Integer.toString(i)));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i += 5) {
      churn.run();
      state.detector.between(now, now + 5000);
      state.detector.settle();
      now += 5000;
    }
  }

  private void restart() {
    DeletionsFile file = new DeletionsFile(dir.resolve("deletions.json"));
    file.write(state);
    state = file.read();
  }

  /** Compares the number of keys and the arguments of the command, the newest first. */
  private void assertFound(String... expected) {
    pass(180);
    assertEquals(
        List.of(expected),
        state.views().stream()
            .map(each -> each.keys() + each.command().replace("e2d undelete", ""))
            .toList());
    assertTrue(state.views().stream().allMatch(MassDeletionView::ended));
  }

  /** Queues whose backlogs come and go, keys that replace old ones, rollouts and jobs. */
  private void beginChurn(int seed) {
    Random random = new Random(seed);
    List<Runnable> all =
        List.of(
            queue("/app/queue/#", random),
            queue("/tasks/#/state", random),
            queue("job:#", random),
            queue("/registry/pods/blog/web-#", random),
            queue("/registry/jobs/mail/#", random),
            turnover("/app/log/#/line", random),
            turnover("/registry/configmaps/ci/run-#", random));
    churn = () -> all.forEach(Runnable::run);
  }

  private Runnable queue(String pattern, Random random) {
    int[] ends = new int[2];
    return () -> {
      int tail = ends[1] + random.nextInt(random.nextInt(150) == 0 ? 1500 : 4);
      create(pattern, ends[1], tail);
      int head = Math.min(tail, ends[0] + random.nextInt(80));
      delete(pattern, ends[0], head);
      ends[0] = head;
      ends[1] = tail;
    };
  }

  private Runnable turnover(String pattern, Random random) {
    int[] next = {0, 1_000_000};
    return () -> {
      for (int i = random.nextInt(20); i > 0; i--) {
        int version = random.nextInt(2);
        write(pattern.replace("#", Integer.toString(next[version]++)), version, "");
      }
    };
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("e2d.deletions.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void churnIsNoEventAndHidesNone(int seed) {
    beginChurn(seed);
    pass(2000);
    restart();
    pass(2000);
    delete("/registry/pods/blog/old-#", 0, 800);
    assertFound();

    long script = revision;
    for (int i = 0; i < 400; i += 20) {
      delete("/app/users/#/name", i, i + 20);
      pass(5);
    }
    long range = revision;
    deleteAtOnce("/app/config/#", 0, 150);
    long namespace = revision;
    deleteShop(TERMINATING);
    assertFound(
        "1204 --namespace shop --at " + namespace,
        "150 --prefix /app/config/ --at " + range,
        "400 --prefix /app/users/ --at " + script);
  }

  private void deleteShop(String marked) {
    write(SHOP, 2, marked);
    pass(5);
    delete("/registry/pods/shop/#", 0, 203);
    write(SHOP, 3, marked);
    pass(90);
    restart();
    delete("/registry/configmaps/shop/#", 0, 600);
    delete("/registry/ipaddresses/#", 0, 200);
    delete("/registry/services/specs/shop/#", 0, 400);
    pass(5);
    write(SHOP, 0, "");
  }

  @Test
  void aNamespaceBeginsWithItsMarkAndNotWithALabel() {
    write(SHOP, 2, "k8s\0 Terminating \n\006Active");
    deleteShop(TERMINATING);
    assertFound("1204 --namespace shop --at 2");
    assertEquals(
        "1,204 keys of the namespace «shop» were deleted between 1970-01-01T00:00:00Z and 1970-01-01T00:01:45Z",
        state.views().get(0).summary());
  }

  @Test
  void anEncryptedNamespaceBeginsWithItsFirstChangeAfterTheLastCreation() {
    write(SHOP, 2, "k8s:enc:");
    create("/registry/configmaps/shop/#", 0, 600);
    deleteShop("k8s:enc:");
    assertFound("1204 --namespace shop --at 602");
  }

  @Test
  void aNamespaceThatIsDeletedInRangesIsOneEvent() {
    deleteAtOnce("/registry/jobs/shop/#", 0, 20);
    deleteAtOnce("/registry/pods/shop/#", 0, 300);
    pass(15);
    deleteAtOnce("/registry/secrets/shop/#", 0, 150);
    write(SHOP, 0, "");
    assertFound("471 --namespace shop --at 1");
  }

  @Test
  void anUnusedNamespaceIsNoEvent() {
    write(SHOP, 2, TERMINATING);
    delete("/registry/configmaps/shop/#", 0, 2);
    write(SHOP, 0, "");
    assertFound();
  }

  @Test
  void aDefinitionWithObjectsInManyNamespacesIsOneEvent() {
    write(WIDGETS, 2, "{\"deletionTimestamp\":{\"type\":\"string\"}}");
    write(WIDGETS, 3, "{\"deletionTimestamp\":\"2026\"}");
    keys("/registry/example.com/widgets/n#/", 0, 20).forEach(each -> delete(each + "#", 0, 150));
    write(WIDGETS, 0, "");
    assertFound("3001 --resource widgets.example.com --at 2");
  }

  @Test
  void objectsWithoutAMarkGetTheNarrowestScope() {
    keys("/registry/secrets/n#/", 0, 5).forEach(each -> delete(each + "#", 0, 200));
    pass(60);
    delete("/registry/secrets/shop/#", 0, 200);
    delete("/registry/deployments/shop/#", 0, 200);
    pass(60);
    create("/registry/secrets/blog/s#", 0, 100);
    delete("/registry/secrets/blog/s#", 0, 100);
    assertFound(
        "100 --prefix /registry/secrets/blog/ --at 1501",
        "400 --namespace shop --at 1001",
        "1000 --resource secrets --at 1");
  }

  @Test
  void aMillionKeysInOneRevisionAreOneEvent() {
    deleteAtOnce("/users/#/name", 0, 1_000_000);
    assertFound("1000000 --prefix /users/ --at 1");
  }

  @Test
  void memoryDoesNotGrowWithTheNumberOfDirectories() throws IOException {
    create("/new/#/name", 0, 20_000);
    delete("/users/#/name", 0, 20_000);
    restart();
    assertTrue(Files.size(dir.resolve("deletions.json")) < 1 << 19);
    assertFound("20000 --prefix /users/ --at 20001");
  }

  @Test
  void transactionsInARowAreOneEvent() {
    for (int i = 0; i < 1000; i += 128) {
      deleteAtOnce("/app/a/#", i, i + 128);
      pass(10);
    }
    deleteAtOnce("/app/b/#", 0, 100);
    deleteAtOnce("/app/c/#", 0, 6);
    assertFound("1130 --prefix /app/ --at 1");
  }

  @Test
  void keysThatCameBackAreAnEventEachTime() {
    for (int i = 0; i < 3; i++) {
      create("/app/#", 0, 100);
      deleteAtOnce("/app/#", 0, 100);
    }
    assertFound(
        "100 --prefix /app/ --at 303",
        "100 --prefix /app/ --at 202",
        "100 --prefix /app/ --at 101");
  }

  @Test
  void theBatchesOfAQueueBecomeRoutine() {
    for (int i = 0; i < 50; i++) {
      create("/batch/" + i + "/#", 0, 100);
      deleteAtOnce("/batch/" + i + "/#", 0, 100);
      pass(10);
    }
    assertFound("100 --prefix /batch/1/ --at 202", "100 --prefix /batch/0/ --at 101");
  }

  @Test
  void aBacklogIsRememberedWhateverHappensBesideIt() {
    create("/app/queue/#", 0, 500);
    create("/tasks/#/state", 0, 2000);
    deleteAtOnce("/app/config/#", 0, 500);
    delete("/app/queue/#", 0, 500);
    assertFound("500 --prefix /app/config/ --at 2501");
  }

  @Test
  void straysNeitherWidenNorBackdateAnEvent() {
    delete("/app/users/old", 0, 1);
    pass(15);
    delete("/app/other/#", 0, 3);
    delete("/app/users/#", 0, 100);
    deleteAtOnce("/few/#", 0, 99);
    assertFound("100 --prefix /app/users/ --at 5");
  }

  @Test
  void anyBytesGiveAHarmlessCommand() {
    deleteAtOnce("-'$(id) \\xff\n»#", 0, 100);
    pass(60);
    restart();
    deleteAtOnce("#", 0, 100);
    assertFound(
        "100 --all --at 2", "100 --prefix '\\x2d\\x27$(id)\\x20\\xff\\x0a\\xc2\\xbb' --at 1");
    assertFalse(KeyNames.hide(state.views().get(1).summary()).contains("(id)"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{\"detec", "{\"detector\":{\"ended\":[{}]}}", "{\"format\":2}"})
  void anUnreadableFileIsANewBeginning(String text) throws IOException {
    state = new DeletionsFile(Files.writeString(dir.resolve("damaged"), text)).read();
    deleteAtOnce("/app/#", 0, 100);
    assertFound("100 --prefix /app/ --at 1");
  }
}
