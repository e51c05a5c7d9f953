package sh.crit.e2d.db.service;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.lock.HeldLock;

/** A bundle that uses e2db; the test builds it and runs it in the framework. */
public final class Client implements BundleActivator {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  enum Color {
    RED,
    BLUE
  }

  record Thing(@Id @Increment long id, @Index String name, Color color) {}

  @Override
  public void start(BundleContext context) {
    E2db db = context.getService(context.getServiceReference(E2db.class));
    Callable<String> work = () -> work(db);
    context.registerService(
        Callable.class, work, FrameworkUtil.asDictionary(Map.of("client", "e2db")));
  }

  private static String work(E2db db) {
    E2dbTable<Thing> things = db.table(Thing.class);
    var query = things.where(Filter.eq(Thing::name, "one"));
    try (HeldLock lock = db.locks().acquire("things", TIMEOUT).orElseThrow();
        Cache<Thing> cache = things.cache()) {
      db.execute(tx -> {
        tx.holding(lock);
        tx.in(things).insert(new Thing(0, "one", Color.RED));
        tx.in(things).insert(new Thing(0, "two", Color.BLUE));
      });
      if (!cache.awaitRevision(db.revision(), TIMEOUT)) {
        throw new IllegalStateException("the cache stays behind");
      }
      return cache.list(query)
          + " by "
          + String.join("", query.explain().indexes())
          + " of "
          + things.count();
    }
  }

  @Override
  public void stop(BundleContext context) {}
}
