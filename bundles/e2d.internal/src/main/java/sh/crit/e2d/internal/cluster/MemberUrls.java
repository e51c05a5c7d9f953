package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * Compares the URLs of members and ignores their scheme. While a cluster changes to TLS, a URL in
 * etcd's member list may have another scheme than the URL that the node is configured with.
 */
public final class MemberUrls {
  private MemberUrls() {}

  /** Whether one of the URLs has the same host and port as {@code wanted}. */
  public static boolean contain(List<String> urls, String wanted) {
    for (String url : urls) {
      if (isSame(url, wanted)) {
        return true;
      }
    }
    return false;
  }

  /** Whether one of the URLs has the same host as {@code wanted}, on any port. */
  public static boolean containHost(List<String> urls, String wanted) {
    return urls.stream().map(MemberUrls::host).anyMatch(host(wanted)::equalsIgnoreCase);
  }

  private static String host(String url) {
    return url.replaceAll("^\\w+://|(:\\d+)?/?$", "");
  }

  /** Whether two URLs are equal apart from their scheme. */
  public static boolean isSame(String one, String other) {
    int begin = address(one);
    int length = one.length() - begin;
    int address = address(other);
    return other.length() - address == length && one.regionMatches(begin, other, address, length);
  }

  /** The position after the scheme. */
  private static int address(String url) {
    return Math.max(0, url.indexOf("://"));
  }
}
