package sh.crit.e2d.db;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A table that is read without its class, by its description in etcd; for shells and tools. Rows
 * are documents as they are stored, with {@link #ENCRYPTED} in place of encrypted values.
 * Read-only. Safe for use by several threads.
 */
@ProviderType
public interface Documents {
  /** Replaces an encrypted value in a document. */
  String ENCRYPTED = "(encrypted)";

  /** The document field that holds an encrypted row's primary key, as it is stored in etcd. */
  String KEY = "_key";

  /** The document field that holds {@link #ENCRYPTED} in place of an encrypted row. */
  String ROW = "_row";

  /** Returns the current description of the table. */
  TableInfo info();

  /** Returns the number of rows. */
  long count();

  /**
   * Returns the row with a primary key.
   *
   * @param key a text for each field of the key, in their order, as in a document
   * @throws E2dbException BAD_QUERY if the number of texts is wrong, or one does not fit its field
   */
  Optional<Map<String, Object>> get(String... key);

  /**
   * Returns the first rows whose fields have these values, in the order of a suitable index if
   * there is one, else of their keys.
   *
   * @param values by field, nested ones as {@code address.city}, as in a document; for a collection
   *     one of its elements; all rows if there are none
   * @param limit maximum number of rows
   * @throws E2dbException BAD_QUERY for unknown and encrypted fields, and for values that do not
   *     fit their field
   */
  List<Map<String, Object>> find(Map<String, String> values, int limit);
}
