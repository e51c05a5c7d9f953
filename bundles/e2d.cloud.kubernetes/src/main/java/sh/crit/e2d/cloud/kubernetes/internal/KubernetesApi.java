package sh.crit.e2d.cloud.kubernetes.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;

/**
 * The API server as a pod reaches it. The files of the service account are read for each request,
 * because the kubelet replaces them.
 */
final class KubernetesApi implements AutoCloseable {
  static final String OPERATION = "discovery.kubernetes";

  private static final String HOST = "KUBERNETES_SERVICE_HOST";
  private static final String REMEDY =
      "bind the pod's service account to a role that may list pods and get the service";
  private static final Gson GSON = new Gson();

  private final HttpApi http = new HttpApi(OPERATION);
  private final Map<String, String> environment;
  private final Path account;

  private record Refused(String message) {}

  KubernetesApi(Map<String, String> environment, Path account) {
    this.environment = Map.copyOf(environment);
    this.account = account;
  }

  /** The namespace of this pod. */
  String namespace(PeerSearch search) throws E2dException {
    return read("namespace", search);
  }

  /** Reads something of a namespace; {@code path} begins with a slash. */
  <T> T get(String namespace, String path, Class<T> type, PeerSearch search) throws E2dException {
    String url = server(search) + "/api/v1/namespaces/" + HttpApi.encoded(namespace) + path;
    HttpRequest request =
        HttpApi.authorized(url, account.resolve("token").toString(), read("token", search))
            .header("Accept", "application/json")
            .build();
    http.trust(account.resolve("ca.crt"));
    return search.read(
        http.ask(request, search.left()),
        body -> GSON.fromJson(body, type),
        body -> GSON.fromJson(body, Refused.class).message(),
        REMEDY);
  }

  private String server(PeerSearch search) throws E2dException {
    String host = environment.getOrDefault(HOST, "");
    if (host.isBlank()) {
      throw search.failure(
          ErrorCode.BAD_CONFIGURATION, "has not set " + HOST + "; this type works only in a pod");
    }
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    String url = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    return HttpApi.endpoint(Map.of(), HOST, url);
  }

  private String read(String name, PeerSearch search) throws E2dException {
    // Unlike a channel, this stream does not fail on an interrupted thread.
    try (InputStream in = new FileInputStream(account.resolve(name).toFile())) {
      return new String(in.readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw search.failure(
          ErrorCode.BAD_CONFIGURATION,
          "has given this pod no readable "
              + account.resolve(name)
              + "; set automountServiceAccountToken: true");
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
