package sh.crit.e2d.storage.s3.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;

/**
 * The contract against a real S3 server, behind a proxy that removes the tokens from truncated
 * listings.
 */
@ExtendWith(S3Server.Extension.class)
@Tag("long")
class TokenlessContractTest extends StoreContract {
  private static final String OWN_HEADERS =
      "(?i)host|connection|expect|content-length|transfer-encoding";

  private final AtomicInteger removed = new AtomicInteger();
  private final S3Server server;
  private final String url;
  private final HttpServer proxy;
  private final HttpClient client;

  TokenlessContractTest(S3Server server) throws E2dException, IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    this.server = server;
    url = "s3://" + server.bucket() + "/folder/etcd.snapshot";
    // Addressing the server as a proxy preserves the Host header, which is signed.
    client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(ProxySelector.of(new InetSocketAddress(loopback, server.port())))
            .build();
    proxy = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    proxy.createContext("/", this::forward);
    proxy.start();
  }

  @AfterEach
  void stop() {
    proxy.stop(0);
  }

  private URI endpoint() {
    return S3Server.endpoint(proxy.getAddress().getPort());
  }

  @Override
  protected Store open() throws E2dException {
    return server.open(url, S3Settings.of("", endpoint().toString(), true));
  }

  @Override
  protected int manyObjects() {
    return 1_010;
  }

  @Test
  void theCheckOfPagingMeetsATruncatedPage() throws Exception {
    try (Store store = open()) {
      for (String name : List.of("a", "b", "c")) {
        store.write(name).complete(Condition.NONE);
      }
      assertEquals(List.of("a", "b", "c"), store.diagnostics().orElseThrow().listInPages("", 2));
    }
    assertTrue(removed.get() > 0);
  }

  private void forward(HttpExchange exchange) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(endpoint().resolve(exchange.getRequestURI()))
            .method(
                exchange.getRequestMethod(),
                HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    exchange.getRequestHeaders().entrySet().stream()
        .filter(header -> !header.getKey().matches(OWN_HEADERS))
        .forEach(header -> request.header(header.getKey(), header.getValue().get(0)));
    HttpResponse<String> response =
        client
            .sendAsync(
                request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1))
            .join();
    String body = response.body().replaceAll("<(NextContinuationToken|NextMarker)>[^<]*</\\1>", "");
    removed.addAndGet(response.body().length() - body.length());
    response.headers().map().forEach(exchange.getResponseHeaders()::put);
    exchange.getResponseHeaders().remove("Transfer-Encoding");
    exchange.sendResponseHeaders(response.statusCode(), body.isEmpty() ? -1 : body.length());
    if (!body.isEmpty()) {
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.ISO_8859_1));
    }
    exchange.close();
  }
}
