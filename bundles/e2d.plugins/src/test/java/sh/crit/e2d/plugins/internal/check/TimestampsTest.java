package sh.crit.e2d.plugins.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.Timestamp;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.plugins.internal.Jar;

/** Timestamps of signatures. */
class TimestampsTest {
  private final Instant earlier =
      Instant.now().minus(Duration.ofDays(10)).truncatedTo(ChronoUnit.SECONDS);

  private final TestSigner ca = TestSigner.ca("CN=authority");
  private final TestSigner late = ca.issue("CN=late", -1);
  private final TestSigner clock = ca.issueClock("CN=clock");
  @TempDir Path dir;

  private String result(TestSigner stamping, Instant time) throws IOException {
    Path unsigned = Jar.bundle("a.b", "1.0.0").text("x/y", "z").write(dir.resolve("unsigned.jar"));
    Path pem = Files.writeString(dir.resolve("signers.pem"), ca.pem());
    try (ClockServer server = new ClockServer(stamping, time)) {
      Path jar = late.sign(unsigned, dir.resolve("signed.jar"), server.uri());
      CheckResult result =
          new JarCheck(dir.resolve("copies"), new PluginPlatform(Map.of(), List.of(), 17))
              .check(jar, Optional.of(Signers.of(pem, Clock.systemUTC())));
      return result instanceof CheckResult.Refused refused ? refused.reason() : "accepted";
    }
  }

  @Test
  void acceptsATimestampFromBeforeTheExpiry() throws Exception {
    assertEquals("accepted", result(clock, earlier));
  }

  @Test
  void rejectsATimestampFromAfterTheExpiry() throws Exception {
    String result = result(clock, Instant.now());

    assertTrue(result.contains("CN=late, whose certificate"), result);
    assertTrue(result.contains("has expired on " + late.until() + "; sign it again"), result);
  }

  @Test
  void ignoresATimestampOfAnUntrustedSigner() throws Exception {
    String result = result(TestSigner.ca("CN=stranger").issueClock("CN=their clock"), earlier);

    assertTrue(result.contains("and has no timestamp that is trusted"), result);
  }

  private Optional<Instant> stamped(TestSigner by, Instant time, TestSigner trusted) {
    return new Timestamps(trusted.chain())
        .of(new CodeSigner(late.path(), new Timestamp(Date.from(time), by.path())));
  }

  @Test
  void timestampNeedsACertificateForTimestamps() {
    assertEquals(Optional.of(earlier), stamped(clock, earlier, ca));
    assertEquals(Optional.empty(), stamped(ca.issue("CN=x", 30), earlier, ca));
    assertEquals(Optional.empty(), stamped(clock, earlier, TestSigner.ca("CN=other")));
    Instant beyond = Instant.now().plus(Duration.ofDays(31));
    assertEquals(Optional.empty(), stamped(clock, beyond, ca));
    assertEquals(
        Optional.empty(), new Timestamps(ca.chain()).of(new CodeSigner(late.path(), null)));
  }
}
