package sh.crit.e2d.testkit.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import sh.crit.e2d.testkit.net.FreePorts;

/** An emulator of a cloud's storage, as {@code .ci/fetch-emulators} installs it, with a bucket. */
public final class StorageEmulator implements AutoCloseable {
  /** Why a test is skipped. */
  public static final String MISSING = "the emulator is not installed; run .ci/fetch-emulators";

  /** The bucket or container. */
  public static final String BUCKET = "backups";

  /** Azurite's account. */
  public static final String ACCOUNT = "account";

  /** Its key. */
  public static final String KEY =
      Base64.getEncoder().encodeToString("the key of the account in tests".getBytes(UTF_8));

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Process process;
  private final String url;

  private StorageEmulator(ProcessBuilder command, Path dir, String url, HttpRequest makeBucket)
      throws IOException {
    Path log = dir.resolve("emulator.log");
    this.url = url;
    this.process =
        command
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      HttpResponse<String> made =
          await("the emulator to listen")
              .atMost(TIMEOUT)
              .failFast(() -> !process.isAlive())
              .ignoreExceptionsInstanceOf(IOException.class)
              .until(
                  () -> http.send(makeBucket, HttpResponse.BodyHandlers.ofString()), any -> true);
      if (made.statusCode() / 100 != 2) {
        throw new IllegalStateException(made.body());
      }
    } catch (RuntimeException e) {
      close();
      throw new IOException("the emulator has no bucket: " + Files.readString(log), e);
    }
  }

  /** Starts fake-gcs-server; empty if it is not installed. */
  public static Optional<StorageEmulator> google(Path dir) throws IOException {
    Optional<Path> program = installed("fake-gcs-server/fake-gcs-server");
    if (program.isEmpty()) {
      return Optional.empty();
    }
    String port = Integer.toString(FreePorts.next());
    String url = "http://127.0.0.1:" + port;
    ProcessBuilder command =
        new ProcessBuilder(
            program.get().toString(),
            "-scheme=http",
            "-backend=memory",
            "-host=127.0.0.1",
            "-port=" + port,
            "-external-url=" + url);
    HttpRequest bucket =
        HttpRequest.newBuilder(URI.create(url + "/storage/v1/b"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"" + BUCKET + "\"}"))
            .build();
    return Optional.of(new StorageEmulator(command, dir, url, bucket));
  }

  /** Starts Azurite; empty if it is not installed. */
  public static Optional<StorageEmulator> azure(Path dir)
      throws IOException, GeneralSecurityException {
    Optional<Path> program = installed("azurite/node_modules/.bin/azurite-blob");
    if (program.isEmpty()) {
      return Optional.empty();
    }
    String port = Integer.toString(FreePorts.next());
    String url = "http://127.0.0.1:" + port + "/" + ACCOUNT;
    ProcessBuilder command =
        new ProcessBuilder(
            program.get().toString(),
            "--disableTelemetry",
            "--inMemoryPersistence",
            "--blobHost",
            "127.0.0.1",
            "--blobPort",
            port);
    command.environment().put("AZURITE_ACCOUNTS", ACCOUNT + ":" + KEY);
    HttpRequest container =
        HttpRequest.newBuilder(URI.create(url + "/" + BUCKET + "?restype=container&" + signature()))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    return Optional.of(new StorageEmulator(command, dir, url, container));
  }

  /** A shared access signature for everything in Azurite's account. */
  public static String signature() throws GeneralSecurityException {
    String end = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS).toString();
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(Base64.getDecoder().decode(KEY), "HmacSHA256"));
    String text = ACCOUNT + "\nrwdlc\nb\nco\n\n" + end + "\n\n\n2021-12-02\n\n";
    String signed = Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    return "sv=2021-12-02&ss=b&srt=co&sp=rwdlc&se="
        + end
        + "&sig="
        + URLEncoder.encode(signed, UTF_8);
  }

  private static Optional<Path> installed(String file) {
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    return Optional.of(Path.of(cache, "e2d", "emulators", file)).filter(Files::isExecutable);
  }

  /** Its endpoint, without a slash at the end. */
  public String url() {
    return url;
  }

  /** Azurite's connection string, with the key. */
  public String connectionString() {
    return "AccountName=" + ACCOUNT + ";AccountKey=" + KEY + ";BlobEndpoint=" + url + ";";
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
