package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;

@Tag("long")
class BlockedLogIT {

  @TempDir Path dir;

  @Test
  @SuppressWarnings("try") // The pipe only has to stay open.
  void aNodeWhoseOutputNobodyReadsStartsRestartsItsEtcdSaysSoAndStops() throws IOException {
    String pipe = dir.resolve("output.log").toString();
    Commands.attempt(List.of("mkfifo", pipe)).orFail();
    try (RandomAccessFile reader = new RandomAccessFile(pipe, "rw");
        Node node = Node.of(dir, Loopback.free(), "")) {
      // Fails when the pipe is full.
      assertEquals(
          1,
          Commands.attempt(List.of("dd", "if=/dev/zero", "of=" + pipe, "oflag=nonblock")).exit());
      node.run();
      long first = node.awaitServing(1).get("etcdPid").getAsLong();
      node.put("key", "value");

      node.killEtcd();

      node.awaitStatus(
          "to restart etcd", status -> isOther(status.get("etcdPid").getAsLong(), first));
      node.awaitServing(1);
      assertEquals("value", node.get("key"));
      node.awaitStatus(
          "to warn", status -> status.get("warnings").toString().contains("the log is blocked"));
      assertTrue(node.ask("health").orFail().contains("\"loops\""));
      node.jvm().orElseThrow().destroy();
      assertEquals(0, node.awaitExit());
      assertTrue(node.etcd().isEmpty());
    }
  }

  private static boolean isOther(long pid, long first) {
    return pid != 0 && pid != first;
  }
}
