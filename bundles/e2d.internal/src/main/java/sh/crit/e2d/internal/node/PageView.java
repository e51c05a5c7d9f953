package sh.crit.e2d.internal.node;

/**
 * The addresses of the status page. What does not apply is empty.
 *
 * @param url on this machine
 * @param ssh the command that forwards it to another machine
 * @param forwardedUrl where it is on that machine then
 * @param secureUrl with TLS, for other machines; it contains a token if the node has the CA's key
 * @param tokenExpiry when that token ends, ISO-8601 in UTC
 */
public record PageView(
    String url, String ssh, String forwardedUrl, String secureUrl, String tokenExpiry) {}
