package sh.crit.e2d.etcd.restore.internal;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.Etcdctl;

/** etcd's own programs, as an independent check. */
public final class EtcdTools {
  private EtcdTools() {}

  /** The state of a member's keys according to etcdctl. */
  public record Content(long revision, long compactRevision, long hash) {}

  /** Whether the provided etcd has etcdutl, and so can raise a revision. */
  public static boolean hasEtcdutl() {
    return Files.isExecutable(EtcdBinaries.provided().directory().resolve("etcdutl"));
  }

  /** Runs etcdctl against one member, which may be a temporary etcd of this process. */
  public static String etcdctl(String endpoint, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    PemFiles own = OwnEtcds.at(endpoint, PemFiles.NONE);
    if (!own.equals(PemFiles.NONE)) {
      line.addAll(
          List.of("--cacert=" + own.caCert(), "--cert=" + own.cert(), "--key=" + own.key()));
    }
    line.addAll(List.of(arguments));
    return Etcdctl.run(endpoint, line.toArray(String[]::new));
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
