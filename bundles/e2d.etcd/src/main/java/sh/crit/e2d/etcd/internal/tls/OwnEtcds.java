package sh.crit.e2d.etcd.internal.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The certificates that give only this process access to the private etcd instances that it runs
 * for itself.
 *
 * <p>Static, because the framework creates the component that starts such an etcd separately from
 * the one that calls it, and only a URL is passed between them.
 */
public final class OwnEtcds {
  private static final Map<String, PemFiles> BY_URL = new ConcurrentHashMap<>();
  private static final Map<String, String> PRIVATE_URLS = new ConcurrentHashMap<>();
  private static OwnPair pair;

  private OwnEtcds() {}

  /**
   * Writes the files with which such an etcd and this process authenticate each other.
   *
   * @param directory readable for the owner alone
   */
  public static PemFiles files(Path directory) throws IOException {
    return pair().write(directory);
  }

  /**
   * All these etcds share one certificate, because a client may still have a connection to an
   * earlier etcd at the same port.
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

  /** Makes clients use the files for a URL. */
  public static void add(String url, PemFiles files) {
    BY_URL.put(url, files);
  }

  /** Makes clients call the node's member at its private URL instead of the advertised one. */
  public static void redirect(String url, String privateUrl, PemFiles files) {
    PRIVATE_URLS.put(url, privateUrl);
    add(url, files);
  }

  /** Where to connect for a URL. */
  public static String target(String url) {
    return PRIVATE_URLS.getOrDefault(url, url);
  }

  /** Forgets the files and the redirect of a URL; called when nothing serves there any more. */
  public static void remove(String url) {
    BY_URL.remove(url);
    PRIVATE_URLS.remove(url);
  }

  /** Whether one of these etcds is at a URL. */
  public static boolean isAt(String url) {
    return BY_URL.containsKey(url);
  }

  /**
   * Returns the files for a URL.
   *
   * @param otherwise for all other etcds
   */
  public static PemFiles at(String url, PemFiles otherwise) {
    return BY_URL.getOrDefault(url, otherwise);
  }
}
