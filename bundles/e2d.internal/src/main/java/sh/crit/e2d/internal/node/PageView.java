package sh.crit.e2d.internal.node;

/**
 * The addresses of the status page. Fields that do not apply are empty.
 *
 * @param url the URL for use on this machine
 * @param ssh the command that forwards the page to another machine
 * @param forwardedUrl the page's URL on that machine
 * @param secureUrl the TLS URL for other machines; it contains a token if the node has the CA's key
 * @param tokenExpiry when that token expires, ISO-8601 in UTC
 */
public record PageView(
    String url, String ssh, String forwardedUrl, String secureUrl, String tokenExpiry) {}
