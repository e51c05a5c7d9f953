package sh.crit.e2d.vitals.internal.content;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.RealEtcd;

class DatabaseOriginTest {
  @TempDir Path dir;
  private NodeFiles files;
  private DatabaseOrigin origin;

  @BeforeEach
  void trustADatabase() throws IOException {
    files = new NodeFiles(dir);
    origin = new DatabaseOrigin(files);
    write("db");
    write("1-1.snap");
    origin.trust(origin.follow().orElseThrow());
    assertFalse(origin.mayBeCopy());
  }

  private Path write(String name) throws IOException {
    Path file = files.database().resolveSibling(name);
    DurableFile.replaceUnsynced(file, "");
    return file;
  }

  @Test
  void aCopyThatIsSeenInStepsIsNotTakenForASnapshotAndADefragmentation() throws IOException {
    Path received = write("2.snap.db");
    origin.follow();
    write("1-2.snap");
    origin.follow();
    Files.move(received, files.database(), StandardCopyOption.ATOMIC_MOVE);
    origin.follow();
    assertTrue(origin.mayBeCopy());
  }

  @Test
  void aComparisonSaysNothingAboutACopyThatArrivedMeanwhile() throws IOException {
    DatabaseOrigin.State compared = origin.follow().orElseThrow();
    write("1-2.snap");
    write("db");
    origin.trust(compared);
    assertTrue(origin.mayBeCopy());
  }

  @Test
  void aCopyAtThePreviousInodeIsNoticed() throws IOException {
    assumeTrue(Files.getFileStore(dir).supportsFileAttributeView("user"), "no extended attributes");
    write("1-2.snap");
    Files.getFileAttributeView(files.database(), UserDefinedFileAttributeView.class)
        .delete("e2d.id");
    assertTrue(origin.mayBeCopy());
  }

  @Test
  void aReceivedDatabaseThatEtcdDoesNotUseCostsNoVote() throws IOException {
    write("1.snap.db");
    origin.follow();
    assertFalse(origin.mayBeCopy());
  }

  @Test
  void aCopyThatLosesItsSnapshotsStaysACopy() throws IOException {
    Path snapshot = write("1-2.snap");
    write("db");
    origin.follow();
    Files.delete(snapshot);
    Files.delete(snapshot.resolveSibling("1-1.snap"));
    assertTrue(origin.mayBeCopy());
  }

  @Test
  void aTornOrLostRecordGivesNoVote() throws IOException {
    Files.write(files.trustedDatabase(), new byte[9]);
    assertTrue(origin.mayBeCopy());
    Files.delete(files.trustedDatabase());
    assertTrue(origin.mayBeCopy());
  }

  @Test
  @Tag("long")
  void onlyALeadersDatabaseMakesARealMemberACopy() {
    try (RealEtcd a = etcd("a");
        RealEtcd b = etcd("b");
        RealEtcd c = etcd("c")) {
      String all = String.join(",", a.initialMember(), b.initialMember(), c.initialMember());
      a.start("new", all);
      b.start("new", all).awaitServing();
      c.start("new", all).awaitServing();
      DatabaseOrigin real = new DatabaseOrigin(new NodeFiles(c.dataDir));
      real.follow();
      c.putMany("own", 150);
      await().until(() -> !real.follow().orElseThrow().snapshot().isEmpty());
      c.call("maintenance/defragment", "{}");
      real.follow();
      assertFalse(real.mayBeCopy());

      c.kill();
      // A leader keeps 5,000 entries for members that are behind.
      IntStream.range(0, 13)
          .mapToObj(i ->
              CompletableFuture.runAsync(
                  () -> a.putMany("missed", 400), work -> new Thread(work).start()))
          .toList()
          .forEach(CompletableFuture::join);
      c.start("existing", all).awaitServing();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> c.status().revision() == a.status().revision());
      c.kill();
      c.start("existing", all).awaitServing();
      assertTrue(real.mayBeCopy());

      real.trust(real.follow().orElseThrow());
      assertFalse(new DatabaseOrigin(new NodeFiles(c.dataDir)).mayBeCopy());
    }
  }

  private RealEtcd etcd(String name) {
    return new RealEtcd(name, dir, "http").with("--snapshot-count=100").with(RealEtcd.STEADY);
  }
}
