package sh.crit.e2d.db.test;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;

/**
 * Provides the parameters that {@link WithEtcd} promises. A test would find those of its class in
 * the store, so their names have the ID of the test.
 */
final class EtcdParameters implements ParameterResolver {
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(EtcdParameters.class);
  private static final AtomicInteger TESTS = new AtomicInteger();

  /** A connection that JUnit closes after the test: before 5.13 for the first type. */
  @SuppressWarnings("deprecation")
  private record Connection(E2db db)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      db.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == E2db.class || type == E2dbConfig.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == E2db.class
        ? context
            .getStore(STORE)
            .getOrComputeIfAbsent(
                "db " + context.getUniqueId(),
                key -> new Connection(E2db.connect(config(context))),
                Connection.class)
            .db()
        : config(context);
  }

  private static E2dbConfig config(ExtensionContext context) {
    return context
        .getStore(STORE)
        .getOrComputeIfAbsent(
            "config " + context.getUniqueId(),
            key ->
                E2dbConfig.of(TestEtcd.clientUrl())
                    .withNamespace("test-" + TESTS.incrementAndGet()),
            E2dbConfig.class);
  }
}
