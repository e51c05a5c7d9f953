package sh.crit.e2d.testkit.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An HTTP server on a free port that answers by a function, and by faults that a test sets. */
public final class LocalApi implements AutoCloseable {
  static {
    // Otherwise each small answer waits 40 ms for an acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Function<Asked, Told> answers;

  /** Method and URI of each request. */
  public final List<String> asked = new CopyOnWriteArrayList<>();

  /** Answers in place of the server, which it may ask. */
  public volatile BiFunction<Asked, Supplier<Told>, Told> fault = (request, usual) -> usual.get();

  /** A request, with its path decoded. */
  public static final class Asked {
    public final String method;
    public final String path;
    public final Map<String, String> query = new HashMap<>();
    public final byte[] body;
    private final HttpExchange exchange;

    Asked(HttpExchange exchange) throws IOException {
      this.exchange = exchange;
      this.method = exchange.getRequestMethod();
      this.path = exchange.getRequestURI().getPath();
      this.body = exchange.getRequestBody().readAllBytes();
      Stream.ofNullable(exchange.getRequestURI().getRawQuery())
          .flatMap(all -> Stream.of(all.split("&", -1)))
          .map(pair -> pair.split("=", 2))
          .forEach(pair -> query.put(pair[0], URLDecoder.decode(pair[1], UTF_8)));
    }

    /** Empty if there is none. */
    public String header(String name) {
      return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }
  }

  /** An answer. */
  public static final class Told {
    private final int status;
    private final byte[] body;
    private final Map<String, String> headers = new HashMap<>();
    private int sent;

    /** With a body of bytes. */
    public Told(int status, byte[] body) {
      this.status = status;
      this.body = body.clone();
      this.sent = body.length;
    }

    /** With a text, or any other value as JSON. */
    public static Told of(int status, Object value) {
      String text = value instanceof String plain ? plain : new Gson().toJson(value);
      return new Told(status, text.getBytes(UTF_8));
    }

    /** Adds a header. */
    public Told with(String name, String value) {
      headers.put(name, value);
      return this;
    }

    /** Breaks the connection after at most so many bytes of the body. */
    public Told cutAt(int bytes) {
      sent = Math.min(bytes, body.length);
      return this;
    }
  }

  /** Starts a server without TLS on loopback. */
  public LocalApi(Function<Asked, Told> answers) throws IOException {
    this(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), answers);
  }

  /**
   * Starts a server with TLS.
   *
   * @param key PEM of PKCS#8, of an elliptic curve
   */
  public LocalApi(InetAddress address, Path cert, Path key, Function<Asked, Told> answers)
      throws IOException, GeneralSecurityException {
    this(secure(address, cert, key), answers);
  }

  private LocalApi(HttpServer server, Function<Asked, Told> answers) {
    this.server = server;
    this.answers = answers;
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  private static HttpServer secure(InetAddress address, Path cert, Path key)
      throws IOException, GeneralSecurityException {
    byte[] der = Base64.getMimeDecoder().decode(Files.readString(key).replaceAll("-----.*", ""));
    Certificate[] chain = {
      CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(cert)))
    };
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "server",
        KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der)),
        new char[0],
        chain);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(new InetSocketAddress(address, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    return server;
  }

  /** Returns its port. */
  public int port() {
    return server.getAddress().getPort();
  }

  /** Returns its address, without a slash at the end. */
  public String url() {
    String scheme = server instanceof HttpsServer ? "https://" : "http://";
    return scheme + server.getAddress().getAddress().getHostAddress() + ":" + port();
  }

  private void serve(HttpExchange exchange) throws IOException {
    Asked request = new Asked(exchange);
    asked.add(request.method + " " + exchange.getRequestURI());
    Told told = fault.apply(request, () -> answers.apply(request));
    told.headers.forEach(exchange.getResponseHeaders()::set);
    boolean head = request.method.equals("HEAD");
    if (head) {
      exchange.getResponseHeaders().set("Content-Length", "" + told.body.length);
    }
    exchange.sendResponseHeaders(
        told.status, head || told.body.length == 0 ? -1 : told.body.length);
    if (!head && told.body.length > 0) {
      exchange.getResponseBody().write(told.body, 0, told.sent);
      exchange.getResponseBody().flush();
      if (told.sent < told.body.length) {
        throw new IOException("the test breaks the connection");
      }
    }
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
