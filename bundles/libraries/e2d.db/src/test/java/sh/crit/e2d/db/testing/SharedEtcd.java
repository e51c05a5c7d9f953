package sh.crit.e2d.db.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * One etcd for all tests of the module. A test takes an {@link E2dbConfig} with a namespace of its
 * own as parameter, or the {@link RealEtcd} itself.
 */
public final class SharedEtcd implements ParameterResolver {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  private record Running(Path dir, RealEtcd etcd) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      etcd.close();
      try (Stream<Path> files = Files.walk(dir)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** One that serves, alone in its cluster; the machine's disk is not waited for. */
  public static RealEtcd alone(Path dir) {
    return new RealEtcd("alone", dir, "http").with("--unsafe-no-fsync").foundAlone().awaitServing();
  }

  private static Running start() {
    try {
      Path dir = Files.createTempDirectory("e2db");
      return new Running(dir, alone(dir));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == E2dbConfig.class || type == RealEtcd.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    RealEtcd etcd =
        context
            .getRoot()
            .getStore(ExtensionContext.Namespace.create(SharedEtcd.class))
            .getOrComputeIfAbsent("etcd", key -> start(), Running.class)
            .etcd();
    return parameter.getParameter().getType() == RealEtcd.class
        ? etcd
        : E2dbConfig.of(etcd.clientUrl).withNamespace("test-" + NAMESPACES.incrementAndGet());
  }
}
