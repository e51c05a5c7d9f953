package sh.crit.e2d.vitals.internal.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Progress;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics.Reaction;

/** Small programs stand for an etcd that gives no status. */
class ProgressMeterTest implements ProgressMeter.Asker {
  @TempDir Path dir;
  private Process process;
  private ProgressMeter meter;
  private Reaction reaction = Reaction.SILENCE;
  private Reaction lasting = Reaction.SILENCE;
  private long now;
  private Optional<MemberStatus> status = Optional.empty();

  @Override
  public Optional<MemberStatus> status() {
    now += status.isPresent() ? 1000 : 0;
    return status;
  }

  @Override
  public Reaction reaction() {
    now += 3000;
    return reaction;
  }

  @Override
  public Reaction lastingReaction() {
    now += 3000;
    return lasting;
  }

  @AfterEach
  void end() {
    process.destroyForcibly().onExit().join();
  }

  private void watch(String script) throws IOException {
    process = new ProcessBuilder("sh", "-c", "echo; " + script).start();
    assertEquals('\n', process.getInputStream().read());
    meter = new ProgressMeter(process.toHandle(), dir.resolve("snap"), this, () -> now);
  }

  private Progress measure() {
    meter.measure(List.of());
    return meter.progress();
  }

  private void awaitIdle() {
    await().pollInSameThread().until(() -> measure().idleMillis() >= 6000);
  }

  @Test
  void anErrorOrOurOwnFailureEndsTheSilence() throws IOException {
    watch("read line");
    awaitIdle();
    reaction = Reaction.UNKNOWN;
    assertEquals(Measurements.UNKNOWN, measure().silentMillis());
    reaction = Reaction.SILENCE;
    assertEquals(3000, measure().silentMillis());
    reaction = Reaction.ANSWER;
    assertEquals(0, measure().silentMillis());
  }

  @Test
  void aSnapshotThatArrivesSlowlyIsWork() throws IOException {
    watch("read line");
    awaitIdle();
    Files.writeString(Files.createDirectory(dir.resolve("snap")).resolve("tmp1"), "a few bytes");
    assertEquals(0, measure().idleMillis());
  }

  private void tell(long index, long applied) {
    status =
        Optional.of(
            new MemberStatus(
                1, 1, 2, 1, index, 1, 1, false, "3.5.30", List.of(), "", "", 1, 0, applied));
  }

  @Test
  void aMemberThatAnswersButAppliesNothingIsUnreachable() throws IOException {
    watch("read line");
    tell(9, 9);
    measure();
    assertEquals(0, measure().silentMillis(), "there is nothing to apply");
    tell(12, 9);
    awaitIdle();
    tell(15, 10);
    assertEquals(0, measure().silentMillis());
  }

  @Test
  void writingALogIsNoWork() throws IOException {
    Path log = Files.createDirectory(dir.resolve("wal")).resolve("log");
    watch("while read line; do echo $line >> " + log + "; sync " + log + "; echo; done");
    await()
        .pollInSameThread()
        .until(() -> {
          process.getOutputStream().write("entry\n".getBytes(UTF_8));
          process.getOutputStream().flush();
          return process.getInputStream().read() == '\n' && measure().idleMillis() >= 6000;
        });
  }

  @Test
  void withoutAnyConnectionALogThatIsNotAppliedShowsAHang() throws IOException {
    Path log = Files.createDirectory(dir.resolve("wal")).resolve("log");
    watch("ulimit -n 100; echo; read line");
    assertEquals('\n', process.getInputStream().read());
    for (int i = 0; i < 9; i++) {
      assertEquals(Measurements.UNKNOWN, measure().silentMillis());
    }
    await()
        .pollInSameThread()
        .until(() -> {
          Files.writeString(log, "an entry");
          return measure().idleMillis() >= 10_000;
        });
    assertTrue(meter.progress().served());
  }

  @Test
  void theLimitOfFilesExplainsOnlyThatNoRequestIsTaken() throws IOException {
    watch("ulimit -n 100; echo; read line");
    assertEquals('\n', process.getInputStream().read());
    assertEquals(100, measure().reachedFileLimit());
    assertEquals(Measurements.UNKNOWN, meter.progress().silentMillis());
    lasting = Reaction.STUCK;
    awaitIdle();
  }

  @Test
  void computingHoldsTheIdleTimeAndEndsItOnlyWhenItLasts() throws IOException {
    watch("read line; echo; while :; do :; done");
    awaitIdle();
    process.getOutputStream().close();
    assertEquals('\n', process.getInputStream().read());
    measure();
    assertTrue(measure().idleMillis() >= 6000);
    await().pollInSameThread().until(() -> measure().idleMillis() == 0);
  }

  @Test
  void oldFiguresAreUnknown() throws IOException {
    watch("read line");
    awaitIdle();
    now += 20_000;
    assertEquals(Measurements.UNKNOWN, meter.progress().idleMillis());
  }

  @Test
  void aProcessThatComputesIsIdleOnlyWhenItIsSuspended() throws Exception {
    watch("while :; do :; done");
    measure();
    long idle = measure().idleMillis();
    assertTrue(measure().idleMillis() <= idle);
    assertEquals(
        0, new ProcessBuilder("kill", "-STOP", Long.toString(process.pid())).start().waitFor());
    reaction = Reaction.UNKNOWN;
    awaitIdle();
    assertFalse(meter.progress().answersPeers());
  }
}
