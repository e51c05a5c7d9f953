package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogMemoryTest {
  @Test
  void keepsTheLastEntriesWithinItsRoom() {
    LogMemory memory = new LogMemory();
    for (int i = 0; i < 100; i++) {
      memory.add("entry " + i + " ".repeat(300_000) + "\n");
    }

    List<String> kept = memory.text().lines().map(String::strip).toList();

    assertEquals(IntStream.range(85, 100).mapToObj(i -> "entry " + i).toList(), kept);
  }
}
