package sh.crit.e2d.testkit.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** etcd's own client, as an independent check. */
public final class Etcdctl {
  private Etcdctl() {}

  /** Runs etcdctl against one member; fails the test unless it succeeds. */
  public static String run(String endpoint, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    line.add(EtcdBinaries.provided().directory().resolve("etcdctl").toString());
    line.add("--endpoints=" + endpoint);
    line.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    line.addAll(List.of(arguments));
    Path complaints = Files.createTempFile("etcdctl", ".err");
    try {
      ProcessBuilder builder = new ProcessBuilder(line).redirectError(complaints.toFile());
      builder.environment().keySet().removeIf(key -> key.startsWith("ETCD"));
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new AssertionError(line + ": " + output + Files.readString(complaints));
      }
      return output;
    } finally {
      Files.delete(complaints);
    }
  }
}
