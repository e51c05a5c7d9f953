package sh.crit.e2d.cloud.azure.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class BlobContainerTest extends StoreContract {
  private static final String ACCOUNT = "https://account.blob.core.windows.net";

  private final FakeAzure cloud = new FakeAzure();
  private final AzureStorage storage = new AzureStorage(cloud.environment(), Duration.ofSeconds(9));

  BlobContainerTest() throws IOException {}

  @Override
  protected Store open() throws E2dException {
    return storage.open(ACCOUNT + "/backups/a%20b+c&d/etcd.snapshot");
  }

  @AfterEach
  void end() {
    storage.close();
    cloud.close();
  }

  private static byte[] large() {
    byte[] bytes = new byte[(9 << 20) + 3];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  private StoredObject write(byte[] bytes, Condition condition) throws Exception {
    try (Store store = open();
        Upload upload = store.write("a")) {
      upload.stream().write(bytes);
      return upload.complete(condition);
    }
  }

  private byte[] read() throws Exception {
    try (Store store = open();
        InputStream in = store.read("a", 0)) {
      return in.readAllBytes();
    }
  }

  /** The pauses shrink with the timeout: these refusals last 90 seconds with the usual one. */
  @Test
  void aBackupOutlastsAnUpdateOfTheMetadataService() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    cloud.api.fault =
        (request, usual) ->
            request.path.startsWith("/metadata/") && asked.incrementAndGet() <= 8
                ? Told.of(asked.get() % 2 == 0 ? 404 : 410, "")
                : usual.get();
    AzureStorage hasty = new AzureStorage(cloud.environment(), Duration.ofSeconds(1));
    try (Store store = hasty.open(ACCOUNT + "/backups/etcd.snapshot")) {
      assertEquals(List.of(), store.list(""));
    } finally {
      hasty.close();
    }
  }

  private static void assertFails(ErrorCode code, String words, Executable call) {
    E2dException e = assertThrows(E2dException.class, call);
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(words), e.getMessage());
  }

  @Test
  void storesShareAToken() throws Exception {
    write(new byte[1], Condition.NONE);
    read();
    assertEquals(1, cloud.count("/token"));
  }

  @Test
  void twoLargeUploadsNeverMixTheirBlocks() throws Exception {
    try (Store store = open();
        Upload first = store.write("a");
        Upload second = store.write("a");
        Upload third = store.write("a")) {
      first.stream().write(large());
      second.stream().write(new byte[large().length]);
      third.stream().write(new byte[large().length]);
      first.complete(Condition.ABSENT);
      assertFails(
          ErrorCode.PRECONDITION_FAILED, "another writer", () -> second.complete(Condition.ABSENT));
      assertFails(ErrorCode.UNREACHABLE, "another writer", () -> third.complete(Condition.NONE));
    }
    assertArrayEquals(large(), read());
  }

  @Test
  void aLargeCopySurvivesBrokenDownloadsAndABusyServer() throws Exception {
    write(large(), Condition.NONE);
    Set<String> seen = ConcurrentHashMap.newKeySet();
    cloud.api.fault =
        (request, usual) ->
            request.method.equals("PUT") && seen.add(request.query.toString())
                ? FakeAzure.error(503, "ServerBusy")
                : usual.get().cutAt(4 << 20);
    try (Store store = open()) {
      store.copy("a", "b", Condition.ABSENT);
      assertArrayEquals(large(), store.read("b", 0).readAllBytes());
    }
  }

  @Test
  void aBlobThatIsReplacedWhileItIsReadIsAnError() throws Exception {
    write(large(), Condition.NONE);
    cloud.api.fault = (request, usual) -> usual.get().cutAt(1000);
    try (Store store = open();
        InputStream in = store.read("a", 0)) {
      write(new byte[large().length], Condition.NONE);
      IOException e = assertThrows(IOException.class, in::readAllBytes);
      assertTrue(e.getMessage().contains("while it was read"), e.getMessage());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "412, LeaseIdMissing, LeaseIdMissing",
    "409, BlobImmutableDueToPolicy, Immutable",
    "403, AuthorizationPermissionMismatch, Storage Blob Data Contributor",
    "400, InvalidBlobOrBlock, another program",
    "403, AuthenticationFailed, clock",
    "404, ContainerNotFound, 'backups'' does not exist'"
  })
  void refusalsAreNoFailedConditions(int status, String code, String words) {
    cloud.api.fault =
        (request, usual) ->
            request.method.equals("PUT") ? FakeAzure.error(status, code) : usual.get();
    assertFails(ErrorCode.STORAGE_UNUSABLE, words, () -> write(new byte[1], Condition.ABSENT));
  }

  @ParameterizedTest
  @CsvSource({"SAS_TOKEN, sp=rl&sig=x, permissions rwdl", "KEY, AAAA, access by key"})
  void aRefusalNamesWhatTheseCredentialsLack(String name, String value, String words)
      throws Exception {
    cloud.api.fault = (request, usual) -> FakeAzure.error(403, "AuthorizationFailure");
    Map<String, String> environment = cloud.environment();
    environment.put("AZURE_STORAGE_" + name, value);
    try (Store store =
        new AzureStorage(environment, Duration.ofSeconds(9)).open(ACCOUNT + "/backups")) {
      assertFails(ErrorCode.STORAGE_UNUSABLE, words, () -> store.find("a"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "<html/>",
        "<EnumerationResults/>",
        "<EnumerationResults><Blobs><Blob/></Blobs></EnumerationResults>",
        "<!DOCTYPE a []><EnumerationResults/>"
      })
  void anInvalidListIsNotAnEmptyOne(String body) throws Exception {
    cloud.api.fault =
        (request, usual) -> request.path.equals("/backups") ? Told.of(200, body) : usual.get();
    try (Store store = open()) {
      assertFails(ErrorCode.UNREACHABLE, "invalid answer", () -> store.list(""));
    }
  }

  @Test
  void readsUrls() throws Exception {
    try (Store store = storage.open(ACCOUNT + "/backups")) {
      assertEquals(ACCOUNT + "/backups/etcd.snapshot", store.url(store.newest()));
    }
    assertTrue(storage.accepts("https://account.blob.core.chinacloudapi.cn/backups"));
    assertFalse(storage.accepts(ACCOUNT + ".example.com/backups"));
    assertFails(
        ErrorCode.BAD_CONFIGURATION, "no valid account or container", () -> storage.open(ACCOUNT));
    E2dException e =
        assertThrows(E2dException.class, () -> storage.open(ACCOUNT + "/backups/a?sig=hidden"));
    assertFalse(e.getMessage().contains("hidden"), e.getMessage());
  }

  @Test
  void secretsGoOnlyToTheirOwnAccount() throws Exception {
    String host = "account.blob.core.windows.net";
    for (Map<String, String> other :
        List.of(
            Map.of("AZURE_STORAGE_ACCOUNT", "other", "AZURE_STORAGE_SAS_TOKEN", "sig=x"),
            Map.of("AZURE_STORAGE_CONNECTION_STRING", "AccountName=other;AccountKey=AAAA"),
            Map.of(
                "AZURE_STORAGE_CONNECTION_STRING",
                "BlobEndpoint=https://other.blob.core.windows.net/;SharedAccessSignature=sig=x"))) {
      assertEquals(
          new BlobAccount("account", "https://" + host, "", ""), BlobAccount.of(host, other));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CONNECTION_STRING, hidden",
    "CONNECTION_STRING, AccountKey=hidden",
    "KEY, hidden!",
    "SAS_TOKEN, sig=hidden%"
  })
  void aSecretThatIsWrongIsNotRepeated(String name, String value) {
    E2dException e =
        assertThrows(
            E2dException.class,
            () -> BlobAccount.of("account.blob", Map.of("AZURE_STORAGE_" + name, value)));
    assertTrue(e.getMessage().startsWith("AZURE_STORAGE_" + name), e.getMessage());
    assertFalse(e.getMessage().contains("hidden"), e.getMessage());
  }

  @Test
  void aFullPageWithoutAMarkerIsNotTheLast() throws Exception {
    String blob =
        "<Blob><Name>a</Name><Properties><Last-Modified>Mon, 11 Apr 2022 22:26:58 GMT</Last-Modified>"
            + "<Etag>1</Etag><Content-Length>1</Content-Length></Properties></Blob>";
    String start = "<EnumerationResults><Blobs>" + blob.repeat(1000) + "</Blobs>";
    assertEquals(
        1000,
        BlobListing.page(start + "<NextMarker/></EnumerationResults>", 1000).objects().size());
    cloud.api.fault =
        (request, usual) ->
            request.path.equals("/backups")
                ? Told.of(200, start + "</EnumerationResults>")
                : usual.get();
    try (Store store = open()) {
      assertFails(ErrorCode.UNREACHABLE, "invalid answer", () -> store.list(""));
    }
  }

  @Test
  void anArchivedBlobNamesItsRemedy() throws Exception {
    cloud.tier = "Archive";
    write(new byte[1], Condition.NONE);
    assertFails(ErrorCode.STORAGE_UNUSABLE, "rehydrate", this::read);
  }
}
