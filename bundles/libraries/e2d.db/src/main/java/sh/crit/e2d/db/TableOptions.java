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
 * @param migrations by the version from which each migrates; a migration changes a row's document
 *     and returns it
 * @param secrets for {@link Encrypted} fields: the first one encrypts, the others still decrypt
 *     older rows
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
   * @param first encrypts new tables at once, and existing ones after {@link E2db#rotate}
   * @param others decrypt older rows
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
   * Returns a copy with a migration.
   *
   * @param from the version from which it migrates to the next one
   * @param migration changes a row as it is stored, a map of fields. It must depend on that row
   *     alone, because it may run several times until the row has been rewritten. It must not
   *     change the primary key
   */
  public TableOptions migrate(int from, UnaryOperator<Map<String, Object>> migration) {
    Map<Integer, UnaryOperator<Map<String, Object>>> all = new HashMap<>(migrations);
    all.put(from, migration);
    return new TableOptions(all, secrets, background);
  }

  /**
   * Makes {@link E2db#table} return before rows are migrated and indexes are built: a thread of the
   * {@link E2db} does that while the table is in use. Beforehand, the migration is only tested on
   * all rows, which takes seconds for 100,000 rows. {@link E2db#awaitMigration} waits for the
   * thread and reports failures.
   */
  public TableOptions inBackground() {
    return new TableOptions(migrations, secrets, true);
  }
}
