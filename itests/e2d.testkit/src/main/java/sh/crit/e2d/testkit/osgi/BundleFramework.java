package sh.crit.e2d.testkit.osgi;

import static org.awaitility.Awaitility.await;
import static org.ops4j.pax.exam.CoreOptions.keepCaches;
import static org.ops4j.pax.exam.CoreOptions.workingDirectory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.OptionUtils;
import org.ops4j.pax.exam.nat.internal.NativeTestContainer;
import org.ops4j.pax.exam.options.ProvisionOption;
import org.ops4j.pax.exam.spi.DefaultExamSystem;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationAdmin;

/**
 * A Felix that Pax Exam starts and provisions for one test. Declare it in a field with {@code
 * RegisterExtension}, and it is stopped after the test.
 *
 * <p>Pax Exam 4 has no driver for JUnit 5, so this class uses its native container directly. There
 * is no probe bundle: the test stays on the class path, and sees the services whose packages are
 * {@linkplain BundleOptions#shared shared}. The framework has only the bundles that the test names.
 */
public final class BundleFramework implements AfterEachCallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private NativeTestContainer container;

  /**
   * Starts the framework, and fails if one of its bundles does not start.
   *
   * @param storage the framework's own files, which are kept for another start in the same test
   * @param options those of {@link BundleOptions} and of Pax Exam's {@code CoreOptions}
   */
  public void start(Path storage, Option... options) throws IOException {
    if (container != null) {
      throw new IllegalStateException("the framework runs already; stop it first");
    }
    ExamSystem system =
        DefaultExamSystem.create(
            OptionUtils.combine(options, workingDirectory(storage.toString()), keepCaches()));
    container = new NativeTestContainer(system, new FrameworkFactory());
    container.start();
    // Pax Exam only logs such a failure, and the test would then wait for a service in vain.
    for (ProvisionOption<?> option : system.getOptions(ProvisionOption.class)) {
      Bundle bundle = context().getBundle(option.getURL());
      if (option.shouldStart() && bundle.getState() != Bundle.ACTIVE) {
        throw new AssertionError(bundle.getSymbolicName() + " did not start; the log says why");
      }
    }
  }

  /** Returns the context of the framework itself, which sees all services. */
  public BundleContext context() {
    return container.getSystemBundle().getBundleContext();
  }

  /** Adds a bundle of the class path to the running framework, without starting it. */
  public Bundle install(String artifact) throws BundleException {
    return context().installBundle(BundleOptions.dependency(artifact).getURL());
  }

  /** Waits for a service whose package is shared. */
  public <T> T service(Class<T> type) {
    return await("the service " + type.getName())
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(() -> find(type), Objects::nonNull);
  }

  private <T> T find(Class<T> type) {
    var reference = context().getServiceReference(type);
    return reference == null ? null : context().getService(reference);
  }

  /** Replaces a configuration. Config Admin delivers it later, on a thread of its own. */
  public void configure(String pid, Map<String, ?> values) throws IOException {
    service(ConfigurationAdmin.class)
        .getConfiguration(pid, "?")
        .update(FrameworkUtil.asDictionary(values));
  }

  /** Stops the framework if it runs, and fails if its bundles do not stop. */
  public void stop() {
    if (container != null) {
      container.stop();
      container = null;
    }
  }

  @Override
  public void afterEach(ExtensionContext test) {
    stop();
  }
}
