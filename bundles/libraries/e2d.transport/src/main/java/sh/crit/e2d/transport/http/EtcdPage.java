package sh.crit.e2d.transport.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * One request for a page that etcd serves over HTTP/1, such as its health or its metrics. The
 * request uses no proxy, follows no redirect and keeps no connection open.
 *
 * <p>The JDK's newer {@code HttpClient} is not used, because it refuses host names with
 * underscores, which etcd accepts, and has no timeout for reading the body.
 */
public final class EtcdPage implements AutoCloseable {
  private final HttpURLConnection connection;

  /**
   * Prepares the request, and sends nothing yet.
   *
   * @param silence how long to wait for the connection, and for each part of the answer
   */
  public EtcdPage(String url, Duration silence) throws IOException {
    try {
      connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    } catch (IllegalArgumentException e) {
      throw new IOException(url + " is not a valid URL", e);
    }
    int millis = (int) Math.max(1, Math.min(silence.toMillis(), Integer.MAX_VALUE));
    connection.setConnectTimeout(millis);
    connection.setReadTimeout(millis);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Connection", "close");
  }

  /** Sets the client's certificate and the trusted CAs for an {@code https} URL. */
  public void useTls(SSLSocketFactory tls) {
    ((HttpsURLConnection) connection).setSSLSocketFactory(tls);
  }

  /** Accepts a certificate from a trusted CA even if it does not match the host of the URL. */
  public void acceptAnyHostName() {
    ((HttpsURLConnection) connection).setHostnameVerifier((host, session) -> true);
  }

  /** Sends the request, and returns whether the status of the answer is 200. */
  public boolean isOk() throws IOException {
    return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
  }

  /**
   * Sends the request, and returns the body, which can be read until this page is closed.
   *
   * @throws IOException also if the status is not 200
   */
  public BufferedReader body() throws IOException {
    if (!isOk()) {
      throw new IOException("the HTTP status is not 200");
    }
    return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
  }

  /** Whether the response has a header with this value, ignoring case. */
  public boolean hasHeader(String name, String value) {
    return value.equalsIgnoreCase(connection.getHeaderField(name));
  }

  @Override
  public void close() {
    connection.disconnect();
  }
}
