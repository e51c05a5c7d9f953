package sh.crit.e2d.etcd.internal.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A registry, by URL, of the certificates for e2d's private etcd instances, such as the temporary
 * etcd of a restore. Only this process has access to those instances.
 *
 * <p>The registry is static, because OSGi creates the component that starts such an etcd separately
 * from the one that calls it, and only a URL is passed between them.
 */
public final class OwnEtcds {
  private static final Map<String, PemFiles> BY_URL = new ConcurrentHashMap<>();
  private static final Map<String, String> PRIVATE_URLS = new ConcurrentHashMap<>();
  private static OwnPair pair;

  private OwnEtcds() {}

  /**
   * Writes the PEM files with which a private etcd and this process authenticate each other.
   *
   * @param directory a directory that only its owner can read
   */
  public static PemFiles files(Path directory) throws IOException {
    return pair().write(directory);
  }

  /**
   * Returns the certificate and key that all private etcds share. They share them because a client
   * may still have a connection to an earlier etcd at the same port.
   */
  private static synchronized OwnPair pair() throws IOException {
    if (pair == null) {
      try {
        pair = OwnPair.make();
      } catch (GeneralSecurityException e) {
        throw new IOException("no certificate can be created: " + e.getMessage(), e);
      }
    }
    return pair;
  }

  /** Makes e2d's clients use these PEM files when they connect to the URL. */
  public static void add(String url, PemFiles files) {
    BY_URL.put(url, files);
  }

  /** Makes e2d's clients call the local member at its private URL instead of the advertised one. */
  public static void redirect(String url, String privateUrl, PemFiles files) {
    PRIVATE_URLS.put(url, privateUrl);
    add(url, files);
  }

  /** Returns the private URL to which a URL is redirected, or else the URL itself. */
  public static String target(String url) {
    return PRIVATE_URLS.getOrDefault(url, url);
  }

  /** Forgets the files and the redirect of a URL; called when nothing serves there any more. */
  public static void remove(String url) {
    BY_URL.remove(url);
    PRIVATE_URLS.remove(url);
  }

  /** Whether a private etcd is registered for the URL. */
  public static boolean isAt(String url) {
    return BY_URL.containsKey(url);
  }

  /**
   * Returns the PEM files with which to connect to a URL.
   *
   * @param otherwise the files to use if no private etcd is registered for the URL
   */
  public static PemFiles at(String url, PemFiles otherwise) {
    return BY_URL.getOrDefault(url, otherwise);
  }
}
