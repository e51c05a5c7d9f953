package sh.crit.e2d.itests.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/**
 * A real MinIO on the bridge of the test's network, with a private CA and a KMS key. Its newest
 * bucket is the store, and the methods for objects mean that one.
 */
public final class MinioServer implements AutoCloseable {
  /** The one that {@code .ci/fetch} has to install. */
  public static final String VERSION = "2025.01.20";

  private static final String LOGIN = "administrator";
  private static final String REGION = "us-east-1";
  private static final String KMS_KEY = "etcd";
  private static final Pattern KEY = Pattern.compile("<Key>([^<]+)</Key>");

  /** Goes before a node's commands, which then use no credentials or proxy of the caller. */
  public static final List<String> ENVIRONMENT =
      words(
          "env -u AWS_SESSION_TOKEN -u AWS_PROFILE -u AWS_CA_BUNDLE -u E2D_AWS_ACCESS_KEY"
              + " -u E2D_AWS_SECRET_KEY AWS_EC2_METADATA_DISABLED=true NO_PROXY=* no_proxy=*"
              + " AWS_ACCESS_KEY_ID=%1$s AWS_SECRET_ACCESS_KEY=%1$s AWS_REGION=%2$s"
                  .formatted(LOGIN, REGION));

  private final Path dir;
  private final String endpoint;
  private final Process process;
  private int buckets;

  /**
   * Starts it without a bucket.
   *
   * @param dir for its certificates and its log, and for the objects in the folder "store"
   */
  MinioServer(Path program, Path dir, String address) {
    this.dir = dir;
    String socket = (address.contains(":") ? "[" + address + "]" : address) + ":9000";
    this.endpoint = "https://" + socket;
    certify(Trees.make(dir.resolve("minio")), address);
    String line = "%s server --quiet --address %s --certs-dir %3$s/minio %3$s/store";
    ProcessBuilder builder = new ProcessBuilder(words(line.formatted(program, socket, dir)));
    Map<String, String> variables = builder.environment();
    variables.clear();
    variables.put("HOME", dir.toString());
    variables.put("MINIO_ROOT_USER", LOGIN);
    variables.put("MINIO_ROOT_PASSWORD", LOGIN);
    variables.put("MINIO_UPDATE", "off");
    variables.put("MINIO_BROWSER", "off");
    variables.put(
        "MINIO_KMS_SECRET_KEY", KMS_KEY + ":" + Base64.getEncoder().encodeToString(new byte[32]));
    builder.redirectErrorStream(true).redirectOutput(dir.resolve("minio.log").toFile());
    try {
      this.process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void certify(Path certs, String address) {
    List<String> request = words("env -C " + certs + " openssl req -x509 -newkey rsa:2048 -nodes");
    Commands.run(request, "-keyout ca.key -out ca.crt -subj /CN=company");
    Commands.run(
        request,
        "-keyout private.key -out public.crt -subj /CN=minio -CA ca.crt -CAkey ca.key"
            + " -addext basicConstraints=CA:false -addext subjectAltName=IP:"
            + address);
  }

  /** Returns the keys of {@code snapshot.s3}, which a URL can also have in its query. */
  List<Map.Entry<String, String>> settings() {
    return List.of(
        Map.entry("endpoint", endpoint),
        Map.entry("pathStyle", "true"),
        Map.entry("caCert", dir + "/minio/ca.crt"),
        Map.entry("serverSideEncryption", "aws:kms"),
        Map.entry("kmsKeyId", KMS_KEY));
  }

  /** Returns those settings as the end of a URL. */
  public String query() {
    return "?" + String.join("&", settings().stream().map(Object::toString).toList());
  }

  /** Makes a bucket with versioning, and returns the plain URL of a store in it. */
  public String newBucket() {
    List<String> health = curl();
    health.add(endpoint + "/minio/health/cluster");
    Waits.until("MinIO to answer", () -> Commands.attempt(health).exit() == 0);
    buckets++;
    Commands.run(curl(), "-X PUT " + bucket());
    String on = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    Commands.run(curl(), "-X PUT -d " + on + " " + bucket() + "?versioning=");
    return "s3://backups-" + buckets + "/prod/etcd.snapshot";
  }

  /** Returns the keys of all objects. */
  public List<String> objects() {
    List<String> keys = new ArrayList<>();
    String page;
    do {
      String last = keys.isEmpty() ? "" : keys.get(keys.size() - 1);
      String marker = URLEncoder.encode(last, StandardCharsets.UTF_8);
      page = Commands.run(curl(), bucket() + "?marker=" + marker);
      KEY.matcher(page).results().forEach(key -> keys.add(key.group(1)));
    } while (page.contains("<IsTruncated>true"));
    return keys;
  }

  /** Returns how many of these objects the server has encrypted with its KMS key. */
  public long countEncrypted(List<String> keys) {
    return each(keys, "--head").lines().filter(line -> line.endsWith("kms:" + KMS_KEY)).count();
  }

  /** Replaces these objects with rubbish. Their old versions stay. */
  public void overwrite(List<String> keys) {
    each(keys, "-X PUT -d rubbish");
  }

  /** Deletes these objects. Their old versions stay. */
  public void delete(List<String> keys) {
    each(keys, "-X DELETE");
  }

  private String each(List<String> keys, String request) {
    List<String> urls = keys.stream().map(key -> bucket() + "/" + key).toList();
    return keys.isEmpty() ? "" : Commands.run(curl(), request + " " + String.join(" ", urls));
  }

  private String bucket() {
    return endpoint + "/backups-" + buckets;
  }

  private List<String> curl() {
    String line =
        "curl -q -sSg --fail-with-body --fail-early --max-time 60 --noproxy * --cacert %s/minio/ca.crt"
            + " --aws-sigv4 aws:amz:%s:s3 -u %3$s:%3$s -H x-amz-content-sha256:UNSIGNED-PAYLOAD";
    return new ArrayList<>(words(line.formatted(dir, REGION, LOGIN)));
  }

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }

  @Override
  public void close() {
    process.destroyForcibly();
    Waits.until("the end of MinIO", () -> !process.isAlive());
  }
}
