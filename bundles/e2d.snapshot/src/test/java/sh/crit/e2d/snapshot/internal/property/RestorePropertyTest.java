package sh.crit.e2d.snapshot.internal.property;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.property.Gateway.Keys;
import sh.crit.e2d.snapshot.internal.property.Gateway.Users;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;

/**
 * Random histories on real etcds, each with five losses and restores in a row. After each restore,
 * the keys, leases, users and revision are compared with what the clients had seen.
 */
@Tag("long")
class RestorePropertyTest {
  private static final Pattern COMMAND = Pattern.compile("e2d restore ([^\\s;]+)");

  @TempDir Path dir;
  private final JumpingClock clock = new JumpingClock();
  private final List<BackupEncoder> backups = new ArrayList<>();
  private final List<String> story = new ArrayList<>();
  private Random random;
  private boolean encrypted;
  private Path store;
  private SingleNode node;
  private ClusterModel model;
  private long highestSeen;

  private enum Loss {
    PLAIN,
    LATE_LISTING,
    DAMAGED_BACKUP,
    DAMAGED_CHUNK,
    /** The operator goes back to a backup of any earlier cluster. */
    ORDER
  }

  private record BackupEncoder(String id, ClusterModel of, long revision, Users users) {}

  static LongStream seeds() {
    long first = Long.getLong("e2d.restore.seed", 1);
    return LongStream.range(first, first + Long.getLong("e2d.restore.histories", 1));
  }

  @AfterEach
  void end() {
    node.close();
  }

  @ParameterizedTest(name = "-De2d.restore.seed={0}")
  @MethodSource("seeds")
  void whatComesBackIsWhatClientsHadSeen(long seed) throws Exception {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    encrypted = random.nextBoolean();
    store = Files.createDirectories(dir.resolve("store"));
    List<Loss> losses = new ArrayList<>(List.of(Loss.LATE_LISTING, Loss.DAMAGED_BACKUP));
    losses.add(Loss.values()[random.nextInt(Loss.values().length)]);
    losses.add(random.nextBoolean() ? Loss.PLAIN : Loss.DAMAGED_CHUNK);
    Collections.shuffle(losses, random);
    losses.add(2 + random.nextInt(3), Loss.ORDER);
    node = machine();
    node.startEtcd();
    try {
      for (Loss loss : losses) {
        story.add(loss.name());
        live();
        loseAndRestore(loss);
      }
    } catch (AssertionError e) {
      throw new AssertionError("seed %d, %s: %s".formatted(seed, story, e.getMessage()), e);
    }
  }

  private SingleNode machine() throws Exception {
    return new SingleNode(
        Files.createTempDirectory(dir, "node"), store, EtcdBinaries.provided(), clock, encrypted);
  }

  /** Users change before the second backup, after it, or not at all. */
  private void live() throws E2dException {
    RandomClients clients = new RandomClients(node, clock, random);
    model = clients.model;
    int usersChange = random.nextInt(4);
    for (int half = 0; half < 2; half++) {
      backups.add(new BackupEncoder(node.backUp(), model, model.revision(), model.users()));
      if (half == 0) {
        node.backups.start();
      }
      for (int step = 0; step < 4; step++) {
        clients.step();
      }
      if (usersChange == half) {
        clients.changeUsers();
      }
      clients.write();
      clients.settle();
    }
    if (random.nextInt(3) > 0) {
      clients.idle();
      clients.settle();
    }
    highestSeen = Math.max(highestSeen, model.revision());
  }

  private void loseAndRestore(Loss loss) throws Exception {
    BackupView newest = node.backups.service().list().get(0);
    node.close();
    clock.jump(random.nextBoolean() ? 24 : random.nextInt(900));
    node = machine();
    switch (loss) {
      case LATE_LISTING -> node.unlisted = lastChunks(1 + random.nextInt(2));
      case DAMAGED_CHUNK -> {
        for (String chunk : lastChunks(1)) {
          damage(store.resolve(chunk));
        }
      }
      case DAMAGED_BACKUP -> {
        damage(Path.of(URI.create(newest.url())));
        damage(store.resolve("etcd.snapshot"));
        backups.removeIf(backup -> backup.id().equals(newest.id()));
      }
      case PLAIN, ORDER -> {}
    }
    if (loss == Loss.ORDER) {
      BackupEncoder chosen = backups.get(random.nextInt(random.nextBoolean() ? backups.size() : 1));
      story.add(chosen.id());
      check(node.prepare(chosen.id(), true), chosen.of(), chosen.revision());
      assertEquals(chosen.users(), node.client.users());
    } else {
      restoreNewest(loss);
    }
    node.unlisted = Set.of();
  }

  /** Goes on as a node does that finds a backup damaged, and chooses if the operator has to. */
  private void restoreNewest(Loss loss) throws E2dException {
    boolean chosen = false;
    for (int attempt = 0; attempt < 5; attempt++) {
      try {
        BackupState.Offer offer = node.restorer.newest().orElseThrow();
        Ballot ballot = node.prepare(offer.id(), false);
        story.add(offer.id());
        check(ballot, model, offer.revision());
        checkNewest(offer.revision(), chosen, loss);
        return;
      } catch (E2dException e) {
        if (node.backups.offers().choice().filter(c -> c.required() && !c.made()).isPresent()) {
          chosen = true;
          checkWhole(node.backups.offers().choice().orElseThrow().newest().revision(), loss);
          choose(e.getMessage());
        } else if (e.code() != ErrorCode.SNAPSHOT_DAMAGED) {
          throw e;
        }
      }
    }
    throw new AssertionError("the restore tries the same again and again");
  }

  private void choose(String question) throws E2dException {
    assertFalse(question.contains("\n"), question);
    assertTrue(
        model.moments.values().stream().flatMap(m -> m.users().stream()).distinct().count() > 1,
        question);
    List<String> states = COMMAND.matcher(question).results().map(found -> found.group(1)).toList();
    story.add("chosen");
    node.restorer.release(states.get(random.nextInt(2) % states.size()));
  }

  private void checkNewest(long revision, boolean chosen, Loss loss) {
    if (!chosen) {
      assertEquals(model.users(), node.client.users(), "nobody was told of former users");
      checkWhole(revision, loss);
    } else if (revision < model.revision() && loss != Loss.DAMAGED_CHUNK) {
      assertTrue(
          model.moments.get(revision).users().contains(node.client.users()), "the safe choice");
    }
  }

  private void checkWhole(long newest, Loss loss) {
    assertTrue(loss == Loss.DAMAGED_CHUNK || newest == model.revision(), "writes are lost");
  }

  private void check(Ballot ballot, ClusterModel of, long revision) {
    node.startEtcd();
    Keys keys = node.client.keys();
    assertTrue(keys.revision() > highestSeen, keys.revision() + " follows " + highestSeen);
    of.check(
        revision,
        ballot.instead() != 0,
        Instant.ofEpochMilli(ballot.time()),
        keys,
        node.client.leases());
  }

  /** Returns the names of the last chunks after the two backups of the lost cluster. */
  private Set<String> lastChunks(int count) throws IOException {
    Set<String> names = new TreeSet<>();
    for (BackupEncoder backup : backups.subList(backups.size() - 2, backups.size())) {
      String chain = "etcd.snapshot.deltas/" + backup.id() + "/";
      try (Stream<Path> chunks = Files.list(Files.createDirectories(store.resolve(chain)))) {
        chunks
            .map(file -> chain + file.getFileName())
            .filter(name -> name.endsWith(".delta"))
            .sorted(Comparator.reverseOrder())
            .limit(count)
            .forEach(names::add);
      }
    }
    return names;
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length * 3 / 4] ^= 0x55;
    Files.write(file, bytes);
  }
}
