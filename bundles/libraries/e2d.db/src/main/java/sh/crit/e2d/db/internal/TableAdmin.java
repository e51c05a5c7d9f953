package sh.crit.e2d.db.internal;

import sh.crit.e2d.db.BulkWriter;
import sh.crit.e2d.db.internal.schema.TableMaintenance;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Scope;

/** The table operations that need several transactions. */
record TableAdmin(TableMaintenance maintenance, CurrentTransaction running, int operationLimit) {
  <T> BulkWriter<T> bulk(OpenTable table, Scope home) {
    return new DefaultBulkWriter<>(table, home, running, operationLimit);
  }

  boolean drop(OpenTable table) {
    boolean existed = maintenance.drop(table);
    table.dropped(true);
    return existed;
  }
}
