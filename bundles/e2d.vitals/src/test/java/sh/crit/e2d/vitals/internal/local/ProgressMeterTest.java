package sh.crit.e2d.vitals.internal.local;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.Vitals;
import sh.crit.e2d.api.model.Vitals.Progress;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;
import sh.crit.e2d.spi.etcd.EtcdStatistics.Reaction;

/** Small programs stand for an etcd that gives no status. */
class ProgressMeterTest implements ProgressMeter.Asker {
  @TempDir Path dir;
  private Process process;
  private ProgressMeter meter;
  private Reaction reaction = Reaction.SILENCE;
  private long now;

  @Override
  public Optional<MemberStatus> status() {
    return Optional.empty();
  }

  @Override
  public Reaction reaction() {
    now += 3000;
    return reaction;
  }

  @AfterEach
  void end() {
    process.destroyForcibly().onExit().join();
  }

  private void watch(String script) throws IOException {
    process = new ProcessBuilder("sh", "-c", "echo; " + script).start();
    assertEquals('\n', process.getInputStream().read());
    meter = new ProgressMeter(process.toHandle(), dir, this, () -> now);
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
    assertEquals(Vitals.UNKNOWN, measure().silentMillis());
    reaction = Reaction.SILENCE;
    assertEquals(3000, measure().silentMillis());
    reaction = Reaction.ANSWER;
    assertEquals(0, measure().silentMillis());
  }

  @Test
  void aSnapshotThatArrivesSlowlyIsWork() throws IOException {
    watch("read line");
    awaitIdle();
    Files.writeString(dir.resolve("tmp1"), "a few bytes");
    assertEquals(0, measure().idleMillis());
  }

  @Test
  void oldFiguresAreUnknown() throws IOException {
    watch("read line");
    awaitIdle();
    now += 20_000;
    assertEquals(Vitals.UNKNOWN, meter.progress().idleMillis());
  }

  @Test
  void aProcessThatComputesIsIdleOnlyWhenItIsSuspended() throws Exception {
    watch("while :; do :; done");
    measure();
    assertEquals(0, measure().idleMillis());

    assertEquals(
        0, new ProcessBuilder("kill", "-STOP", Long.toString(process.pid())).start().waitFor());
    reaction = Reaction.UNKNOWN;
    awaitIdle();
    assertFalse(meter.progress().answersPeers());
  }
}
