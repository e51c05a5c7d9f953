package sh.crit.e2d.internal.crypto;

/**
 * The certificate of a client.
 *
 * @param name its common name; for one that this node renews, its name in the configuration
 * @param id a digest of its public key, which a renewal keeps; empty if the file cannot be read
 * @param notAfter when it expires, ISO-8601 in UTC; empty if the file cannot be read
 * @param file where this node keeps it renewed; empty if the operator renews it
 * @param stored whether etcd's data has it, and not only this node
 * @param problem what needs the operator, in words that follow the name; empty for nothing
 */
public record ClientCertificateView(
    String name, String id, String notAfter, String file, boolean stored, String problem) {}
