package sh.crit.e2d.itests.chaos.trial;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealingAuditTest {
  @TempDir Path dir;

  private static String decision(String member, int situation, String blamed, String step) {
    return "%s is sick member=\"%s\" round=\"7\" situation=\"%d\" status=\"RUNNING\" step=\"%s\"\n"
        .formatted(blamed, member, situation, step);
  }

  private Path log(String member) throws IOException {
    return Files.writeString(dir.resolve(member), decision(member, 23, "nobody", "none"));
  }

  @ParameterizedTest
  @CsvSource({
    "one-way, 20, other, 23, victim, 1, 0",
    "one-way, 20, other, 23, third, 0, 1",
    "one-way, 20, victim, 23, victim, 0, 1",
    "kill-appliance, 20, other, 23, victim, 0, 1",
    "freeze-etcd, 40, victim, 24, victim, 1, 0",
    "freeze-etcd, 11, victim, 24, victim, 0, 1",
    "freeze-etcd, 40, other, 24, other, 0, 1",
    "freeze-both, 40, victim, 24, victim, 0, 1",
    "isolate, 40, other, 25, victim, 0, 1",
    "corrupt, 40, victim, 26, victim, 0, 1",
    "isolate, 40, other, 16, victim, 0, 0"
  })
  void anActionIsJudgedOnceByTheFault(
      String fault, int seconds, String actor, int situation, String blamed, int right, int wrong)
      throws IOException {
    Path victim = log("victim");
    HealingAudit audit = new HealingAudit(List.of(log("other"), victim, dir.resolve("unstarted")));
    String line = decision(actor, situation, blamed, "act");
    for (String part : List.of(line.substring(0, 40), line.substring(40), "")) {
      Files.writeString(dir.resolve(actor), part, APPEND);
      audit.judge(fault, List.of(victim), Duration.ofSeconds(seconds));
    }
    assertEquals(right, audit.justified());
    assertEquals(wrong, audit.falseActions().size());
  }

  @Test
  void aLogInAnotherFormatDoesNotPass() throws IOException {
    HealingAudit audit = new HealingAudit(List.of(Files.writeString(dir.resolve("log"), "{}\n")));
    assertThrows(IllegalStateException.class, () -> audit.judge("slow", List.of(), Duration.ZERO));
  }
}
