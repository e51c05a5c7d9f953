package sh.crit.e2d.crypto.internal.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.common.json.Gsons;

/**
 * The cluster's record of a client certificate. Lists of these records are stored in etcd and in a
 * file on each node, and any two lists can be merged.
 *
 * @param id a digest of the public key, so that a renewed certificate replaces the previous one
 * @param authority a digest of the public key of the CA that signed the certificate
 * @param notBefore in seconds since 1970
 * @param notAfter in seconds since 1970
 * @param version the higher version wins a merge; {@link #FOUND} if e2d found the certificate on
 *     disk and no operator has registered it
 * @param forgotten whether the record is a tombstone, which keeps a merge with another list from
 *     bringing the certificate back
 */
record ClientRecord(
    String id,
    String name,
    String authority,
    long notBefore,
    long notAfter,
    long version,
    boolean forgotten) {
  static final long FOUND = 0;

  /** The maximum number of records in a list. Such a list fits easily into one etcd request. */
  static final int MAX = 2000;

  private static final Logger LOG = LoggerFactory.getLogger(ClientRecord.class);
  private static final int DIGITS = 12;
  private static final Comparator<ClientRecord> PRECEDENCE =
      Comparator.comparingLong(ClientRecord::version)
          .thenComparingLong(ClientRecord::notBefore)
          .thenComparing(ClientRecord::toString);

  ClientRecord {
    // Sanitize the values, because any etcd client can write the list.
    id = Subjects.printable(id);
    name = Subjects.printable(name);
    authority = Subjects.printable(authority);
    notAfter = Instant.ofEpochSecond(notAfter).getEpochSecond();
  }

  static ClientRecord of(X509Certificate certificate, X509Certificate signer) {
    return new ClientRecord(
        idOf(certificate),
        Subjects.commonName(certificate),
        idOf(signer),
        certificate.getNotBefore().toInstant().getEpochSecond(),
        certificate.getNotAfter().toInstant().getEpochSecond(),
        FOUND,
        false);
  }

  static String idOf(X509Certificate certificate) {
    return Sha256.of(certificate.getPublicKey().getEncoded()).substring(0, DIGITS);
  }

  Instant end() {
    return Instant.ofEpochSecond(notAfter);
  }

  ClientRecord with(long newVersion, boolean isForgotten) {
    return new ClientRecord(id, name, authority, notBefore, notAfter, newVersion, isForgotten);
  }

  /**
   * Merges two lists, with the same result in any order. The result is sorted by expiry, and the
   * records that expire first are dropped if there are too many.
   */
  static List<ClientRecord> merge(List<ClientRecord> some, List<ClientRecord> others) {
    Map<String, ClientRecord> all = new TreeMap<>();
    Stream.concat(some.stream(), others.stream())
        .forEach(each -> all.merge(each.id, each, BinaryOperator.maxBy(PRECEDENCE)));
    return all.values().stream()
        .sorted(Comparator.comparingLong(ClientRecord::notAfter))
        .skip(Math.max(0, all.size() - MAX))
        .toList();
  }

  /** Parses a list. A damaged list is treated as empty, so that a merge replaces it. */
  static List<ClientRecord> parse(byte[] json) {
    try {
      return List.of(Gsons.COMPACT.fromJson(new String(json, UTF_8), ClientRecord[].class));
    } catch (RuntimeException e) {
      LOG.debug("a list of client certificates is damaged: {}", e.getClass().getName());
      return List.of();
    }
  }

  static String json(List<ClientRecord> all) {
    return Gsons.COMPACT.toJson(all);
  }
}
