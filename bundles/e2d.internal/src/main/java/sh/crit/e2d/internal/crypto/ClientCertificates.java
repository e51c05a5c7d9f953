package sh.crit.e2d.internal.crypto;

import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/**
 * The client certificates that the cluster tracks, in order to warn before they expire. The service
 * is registered on nodes that have a CA. Any thread may call it.
 */
public interface ClientCertificates {

  /** Returns the tracked certificates, ordered by expiry; up to a minute old. Does not block. */
  List<ClientCertificateView> remembered();

  /**
   * Queries etcd, and returns the tracked certificates and those that this node renews.
   *
   * @param notes receives a message if synchronizing with etcd fails and has to be done later
   * @throws E2dException if this node's files cannot be used
   */
  List<ClientCertificateView> list(Consumer<String> notes) throws E2dException;

  /**
   * Tracks a certificate, replacing any with the same public key.
   *
   * @param content the certificate, with its intermediate certificates
   * @return all certificates with the same name
   * @throws E2dException BAD_USAGE unless it is a client certificate that the cluster's CA has
   *     signed
   */
  List<ClientCertificateView> remember(byte[] content, Consumer<String> notes) throws E2dException;

  /**
   * Stops the warnings about a certificate, which stays valid.
   *
   * @throws E2dException NOT_FOUND if no certificate has this name or ID, BAD_USAGE if several do
   */
  ClientCertificateView forget(String nameOrId, Consumer<String> notes) throws E2dException;
}
