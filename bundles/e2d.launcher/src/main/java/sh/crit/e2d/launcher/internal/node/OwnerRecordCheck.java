package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.ownership.start.EarlyStart.Evidence;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.storage.ObjectLink;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * Checks in the background that the backup store's owner record, which identifies the cluster that
 * owns the store, is unchanged. The node's bookmark file provides a link to the record and its last
 * known content. Exception messages are never passed on, because they may contain the link, which
 * is secret.
 */
final class OwnerRecordCheck {
  private static final Duration DEADLINE = Duration.ofSeconds(1);

  private final long begun = System.nanoTime();
  private final FutureTask<Evidence> task;
  private volatile String doubt = "the store has not answered within a second";

  /** Starts reading the owner record on a background thread. */
  OwnerRecordCheck(Path file, long clusterId) {
    Optional<OwnerBookmark> bookmark =
        load(file).filter(b -> b.cluster().equals(HexId.format(clusterId)));
    if (bookmark.filter(b -> !b.link().isFile()).isPresent()) {
      // This call enables password authentication for proxies. It must come early, because the JDK
      // reads that setting before its first request to any host.
      Proxies.ofEnvironment();
    }
    task =
        new FutureTask<>(() ->
            bookmark.isPresent()
                ? compare(bookmark.get())
                : none("the last run has saved no usable link to the owner's record in the store"));
    Thread thread = new Thread(task, "e2d-owner");
    thread.setDaemon(true);
    thread.start();
  }

  private static Optional<OwnerBookmark> load(Path file) {
    try {
      return OwnerBookmark.parse(Files.readString(file));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Waits for the result, until one second after reading began. */
  Evidence await() {
    try {
      return task.get(begun + DEADLINE.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      return none(
          "the owner's record in the store cannot be read: "
              + e.getCause().getClass().getSimpleName());
    } catch (TimeoutException e) {
      return Evidence.NONE;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Evidence.NONE;
    }
  }

  /** Why the check could not confirm that the record is unchanged. */
  String doubt() {
    return doubt;
  }

  private Evidence none(String why) {
    doubt = why;
    return Evidence.NONE;
  }

  private Evidence compare(OwnerBookmark bookmark) throws IOException, GeneralSecurityException {
    if (bookmark.link().isFile()) {
      return compare(bookmark, Files.newInputStream(Path.of(bookmark.link().uri())));
    }
    HttpURLConnection connection = open(bookmark.link());
    try {
      int status = connection.getResponseCode();
      return status == HttpURLConnection.HTTP_OK
          ? compare(bookmark, connection.getInputStream())
          : none(
              "the store answers the saved link to the owner's record with HTTP status "
                  + status
                  + "; the link may have expired, and is renewed automatically");
    } finally {
      connection.disconnect();
    }
  }

  private Evidence compare(OwnerBookmark bookmark, InputStream stored) throws IOException {
    try (stored) {
      // The bookmark's encoded content is longer than the record that it encodes, so reading this
      // many bytes also detects a record that has grown.
      String content = OwnerBookmark.encode(stored.readNBytes(bookmark.content().length() + 1));
      return content.equals(bookmark.content())
          ? Evidence.of(bookmark.link().isFile(), bookmark.shared())
          : none("the owner's record in the store has changed");
    }
  }

  private static HttpURLConnection open(ObjectLink link)
      throws IOException, GeneralSecurityException {
    HttpURLConnection connection = Proxies.ofEnvironment().open(link.uri(), DEADLINE, DEADLINE);
    connection.setInstanceFollowRedirects(false);
    connection.setUseCaches(false);
    if (link.caCert().isPresent() && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(
          TlsClient.context(
                  null,
                  TlsClient.trustBesideSystem(PemFile.read(link.caCert().get()).certificates()))
              .getSocketFactory());
    }
    return connection;
  }
}
