package sh.crit.e2d.db.internal.schema;

import io.etcd.jetcd.api.ResponseHeader;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.txn.LastSeen;
import sh.crit.e2d.db.internal.txn.OpenTable;

/** Opens tables, and opens them again after a restore. Safe for use by several threads. */
public final class TableOpener {
  private static final Logger LOGGER = LoggerFactory.getLogger(TableOpener.class);

  private final Schemas schemas;
  private final TableMaintenance maintenance;
  private final BackgroundMaintenance background;

  public TableOpener(
      Schemas schemas, TableMaintenance maintenance, BackgroundMaintenance background) {
    this.schemas = schemas;
    this.maintenance = maintenance;
    this.background = background;
  }

  /** Creates a table, or migrates it to the model. */
  public OpenTable open(TableModel model, RowCodec codec, TableOptions options) {
    OpenTable table =
        new OpenTable(model, schemas.layout(), codec, describe(model, codec, options), options);
    Schemas.Lookup now = schemas.lookUp(model.name(), 0);
    table.seen(table.seen().at(now.header()));
    table.connection(schemas.connection());
    if (now.stored().filter(stored -> stored.description().unfinished(model)).isPresent()) {
      if (options.background()) {
        background.begin(table);
      } else {
        maintenance.finish(table);
      }
    }
    return table;
  }

  private TableState describe(TableModel model, RowCodec codec, TableOptions options) {
    Consumer<OpenTable> trial =
        options.background() ? maintenance::dryRun : maintenance::dryRunWithUnique;
    return schemas.open(
        model,
        codec,
        options,
        next -> trial.accept(new OpenTable(model, schemas.layout(), codec, next)));
  }

  /**
   * Reads a table's description (its schema in etcd) again. After a restore, it opens the table as
   * a restart of the application would, except that a dropped table is not recreated.
   *
   * @throws E2dbException SCHEMA_DIFFERS, WRONG_SECRET
   */
  public void refresh(OpenTable table) {
    TableModel model = table.model();
    if (table.dropped()) {
      schemas.create(model, table.codec());
      table.dropped(false);
    }
    LastSeen seen = table.seen();
    long known = table.state().revision();
    Schemas.Lookup now = schemas.lookUp(model.name(), 0);
    int connection = schemas.connection();
    boolean restored = seen.showsRestore(now.header()) || lostDescription(table, known, now);
    if (now.stored().isEmpty() && (!restored || wasDropped(table, seen, now.header()))) {
      table.seen(seen.asDropped());
    } else if (restored) {
      describe(model, table.codec(), table.options().inBackground());
      now = schemas.lookUp(model.name(), 0);
      table.restored(seen.at(now.header()));
      LOGGER.info("table {}: opened again, because the cluster was restored", model.name());
    }
    Schemas.Stored found = Schemas.check(now.stored(), model, table.codec());
    table.state(found.description().state(found.revision(), model));
    table.seen(seen.at(now.header()));
    table.connection(connection);
    if (restored && found.description().unfinished(model)) {
      background.begin(table);
    }
  }

  /**
   * Whether the description that was written at the known revision is missing from etcd's history.
   * This reveals a restore that kept the cluster ID, even if the restored cluster has since reached
   * its previous revision again.
   */
  private boolean lostDescription(OpenTable table, long known, Schemas.Lookup now) {
    if (now.stored().filter(stored -> stored.revision() < known).isPresent()) {
      return true;
    }
    if (now.stored().filter(stored -> fits(table, stored)).isPresent()) {
      return false;
    }
    try {
      return schemas
          .lookUp(table.model().name(), known)
          .stored()
          .filter(then -> then.revision() == known && fits(table, then))
          .isEmpty();
    } catch (E2dbException e) {
      if (e.reason() != Reason.COMPACTED) {
        throw e;
      }
      return false;
    }
  }

  private static boolean fits(OpenTable table, Schemas.Stored stored) {
    return Schemas.matches(stored.description(), table.model(), table.codec());
  }

  /**
   * Whether a table is missing from a restored cluster because it was dropped, either before or
   * after the restore.
   */
  private boolean wasDropped(OpenTable table, LastSeen seen, ResponseHeader now) {
    long tombstone = schemas.droppedAt(table.model().name());
    // If the restore raised the revision, a tombstone that is older than the known description
    // belongs to a previous table of this name. Otherwise any tombstone indicates a drop.
    boolean raised = seen.showsRestore(now) && now.getRevision() >= seen.revision();
    return seen.dropped() || tombstone > (raised ? table.state().revision() : 0);
  }
}
