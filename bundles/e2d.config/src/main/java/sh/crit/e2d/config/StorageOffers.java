package sh.crit.e2d.config;

import java.util.Collection;
import java.util.Locale;

/**
 * Matches URLs against the entries of the manifest header {@code E2D-Storage-Schemes}, in which an
 * OSGi bundle lists the backup stores that it supports. An entry is a scheme, such as {@code gs},
 * or a scheme limited to the hosts of a domain, such as {@code https://*.example.net}.
 */
public final class StorageOffers {
  private static final String ANY_HOST = "://*";

  private StorageOffers() {}

  /**
   * Whether one of the entries matches a URL.
   *
   * @param url a full URL, only its scheme and host, or only its scheme
   */
  public static boolean serve(Collection<String> entries, String url) {
    String[] parts = url.split("://", 2);
    String host = parts.length < 2 ? "" : parts[1].split("/", 2)[0].toLowerCase(Locale.ROOT);
    String domains = parts[0] + ANY_HOST;
    for (String entry : entries) {
      if (entry.equals(parts[0])
          || (entry.startsWith(domains) && host.endsWith(entry.substring(domains.length())))) {
        return true;
      }
    }
    return false;
  }
}
