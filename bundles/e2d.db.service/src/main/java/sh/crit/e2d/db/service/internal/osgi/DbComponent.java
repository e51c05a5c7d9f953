package sh.crit.e2d.db.service.internal.osgi;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.db.Documents;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbConfig.Tls;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.TableInfo;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.Transaction;
import sh.crit.e2d.db.internal.DefaultE2db;
import sh.crit.e2d.db.lock.Locks;

/**
 * The e2db service, which stores its tables in this node's etcd cluster. The component is created
 * on first use, so that nodes that never use it spend neither memory nor connections on it.
 */
@Component(
    service = E2db.class,
    configurationPid = "sh.crit.e2d.db",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DbComponent implements E2db {
  private final DefaultE2db database;
  private final Optional<ClusterRecorder> recorder;

  /** Connects to etcd. Called when the service is first used. */
  @Activate
  public DbComponent(DbConfig config, BundleContext context) {
    E2dbConfig settings = settings(config);
    this.database = DefaultE2db.connect(settings);
    this.recorder =
        isInE2d() ? Optional.of(new ClusterRecorder(settings, context)) : Optional.empty();
  }

  /** Whether this OSGi bundle runs inside e2d; it can also run in other OSGi frameworks. */
  private static boolean isInE2d() {
    try {
      Class.forName(
          "sh.crit.e2d.internal.node.NodeService", false, DbComponent.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /** Converts the service's configuration to the settings for connecting to etcd. */
  public static E2dbConfig settings(DbConfig config) {
    E2dbConfig plain = E2dbConfig.of(config.endpoints()).withNamespace(config.namespace());
    E2dbConfig settings = withUser(plain, config);
    return config.caCert().isEmpty()
        ? settings
        : settings.withTls(
            new Tls(Path.of(config.caCert()), file(config.cert()), file(config.key())));
  }

  private static E2dbConfig withUser(E2dbConfig plain, DbConfig config) {
    if (config.rootPasswordFile().isEmpty()) {
      return config.user().isEmpty() ? plain : plain.withUser(config.user(), config.password());
    }
    try {
      String line = Files.readString(Path.of(config.rootPasswordFile()));
      return plain.withUser("root", line.lines().findFirst().orElse(""));
    } catch (IOException e) {
      throw new UncheckedIOException(config.rootPasswordFile() + " cannot be read", e);
    }
  }

  private static Optional<Path> file(String path) {
    return path.isEmpty() ? Optional.empty() : Optional.of(Path.of(path));
  }

  @Deactivate
  void deactivate() {
    recorder.ifPresent(ClusterRecorder::close);
    database.close();
  }

  @Override
  public <T> E2dbTable<T> table(Class<T> type, TableOptions options) {
    return database.table(type, options);
  }

  @Override
  public boolean awaitMigration(E2dbTable<?> table, Duration timeout) {
    return database.awaitMigration(table, timeout);
  }

  @Override
  public List<TableInfo> tables() {
    return database.tables();
  }

  @Override
  public Documents documents(String table) {
    return database.documents(table);
  }

  @Override
  public <R, X extends Exception> R transact(Transaction.Work<R, X> work) throws X {
    return database.transact(work);
  }

  @Override
  public long revision() {
    return database.revision();
  }

  @Override
  public Locks locks(Duration timeToLive) {
    return database.locks(timeToLive);
  }

  @Override
  public long reindex(E2dbTable<?> table) {
    return database.reindex(table);
  }

  @Override
  public boolean rotate(E2dbTable<?> table) {
    return database.rotate(table);
  }

  @Override
  public boolean drop(String table) {
    return database.drop(table);
  }

  /** Does nothing, because the service is shared and is closed when its bundle stops. */
  @Override
  public void close() {}
}
