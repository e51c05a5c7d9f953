package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.cloud.FakeOpenStack;
import sh.crit.e2d.testkit.cloud.LocalApi;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;
import sh.crit.e2d.testkit.cloud.StorageEmulator;
import sh.crit.e2d.testkit.slots.Slots;

/** The plugins of {@code plugins/available} in a whole appliance, as a cluster of one. */
@Tag("long")
@Slots(2)
class CloudPluginsIT {
  private static final String HOST = "127.0.0.1";

  @TempDir Path dir;
  private Node node;

  @AfterEach
  void end() {
    if (node != null) {
      node.close();
    }
  }

  private void run(String settings, Map<String, String> environment) {
    node = Node.of(dir.resolve("node"), Loopback.free(), settings);
    node.environment(environment);
    node.run();
    node.awaitServing(1);
  }

  /** The names of the loaded plugins for clouds. */
  private List<String> loaded() {
    Commands.Result listed = node.awaitSuccess("plugins");
    return JsonParser.parseString(listed.out()).getAsJsonArray().asList().stream()
        .map(each -> each.getAsJsonObject().get("name").getAsString())
        .filter(name -> name.startsWith("e2d.cloud."))
        .toList();
  }

  /** Writes, makes an encrypted backup, loses the machine with its disk, and starts another. */
  private void restoresAfterTotalLoss(String url, Map<String, String> environment, String plugin)
      throws Exception {
    GoBackup.makeCa(dir);
    run(
        "caCert: %s%ncaKey: %s%ncertLife: 0%nsnapshot: {file: '%s', interval: 1h, encryption: true}"
            .formatted(dir.resolve("ca.crt"), dir.resolve("ca.key"), url),
        environment);
    Content.fill(node);
    String made = node.awaitSuccess("snapshot").out();
    JsonObject backup = JsonParser.parseString(made).getAsJsonObject();
    assertTrue(backup.get("url").getAsString().startsWith(url), made);
    assertNotEquals("none", backup.get("encryption").getAsString());
    String before = Content.of(node);
    String cluster = node.reports("clusterId");

    node.powerOff();
    node.wipe();
    node.run();
    node.awaitServing(1);

    assertEquals(before, Content.of(node));
    assertNotEquals(cluster, node.reports("clusterId"));
    assertEquals(List.of(plugin), loaded());
  }

  @Test
  void restoresFromGoogleCloudStorage() throws Exception {
    Optional<StorageEmulator> started = StorageEmulator.google(dir);
    assumeTrue(started.isPresent(), StorageEmulator.MISSING);
    try (StorageEmulator google = started.get()) {
      restoresAfterTotalLoss(
          "gs://backups/etcd/", Map.of("STORAGE_EMULATOR_HOST", google.url()), "e2d.cloud.google");
    }
  }

  @Test
  void restoresFromAzureBlobStorage() throws Exception {
    Optional<StorageEmulator> started = StorageEmulator.azure(dir);
    assumeTrue(started.isPresent(), StorageEmulator.MISSING);
    try (StorageEmulator azure = started.get()) {
      restoresAfterTotalLoss(
          "https://account.blob.core.windows.net/backups/etcd/",
          Map.of(
              "AZURE_STORAGE_CONNECTION_STRING",
              azure.connectionString(),
              "AZURE_POD_IDENTITY_AUTHORITY_HOST",
              azure.url()),
          "e2d.cloud.azure");
      assertFalse(node.log().contains(StorageEmulator.KEY));
    }
  }

  @Test
  void restoresFromSwift() throws Exception {
    try (FakeOpenStack cloud = new FakeOpenStack()) {
      String yaml =
          "clouds: {prod: {auth: {auth_url: '%s/identity', user_id: u, project_id: p, password: %s}}}";
      Path file =
          Files.writeString(
              dir.resolve("clouds.yaml"), yaml.formatted(cloud.api.url(), FakeOpenStack.SECRET));
      restoresAfterTotalLoss(
          "swift://backups/etcd/",
          Map.of(
              "OS_CLOUD",
              "prod",
              "OS_CLIENT_CONFIG_FILE",
              "" + file,
              "OS_CLIENT_SECURE_FILE",
              "" + file),
          "e2d.cloud.openstack");
      // A slow first login is repeated by the threads that wait for it, so those are not counted.
      int logins = cloud.logins.size();
      node.ask("snapshot", "list").orFail();
      assertEquals(logins, cloud.logins.size(), "the token is kept");
    }
  }

  @Test
  void asksOpenStackAndHetznerForPeers() throws Exception {
    String servers =
        "{servers: [{id: 1, name: b, status: off}], meta: {pagination: {total_entries: 1}}}";
    try (FakeOpenStack cloud = new FakeOpenStack();
        LocalApi hetzner = new LocalApi(request -> Told.of(200, servers))) {
      cloud.add(HOST, Map.of("cluster", "etcd"));
      Map<String, String> environment = new HashMap<>(cloud.environment());
      environment.putAll(
          Map.of("OS_CLOUD", "", "HCLOUD_TOKEN", "t", "HCLOUD_ENDPOINT", hetzner.url()));
      run("discovery: {type: openstack/metadata, matches: {cluster: etcd}}", environment);
      // An empty node would wait for a stopped machine.
      cloud.add("127.0.0.2", Map.of("cluster", "etcd")).put("status", "SHUTOFF");
      awaitDiscovered("its status is SHUTOFF");

      node.configure("discovery: {type: hetzner/labels, matches: {selector: etcd=prod}}");

      awaitDiscovered("its status is off");
    }
  }

  private void awaitDiscovered(String text) {
    await(text).until(() -> node.ask("discover").out().contains(text));
  }

  @Test
  void aPluginIsLoadedOnlyWhenTheConfigurationComesToNameIt() throws Exception {
    // One answer serves as the token and as the list.
    String answer =
        """
        {access_token: t, expires_in: 3599, kind: list, items: {a: {instances: [
          {name: a, status: RUNNING, labels: {cluster: etcd}, networkInterfaces: [{networkIP: '127.0.0.1'}]},
          {name: b, status: TERMINATED, labels: {cluster: etcd}}]}}}
        """;
    try (LocalApi google = new LocalApi(request -> Told.of(200, answer))) {
      run(
          "",
          Map.of(
              "GOOGLE_APPLICATION_CREDENTIALS",
              "",
              "CLOUDSDK_CONFIG",
              dir.toString(),
              "GOOGLE_CLOUD_PROJECT",
              "own",
              "GCE_METADATA_HOST",
              HOST + ":" + google.port(),
              "CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE",
              google.url()));
      assertEquals(List.of(), loaded());

      node.configure("discovery: {type: gcp/labels, matches: {cluster: etcd}}");

      await("Google's answer")
          .until(() -> node.ask("discover").out().contains("instance b: its status is TERMINATED"));
      assertEquals(List.of("e2d.cloud.google"), loaded());
    }
  }

  @Test
  void validatesWhatThePluginsOfferWithoutANode() {
    node = Node.of(dir, Loopback.free(), "");
    assertEquals("", refusal("snapshot: {file: 'https://account.blob.core.windows.net/backups'}"));
    assertTrue(
        refusal("snapshot: {file: 'https://example.com/a'}").contains("no installed storage"));
    assertTrue(refusal("discovery: {type: gcp/label}").contains("did you mean gcp/labels?"));
    assertTrue(
        refusal("discovery: {type: azure/scale-set, matches: {zone: a}}")
            .contains("resourceGroup"));
    String signed =
        refusal("snapshot: {file: 'https://account.blob.core.windows.net/a/b?sv=1&sig=hidden'}");
    assertTrue(signed.contains("contains a signature") && !signed.contains("hidden"), signed);
  }

  private String refusal(String settings) {
    node.configure(settings);
    Commands.Result result = node.e2d("config", "validate");
    return result.exit() == 0 ? "" : result.out() + result.err();
  }
}
