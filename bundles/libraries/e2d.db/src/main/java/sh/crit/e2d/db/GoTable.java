package sh.crit.e2d.db;

import java.util.Optional;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;

/**
 * A table that e2db for Go has written, for {@link E2dbTable#importFrom}. Immutable.
 *
 * @param model the name of the Go type, such as {@code User}
 * @param namespace the namespace in the Go application's configuration; may be empty
 * @param secretKey the secret key in the Go application's configuration, for encrypted fields
 * @param tableKey the key of the option {@code WithEncryption}, for encrypted tables
 */
public record GoTable(
    String model, String namespace, Optional<byte[]> secretKey, Optional<byte[]> tableKey) {

  /** A table without a namespace, and without encryption. */
  public static GoTable of(String model) {
    ArgumentChecks.notNull(model, Reason.BAD_CONFIGURATION, "GoTable", "the name of the Go type");
    return new GoTable(model, "", Optional.empty(), Optional.empty());
  }

  public GoTable withNamespace(String name) {
    return new GoTable(model, name, secretKey, tableKey);
  }

  public GoTable withSecretKey(byte[] key) {
    return new GoTable(model, namespace, Optional.of(key), tableKey);
  }

  public GoTable withTableKey(byte[] key) {
    return new GoTable(model, namespace, secretKey, Optional.of(key));
  }
}
