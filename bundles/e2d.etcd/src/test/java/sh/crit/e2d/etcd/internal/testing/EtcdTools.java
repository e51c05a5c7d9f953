package sh.crit.e2d.etcd.internal.testing;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;

/** etcd's own programs, as an independent check. */
public final class EtcdTools {
  private EtcdTools() {}

  /** The state of a member's keys according to etcdctl. */
  public record Content(long revision, long compactRevision, long hash) {}

  /** Whether the provided etcd has etcdutl, and so can raise a revision. */
  public static boolean hasEtcdutl() {
    return Files.isExecutable(EtcdBinaries.provided().directory().resolve("etcdutl"));
  }

  /** Runs etcdctl against one member; fails the test unless it succeeds. */
  public static String etcdctl(String endpoint, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    line.add(EtcdBinaries.provided().directory().resolve("etcdctl").toString());
    line.add("--endpoints=" + endpoint);
    line.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    PemFiles own = OwnEtcds.at(endpoint, PemFiles.NONE);
    if (!own.equals(PemFiles.NONE)) {
      line.addAll(
          List.of("--cacert=" + own.caCert(), "--cert=" + own.cert(), "--key=" + own.key()));
    }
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

  /** Saves a snapshot, which ends with etcd's hash. */
  public static Path snapshot(String endpoint, Path file) throws IOException, InterruptedException {
    etcdctl(endpoint, "snapshot", "save", file.toString());
    return file;
  }

  /** Returns a member's current hash and revisions. */
  public static Content content(String endpoint) throws IOException, InterruptedException {
    JsonObject answer = json(endpoint, "endpoint", "hashkv").getAsJsonObject("HashKV");
    return new Content(
        answer.getAsJsonObject("header").get("revision").getAsLong(),
        answer.has("compact_revision") ? answer.get("compact_revision").getAsLong() : 0,
        answer.get("hash").getAsLong());
  }

  /** Returns the cluster ID that a member reports. */
  public static String clusterId(String endpoint) throws IOException, InterruptedException {
    return json(endpoint, "endpoint", "status")
        .getAsJsonObject("Status")
        .getAsJsonObject("header")
        .get("cluster_id")
        .getAsString();
  }

  private static JsonObject json(String endpoint, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--write-out=json");
    String output = etcdctl(endpoint, line.toArray(String[]::new));
    return JsonParser.parseString(output).getAsJsonArray().get(0).getAsJsonObject();
  }
}
