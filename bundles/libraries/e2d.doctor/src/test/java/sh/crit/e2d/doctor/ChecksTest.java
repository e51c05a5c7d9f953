package sh.crit.e2d.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.testkit.net.FreePorts;

class ChecksTest {
  @TempDir Path dir;

  private final LinkChecks link =
      new LinkChecks(
          "n1",
          Timers.DEFAULT,
          "n2",
          Map.of(Port.GOSSIP, new HostPort("127.0.0.1", FreePorts.next())));

  @Test
  void aRefusalFailsOnlyWhereSomethingShouldListen() {
    assertEquals(Result.FAILED, link.network(port -> true).get(0).result());
    assertEquals(Result.UNCHECKED, link.network(port -> false).get(0).result());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void largePacketsCountWhenTheOtherKernelHasTakenThem() throws IOException {
    assertEquals(Result.PASSED, packetsInto(65_536));
    assertEquals(Result.FAILED, packetsInto(1));
  }

  private static Result packetsInto(int bufferBytes) throws IOException {
    try (ServerSocket hung = new ServerSocket()) {
      hung.setReceiveBufferSize(bufferBytes);
      hung.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      return PacketProbe.of(new HostPort("127.0.0.1", hung.getLocalPort()));
    }
  }

  @Test
  void roundTripsAreJudgedByTheTimers() {
    assertEquals(Result.PASSED, link.roundTrip(49).result());
    assertEquals(Result.WARNING, link.roundTrip(50).result());
    assertEquals(Result.FAILED, link.roundTrip(130).result());
    assertTrue(
        link.roundTrip(130)
            .remedy()
            .contains("heartbeat-interval: 300 and election-timeout: 3000"));
    assertEquals(
        Result.PASSED,
        new LinkChecks("n1", new Timers(300, 3000), "n2", link.ports()).roundTrip(130).result());
  }

  @Test
  void aSlowAnswerIsNoWrongClock() {
    assertEquals(Result.UNCHECKED, link.clock(Optional::empty).result());
    assertEquals(
        Result.UNCHECKED, link.clock(() -> Optional.of(new ClockOffset(-2_900, 10))).result());
    assertEquals(Result.PASSED, link.clock(() -> Optional.of(new ClockOffset(-3, 10))).result());
    assertEquals(
        "the clock of n2 is 2.5 s behind",
        link.clock(() -> Optional.of(new ClockOffset(-2_900, -2_500))).detail());
  }

  @Test
  void syncsAreJudgedByTheirMedianAndTheirTail() {
    assertEquals(Result.PASSED, withSlowSyncs(1));
    assertEquals(Result.WARNING, withSlowSyncs(2));
    assertEquals(Result.FAILED, withSlowSyncs(51));
  }

  private Result withSlowSyncs(int percent) {
    return new DiskCheck(dir, Timers.DEFAULT)
        .judge(
            "n1",
            dir,
            IntStream.range(0, 100).mapToObj(i -> Duration.ofMillis(i < percent ? 50 : 1)).toList())
        .result();
  }

  @Test
  void aDirectoryThatCannotBeWrittenFails() throws IOException {
    Path file = Files.createFile(dir.resolve("file"));
    assertEquals(
        Result.FAILED, new DiskCheck(file.resolve("data"), Timers.DEFAULT).run("n1").result());
  }

  @Test
  void memoryIsComparedWithTheQuota() throws IOException {
    LimitChecks limits = new LimitChecks("n1", dir, 7, "etcd");
    assertEquals(Result.UNCHECKED, limits.memory(1).result());
    Files.writeString(dir.resolve("meminfo"), "MemTotal: 2097152 kB\nMemAvailable: 1000000 kB\n");
    assertEquals(Result.PASSED, limits.memory(1L << 30).result());
    assertEquals(Result.WARNING, limits.memory(2L << 30).result());
    assertEquals(Result.WARNING, limits.memory(Long.MAX_VALUE).result());
    Files.writeString(dir.resolve("meminfo"), "MemTotal: 2097152 kB\nMemAvailable: 100000 kB\n");
    assertEquals(Result.FAILED, limits.memory(1L << 30).result());
  }

  @Test
  void theSoftLimitOfFilesCounts() throws IOException {
    LimitChecks limits = new LimitChecks("n1", dir, 7, "etcd");
    assertEquals(Result.UNCHECKED, limits.files().result());
    Files.createDirectories(dir.resolve("7/fd"));
    for (Map.Entry<Integer, Result> each :
        Map.of(150, Result.FAILED, 1024, Result.WARNING, 8192, Result.PASSED).entrySet()) {
      Files.writeString(
          dir.resolve("7/limits"), "Max open files   " + each.getKey() + "   65536   files\n");
      assertEquals(each.getValue(), limits.files().result());
    }
  }
}
