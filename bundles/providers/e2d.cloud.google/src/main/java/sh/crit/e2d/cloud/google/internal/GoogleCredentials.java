package sh.crit.e2d.cloud.google.internal;

import java.io.File;
import java.net.http.HttpRequest;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;

/** Google's application default credentials, from a file or else from the metadata server. */
final class GoogleCredentials {
  private static final String FILE = "GOOGLE_APPLICATION_CREDENTIALS";

  private final Map<String, String> environment;

  /**
   * @param environment the environment variables, without those whose value is empty
   */
  GoogleCredentials(Map<String, String> environment) {
    this.environment = environment;
  }

  Tokens.Token issue(TokenRequests requests) throws E2dException {
    Optional<CredentialFile> file = file(requests);
    if (file.isPresent()) {
      return file.get().issue(requests);
    }
    return requests.send(
        "no credentials for Google Cloud; set " + FILE + ", or give the machine a service account",
        metadata(requests, "instance/service-accounts/default/token"),
        CredentialFile::token);
  }

  /** Returns the project ID from the environment, the credentials file or the metadata server. */
  String project(TokenRequests requests) throws E2dException {
    if (environment.containsKey("GOOGLE_CLOUD_PROJECT")) {
      return environment.get("GOOGLE_CLOUD_PROJECT");
    }
    Optional<String> named = file(requests).map(CredentialFile::project_id);
    return named.isPresent()
        ? named.get()
        : ofMachine(requests, "project/project-id", "set GOOGLE_CLOUD_PROJECT");
  }

  /**
   * Reads a value from the metadata server.
   *
   * @param remedy the advice for the error message if the value is unavailable
   */
  String ofMachine(TokenRequests requests, String path, String remedy) throws E2dException {
    return requests.send(
        remedy + ", because Google Cloud's metadata has no " + path,
        metadata(requests, path),
        String::strip);
  }

  private HttpRequest.Builder metadata(TokenRequests requests, String path) throws E2dException {
    String host = environment.getOrDefault("GCE_METADATA_HOST", "metadata.google.internal");
    return requests.to(
        "http://" + host + "/computeMetadata/v1/" + path, Map.of("Metadata-Flavor", "Google"));
  }

  private Optional<CredentialFile> file(TokenRequests requests) throws E2dException {
    if (environment.containsKey(FILE)) {
      return Optional.of(CredentialFile.read(requests, FILE, environment.get(FILE)));
    }
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    String name =
        environment.getOrDefault("CLOUDSDK_CONFIG", home + "/.config/gcloud")
            + "/application_default_credentials.json";
    return new File(name).exists()
        ? Optional.of(CredentialFile.read(requests, "the credentials of gcloud", name))
        : Optional.empty();
  }
}
