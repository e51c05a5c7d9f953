package sh.crit.e2d.internal.crypto;

import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/**
 * The certificates of clients that the cluster remembers, in order to warn before they end. It is
 * registered on nodes that have a CA. Any thread may call it.
 */
public interface ClientCertificates {
  /**
   * How the warnings about remembered certificates begin. Their words change only with their cause.
   */
  String WARNING = "the client certificate ";

  /** The remembered ones as of the last minute, the first to end first. Returns at once. */
  List<ClientCertificateView> remembered();

  /**
   * Asks etcd, and returns the remembered ones and those that this node renews.
   *
   * @param notes is told if this node and etcd could not exchange what they know, which they then
   *     do later
   * @throws E2dException if this node's files cannot be used
   */
  List<ClientCertificateView> list(Consumer<String> notes) throws E2dException;

  /**
   * Remembers a certificate, in the place of one with the same key.
   *
   * @param content the certificate, with those between it and the CA
   * @return all of its name
   * @throws E2dException BAD_USAGE unless it is a client's, and the cluster's CA has signed it
   */
  List<ClientCertificateView> remember(byte[] content, Consumer<String> notes) throws E2dException;

  /**
   * Ends the warnings about a certificate, which stays valid.
   *
   * @throws E2dException NOT_FOUND if none has this name or ID, BAD_USAGE if several have
   */
  ClientCertificateView forget(String nameOrId, Consumer<String> notes) throws E2dException;
}
