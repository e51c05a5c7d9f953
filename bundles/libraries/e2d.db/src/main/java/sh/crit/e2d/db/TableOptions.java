package sh.crit.e2d.db;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;

/**
 * Options for opening a table.
 *
 * @param migrations the migrations, keyed by the version that they migrate from; each changes a
 *     row's map of fields and returns it
 * @param secrets the secrets for {@link Encrypted} fields: the first one encrypts, and the others
 *     decrypt older rows
 * @param background whether the table can be used while its rows and indexes are migrated; see
 *     {@link #inBackground}
 */
public record TableOptions(
    Map<Integer, UnaryOperator<Map<String, Object>>> migrations,
    List<Secret> secrets,
    boolean background) {
  /** Copies map and list. */
  public TableOptions {
    migrations = Map.copyOf(migrations);
    secrets = List.copyOf(secrets);
  }

  /** No migrations, no secrets, no work in the background. */
  public static TableOptions none() {
    return new TableOptions(Map.of(), List.of(), false);
  }

  /**
   * Returns a copy with secrets for {@link Encrypted} fields.
   *
   * @param first the secret for encrypting; an existing table uses it only after {@link
   *     E2db#rotate}
   * @param others additional secrets for decrypting older rows
   */
  public TableOptions withSecrets(Secret first, Secret... others) {
    List<Secret> all = new ArrayList<>();
    all.add(given(first));
    for (Secret other : others) {
      all.add(given(other));
    }
    return new TableOptions(migrations, all, background);
  }

  private static Secret given(Secret secret) {
    return ArgumentChecks.notNull(
        secret, Reason.BAD_CONFIGURATION, "TableOptions.withSecrets", "a secret, or no argument");
  }

  /**
   * Returns a copy with a migration from one version of the table to the next.
   *
   * @param from the older of the two versions
   * @param migration a function that changes a stored row, given as a map of fields. It may run
   *     several times for a row until that row has been rewritten, so its result must depend only
   *     on the row. It must not change the primary key
   */
  public TableOptions migrate(int from, UnaryOperator<Map<String, Object>> migration) {
    Map<Integer, UnaryOperator<Map<String, Object>>> all = new HashMap<>(migrations);
    all.put(from, migration);
    return new TableOptions(all, secrets, background);
  }

  /**
   * Returns a copy with which {@link E2db#table} does not wait for rows to be migrated and indexes
   * to be built. A background thread of the {@link E2db} does that while the table is in use.
   * Opening the table still tests the migration on all rows, which takes seconds for 100,000 rows.
   * {@link E2db#awaitMigration} waits for the thread and reports failures.
   */
  public TableOptions inBackground() {
    return new TableOptions(migrations, secrets, true);
  }
}
