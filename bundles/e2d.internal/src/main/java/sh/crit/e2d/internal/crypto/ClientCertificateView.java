package sh.crit.e2d.internal.crypto;

/**
 * The certificate of a client.
 *
 * @param name its common name; if this node renews the certificate, its name in the configuration
 * @param id a digest of its public key, which a renewal keeps; empty if the file cannot be read
 * @param notAfter when it expires, ISO-8601 in UTC; empty if the file cannot be read
 * @param file the file in which this node renews it; empty if the operator renews it
 * @param stored whether it is stored in etcd, and not only on this node
 * @param problem a problem for the operator to solve, as a phrase that follows the name; empty for
 *     none
 */
public record ClientCertificateView(
    String name, String id, String notAfter, String file, boolean stored, String problem) {}
