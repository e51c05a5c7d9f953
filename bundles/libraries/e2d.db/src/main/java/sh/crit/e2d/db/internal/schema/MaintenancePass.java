package sh.crit.e2d.db.internal.schema;

import java.util.function.Function;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.txn.Conflict;

/**
 * One maintenance pass over a table. The pass must not record progress after a reconnect, because a
 * restore may have undone its earlier steps.
 */
record MaintenancePass(Etcd etcd, int connection) {
  private static final int ATTEMPTS = 100;

  /** Runs the work, and repeats it whenever {@link #verify} detects a reconnect. */
  static <R> R run(Etcd etcd, String table, Function<MaintenancePass, R> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return work.apply(new MaintenancePass(etcd, etcd.connection()));
      } catch (Conflict e) {
        if (attempt == ATTEMPTS) {
          throw new E2dbException(
              Reason.UNAVAILABLE, table, "the connection to etcd keeps failing", e);
        }
      }
    }
  }

  void verify() {
    if (connection != etcd.connection()) {
      throw new Conflict("the connection");
    }
  }
}
