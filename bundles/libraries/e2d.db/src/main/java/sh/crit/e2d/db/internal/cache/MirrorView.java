package sh.crit.e2d.db.internal.cache;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.cache.View;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.query.TableQuery;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Scope;

/** Adapts an in-memory mirror of a table to the interface through which queries read from etcd. */
record MirrorView<T>(OpenTable table, Mirror mirror) implements View<T>, Scope {
  @Override
  public long revision() {
    return mirror.revision();
  }

  @Override
  @SuppressWarnings("unchecked")
  public Optional<T> get(Object... key) {
    return (Optional<T>) mirror.object(table.row(table.model().keyOf(key)));
  }

  @Override
  public List<T> list(Query<T> query) {
    return here(query).list();
  }

  @Override
  public long count(Query<T> query) {
    return here(query).count();
  }

  private Query<T> here(Query<T> query) {
    String subject = table.model().typeName();
    return ((TableQuery<T>) ArgumentChecks.notNullInQuery(query, subject, "a query"))
        .on(table, this);
  }

  @Override
  public <R> R read(OpenTable of, Function<Reader, R> work) {
    return work.apply(mirror);
  }

  @Override
  public <R> R readAt(OpenTable of, long revision, Function<Reader, R> work) {
    throw new IllegalStateException("a cache has one revision");
  }

  @Override
  public <R> R write(Function<Attempt, R> work) {
    throw new IllegalStateException("a cache is read-only");
  }

  @Override
  public Scope home() {
    return this;
  }

  @Override
  public boolean transactional() {
    return true;
  }

  @Override
  public Etcd etcd() {
    throw new IllegalStateException("a cache sends no requests");
  }
}
