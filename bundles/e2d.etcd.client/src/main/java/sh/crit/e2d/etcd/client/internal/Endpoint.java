package sh.crit.e2d.etcd.client.internal;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.transport.MemberUrl;

/**
 * The parts of a client URL.
 *
 * @param name the address that the member advertises; its certificate is for this host
 * @param target the address to connect to, usually the same as {@code name}
 * @param tls whether the scheme is https
 */
record Endpoint(HostPort name, HostPort target, boolean tls) {
  /**
   * Parses a client URL that a member advertises.
   *
   * @throws E2dException BAD_CONFIGURATION if the URL is malformed
   */
  static Endpoint parse(String url) throws E2dException {
    return MemberUrl.parse(url)
        .map(parts -> {
          HostPort name = new HostPort(parts.host(), parts.port());
          return new Endpoint(name, name, parts.tls());
        })
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.BAD_CONFIGURATION,
                "etcd.connect",
                url,
                "'" + url + "' is not a client URL; use the form http://10.0.2.15:2379"));
  }
}
