package sh.crit.e2d.discovery.file.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

class FileDiscoveryTest extends DiscoveryContract {
  @TempDir Path directory;

  private final DiscoveryProvider provider =
      new FileDiscovery(Duration.ofMillis(1), Duration.ofMillis(300), Duration.ofMillis(20));

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) throws IOException {
    Files.writeString(file(), "# these\n");
    Files.write(file(), hosts, StandardOpenOption.APPEND);
    return provider;
  }

  @Override
  protected DiscoveryProvider failing() {
    return provider;
  }

  @Override
  protected Map<String, String> matches() {
    return Map.of("path", file().toString());
  }

  private Path file() {
    return directory.resolve("peers");
  }

  private E2dException refusal() {
    return assertThrows(E2dException.class, () -> provider.discover(query()));
  }

  @Test
  void skipsCommentsAndEmptyLines() throws Exception {
    Files.writeString(file(), "# ours\n\n 10.0.0.1:7981 # rack 1\r\n[fe80::1]:7982\nnode-3\n");

    assertEquals(
        List.of(
            new HostPort("10.0.0.1", 7981),
            new HostPort("fe80::1", 7982),
            new HostPort("node-3", GOSSIP_PORT)),
        provider.discover(query()).peers());
  }

  @Test
  void namesAMissingFile() {
    E2dException e = refusal();

    assertEquals(ErrorCode.NOT_FOUND, e.code());
    assertTrue(e.getMessage().contains("there is no file " + file()), e.getMessage());
  }

  @Test
  void anInvalidLineIsAFailure() throws Exception {
    Files.writeString(file(), "10.0.0.1\n10.0.0.2:port\n");

    E2dException e = refusal();

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().contains("line 2: '10.0.0.2:port' is not host:port"), e.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1 10.0.0.2", "http://10.0.0.1:7980", "a,b", "[10.0.0.1", "..:/"})
  void refusesInvalidHosts(String line) throws Exception {
    Files.writeString(file(), line + "\n");

    assertEquals(ErrorCode.BAD_CONFIGURATION, refusal().code());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", " \r\n\n"})
  void anEmptyFileIsAFailure(String text) throws Exception {
    providerOf(List.of("10.0.0.1"));
    Files.writeString(file(), text);

    E2dException e = refusal();

    assertEquals(ErrorCode.REFUSED_FOR_NOW, e.code());
    assertTrue(e.getMessage().contains("is empty; write the peers to it"), e.getMessage());
  }

  @Test
  void aFileWithOnlyACommentHasNoPeers() throws Exception {
    Files.writeString(file(), "# nobody yet\n");

    assertEquals(List.of(), provider.discover(query()).peers());
  }

  /** Its writer completes it while it is being read. */
  @Test
  void waitsForAnIncompleteFile() throws Exception {
    Files.writeString(file(), "10.0.0.1\n10.0.0.2:79");
    DiscoveryProvider patient =
        new FileDiscovery(Duration.ofMillis(1), Duration.ofDays(1), Duration.ofMillis(20));
    FutureTask<List<HostPort>> peers = new FutureTask<>(() -> patient.discover(query()).peers());
    Thread reader = new Thread(peers);
    reader.start();
    // It pauses once it has read the incomplete line.
    while (reader.isAlive() && reader.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    Files.writeString(file(), "80\n", StandardOpenOption.APPEND);

    assertEquals(at("10.0.0.1", "10.0.0.2"), peers.get(30, TimeUnit.SECONDS));
  }

  @Test
  void finallyAcceptsALastLineWithoutALineEnd() throws Exception {
    Files.writeString(file(), "\uFEFF10.0.0.1\n10.0.0.2");

    assertEquals(at("10.0.0.1", "10.0.0.2"), provider.discover(query()).peers());
  }

  /** As editors on Windows save it. */
  @Test
  void readsUtf16() throws Exception {
    Files.writeString(file(), "\uFEFF10.0.0.1\r\n10.0.0.2\r\n", StandardCharsets.UTF_16LE);

    assertEquals(at("10.0.0.1", "10.0.0.2"), provider.discover(query()).peers());
  }

  @Test
  void refusesAFileThatChangesContinuously() throws Exception {
    providerOf(List.of("10.0.0.1"));
    DiscoveryProvider patient =
        new FileDiscovery(Duration.ofDays(1), Duration.ofDays(1), Duration.ofSeconds(1));
    DiscoveryProvider.Query query =
        new DiscoveryProvider.Query(matches(), GOSSIP_PORT, Duration.ofMillis(300));

    E2dException e = assertThrows(E2dException.class, () -> patient.discover(query));

    assertEquals(ErrorCode.REFUSED_FOR_NOW, e.code());
    assertTrue(e.getMessage().contains("is being written to continuously"), e.getMessage());
  }

  @Test
  void logsRemovedPeers() throws Exception {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    root.addAppender(log);
    try {
      providerOf(List.of("10.0.0.1", "10.0.0.2")).discover(query());
      providerOf(List.of("10.0.0.2")).discover(query());
    } finally {
      root.detachAppender(log);
    }
    assertEquals(
        List.of(file() + " no longer contains [10.0.0.1:7980]"),
        log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
  }

  @Test
  void refusesOtherFiles() throws Exception {
    Files.write(file(), new byte[] {'a', (byte) 0xff, '\n'});
    assertTrue(refusal().getMessage().contains("it is not UTF-8 or UTF-16 text"));

    Files.write(file(), new byte[(1 << 20) + 1]);
    assertTrue(refusal().getMessage().contains("larger than the limit of 1 MiB"));

    Files.delete(file());
    Files.createDirectory(file());
    assertEquals(ErrorCode.STORAGE_UNUSABLE, refusal().code());
  }

  /** A device never ends. */
  @Test
  void refusesADevice() {
    DiscoveryProvider.Query query =
        new DiscoveryProvider.Query(
            Map.of("path", "/dev/zero"), GOSSIP_PORT, Duration.ofSeconds(5));

    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query));

    assertTrue(e.getMessage().endsWith("it is not a regular file"), e.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "peers", "a\0b"})
  void requiresAnAbsolutePath(String path) {
    DiscoveryProvider.Query query =
        new DiscoveryProvider.Query(Map.of("path", path), GOSSIP_PORT, Duration.ofSeconds(5));

    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().startsWith("discovery.matches.path: "), e.getMessage());
  }
}
