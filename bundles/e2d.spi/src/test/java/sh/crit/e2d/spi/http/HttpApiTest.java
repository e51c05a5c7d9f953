package sh.crit.e2d.spi.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

@Tag("long")
class HttpApiTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final int STEPS = 50;
  private static final Duration STEP = Duration.ofMillis(60);

  private final HttpApi api = new HttpApi("test", Duration.ofMillis(900));

  /** For tests that count requests: a stall of the machine must not cause another one. */
  private final HttpApi patient = new HttpApi("test", Duration.ofSeconds(10));

  private final AtomicInteger asked = new AtomicInteger();
  private final CountDownLatch end = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private volatile HttpHandler handler;

  HttpApiTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          asked.incrementAndGet();
          handler.handle(exchange);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    end.countDown();
    api.close();
    patient.close();
    server.stop(0);
    threads.shutdownNow();
  }

  private HttpRequest get() {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/a?sig=geheim"))
        .build();
  }

  private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }

  private void silence() {
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void returnsAnswersOfAnyStatus() throws Exception {
    handler = exchange -> answer(exchange, 503, "text".getBytes(UTF_8));

    // The first request of a JVM takes long on a busy machine.
    Reply reply = patient.ask(get(), LONG);

    assertEquals(503, reply.status());
    assertEquals("text", reply.body());
    assertFalse(reply.ok());
    assertEquals(1, asked.get());
  }

  /** Answers may be quoted in messages. */
  @Test
  void removesTheTokenFromAnAnswerThatRepeatsIt() throws Exception {
    handler =
        exchange -> {
          String sent = exchange.getRequestHeaders().getFirst("Authorization");
          answer(exchange, 401, ("no: " + sent).getBytes(UTF_8));
        };

    HttpRequest request =
        HttpApi.authorized(get().uri().toString(), "TOKEN", "a-very-secret-token").build();

    assertEquals("no: Bearer …", patient.ask(request, LONG).body());
  }

  @Test
  void repeatsRequestsOnlyAfterTemporaryErrors() throws Exception {
    handler = exchange -> answer(exchange, asked.get() < 4 ? 500 : 404, new byte[0]);

    Reply reply = patient.call(get());

    assertEquals(404, reply.status());
    assertTrue(reply.repeated());
    assertEquals(4, asked.get());
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void aRequestThatWasOnlyThrottledHasHadNoEffect(int first) throws Exception {
    int[] statuses = {first, 429, 412};
    handler = exchange -> answer(exchange, statuses[asked.get() - 1], new byte[0]);

    assertEquals(first != 429, patient.call(get()).repeated());
  }

  @Test
  void returnsTheLastAnswerAfterFiveAttempts() throws Exception {
    handler = exchange -> answer(exchange, 429, new byte[0]);

    assertEquals(429, patient.call(get()).status());
    assertEquals(5, asked.get());
  }

  @Test
  void silenceEndsAtTheDeadlineAndTheQueryIsHidden() {
    handler = exchange -> silence();

    E2dException e = assertThrows(E2dException.class, () -> api.ask(get(), Duration.ofMillis(200)));

    assertEquals(ErrorCode.UNREACHABLE, e.code());
    assertTrue(e.getMessage().endsWith("/a: request failed: no answer in time"), e.getMessage());
    assertFalse(e.getMessage().contains("geheim"), e.getMessage());
  }

  @Test
  void bodyThatStopsEndsAtTheDeadline() {
    handler =
        exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().write(1);
          exchange.getResponseBody().flush();
          silence();
        };

    // The first byte has to arrive in time, also on a busy machine.
    E2dException e =
        assertThrows(E2dException.class, () -> patient.ask(get(), Duration.ofSeconds(4)));

    assertTrue(e.getMessage().contains("no more data arrived in time"), e.getMessage());
  }

  /**
   * The whole request takes longer than the timeout, but never nearly that long without a byte. A
   * busy machine may stretch each pause many times.
   */
  @Test
  void waitsWhileThereIsProgress() throws Exception {
    handler =
        exchange -> {
          exchange.sendResponseHeaders(200, STEPS);
          for (int i = 0; i < STEPS; i++) {
            pause();
            exchange.getResponseBody().write(i);
            exchange.getResponseBody().flush();
          }
        };

    try (HttpApi patient = new HttpApi("test", STEP.multipliedBy(STEPS - 10))) {
      assertEquals(STEPS, patient.call(get()).body().length());
    }
    assertEquals(1, asked.get());
  }

  private void pause() {
    try {
      assertFalse(end.await(STEP.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void sendsALargeBodyToASlowServer() throws Exception {
    int piece = 1 << 20;
    handler =
        exchange -> {
          InputStream in = exchange.getRequestBody();
          long length = 0;
          for (int i = 0; i < STEPS; i++) {
            length += in.readNBytes(piece).length;
            pause();
          }
          answer(exchange, 200, Long.toString(length + in.readAllBytes().length).getBytes(UTF_8));
        };
    HttpRequest put =
        HttpRequest.newBuilder(get().uri())
            .PUT(BodyPublishers.ofByteArray(new byte[STEPS * piece]))
            .build();

    try (HttpApi patient = new HttpApi("test", STEP.multipliedBy(STEPS - 10))) {
      assertEquals(Integer.toString(STEPS * piece), patient.call(put).body());
    }
    assertEquals(1, asked.get());
  }

  @Test
  void interruptEndsTheRequestAndIsKept() {
    handler = exchange -> silence();
    Thread.currentThread().interrupt();

    E2dException e = assertThrows(E2dException.class, () -> api.call(get()));

    assertTrue(Thread.interrupted());
    assertEquals(ErrorCode.CANCELLED, e.code());
  }

  @Test
  void closeEndsRunningRequests() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    handler =
        exchange -> {
          begun.countDown();
          silence();
        };
    CompletableFuture<ErrorCode> ended =
        CompletableFuture.supplyAsync(
            () -> assertThrows(E2dException.class, () -> patient.ask(get(), LONG)).code(),
            Thread.ofPlatform().daemon()::start);
    assertTrue(begun.await(30, TimeUnit.SECONDS));
    patient.close();

    assertEquals(ErrorCode.FAILED, ended.get(20, TimeUnit.SECONDS));
    assertThrows(E2dException.class, () -> patient.call(get()));
  }

  @Test
  void limitsTheSizeOfAnswers() {
    handler =
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          for (int i = 0; i < 17; i++) {
            exchange.getResponseBody().write(new byte[1 << 20]);
          }
        };

    E2dException e = assertThrows(E2dException.class, () -> patient.ask(get(), LONG));

    assertTrue(e.getMessage().contains("larger than"), e.getMessage());
  }

  @Test
  void resumesABrokenDownload() throws Exception {
    byte[] all = new byte[1000];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    // A request is repeated if its answer breaks off before it is handed over.
    Set<Integer> starts = ConcurrentHashMap.newKeySet();
    handler =
        exchange -> {
          int from =
              Integer.parseInt(
                  exchange.getRequestHeaders().getFirst("Range").replaceAll("[^0-9]", ""));
          starts.add(from);
          exchange.sendResponseHeaders(206, all.length - from);
          exchange.getResponseBody().write(all, from, Math.min(300, all.length - from));
          exchange.getResponseBody().flush();
        };

    try (InputStream in = patient.read(this::get, 50, 1000, reply -> null)) {
      byte[] read = in.readAllBytes();
      assertArrayEquals(Arrays.copyOfRange(all, 50, 1000), read);
    }
    assertEquals(Set.of(50, 350, 650, 950), starts);
    assertTrue(asked.get() < 2 * starts.size(), "requests: " + asked);
  }

  @Test
  void serverWithoutRangesDoesNotCauseWrongData() {
    handler = exchange -> answer(exchange, 200, new byte[1000]);
    E2dException refusal = new E2dException(ErrorCode.FAILED, "test", "a", "no ranges");

    E2dException e =
        assertThrows(
            E2dException.class, () -> patient.read(this::get, 50, 1000, reply -> refusal).close());

    assertEquals("no ranges", e.getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ftp://host", "http://", "https://a:geheim@host", "host", "http://h?x=geheim"})
  void whatIsNoEndpointIsRefusedAndNotRepeated(String text) {
    E2dException e =
        assertThrows(E2dException.class, () -> HttpApi.endpoint(Map.of("KEY", text), "KEY", ""));

    assertEquals(
        "KEY: must be https://HOST or https://HOST:PORT, without credentials", e.getMessage());
  }

  @Test
  void requestsATokenOnceAndNeverShowsIt() throws Exception {
    AtomicInteger issued = new AtomicInteger();
    Tokens tokens =
        new Tokens(
            () -> new Tokens.Token("geheim" + issued.incrementAndGet(), Duration.ofHours(1)));

    assertEquals("geheim1", tokens.valid());
    assertEquals("geheim1", tokens.valid());
    tokens.forget();
    assertEquals("geheim2", tokens.valid());
    assertFalse(new Tokens.Token("geheim", LONG).toString().contains("geheim"));
    E2dException e =
        assertThrows(
            E2dException.class, () -> HttpApi.authorized("http://host", "KEY", "geheim\nzwei"));
    assertEquals("KEY: does not contain a valid token", e.getMessage());
  }

  @Test
  void renewsATokenBeforeItExpires() throws Exception {
    AtomicInteger issued = new AtomicInteger();
    Tokens tokens =
        new Tokens(() -> new Tokens.Token("t" + issued.incrementAndGet(), Duration.ofMinutes(1)));

    assertEquals("t1", tokens.valid());
    assertEquals("t2", tokens.valid());
  }
}
