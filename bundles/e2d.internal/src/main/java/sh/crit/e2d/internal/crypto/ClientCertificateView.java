package sh.crit.e2d.internal.crypto;

/**
 * The certificate of a client.
 *
 * @param name the common name; if this node renews the certificate, its name in the configuration
 * @param id a digest of the public key, which a renewal does not change; empty if the file cannot
 *     be read
 * @param notAfter when the certificate expires, ISO-8601 in UTC; empty if the file cannot be read
 * @param file the file in which this node renews the certificate; empty if the operator renews it
 * @param stored whether the certificate is stored in etcd, and not only on this node
 * @param problem a problem for the operator to solve, as a phrase to append to the name; empty for
 *     none
 */
public record ClientCertificateView(
    String name, String id, String notAfter, String file, boolean stored, String problem) {}
