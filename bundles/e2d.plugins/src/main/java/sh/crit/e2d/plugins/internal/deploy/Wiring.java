package sh.crit.e2d.plugins.internal.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.plugins.internal.check.PluginPlatform;

/** Installs, starts, replaces and uninstalls individual bundles in the OSGi framework. */
final class Wiring {
  private static final Logger LOG = LoggerFactory.getLogger(Wiring.class);
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final BundleContext context;
  private final FrameworkWiring framework;
  private final Duration offer;
  private final TimeLimitedCalls calls;

  Wiring(BundleContext context, DeployTimeouts timeout) {
    this.context = context;
    this.offer = timeout.offer();
    this.calls = new TimeLimitedCalls(timeout.call());
    this.framework =
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkWiring.class);
  }

  /** Replaces the content of a bundle. */
  ChangeResult replace(Bundle bundle, BundleContent content, boolean start) {
    try (InputStream in = Files.newInputStream(content.jar())) {
      stop(bundle);
      calls.change("updated " + bundle.getSymbolicName(), () -> bundle.update(in));
      refresh(bundle);
    } catch (BundleException | IOException e) {
      return new ChangeResult.Failed("cannot replace it: " + cause(e));
    }
    return start ? start(bundle) : resolve(bundle);
  }

  private ChangeResult resolve(Bundle bundle) {
    try {
      calls.change(
          "resolved " + bundle.getSymbolicName(), () -> framework.resolveBundles(List.of(bundle)));
    } catch (BundleException e) {
      return new ChangeResult.Failed("cannot be resolved: " + cause(e));
    }
    return bundle.getState() == Bundle.INSTALLED
        ? unresolved(bundle, Optional.empty())
        : new ChangeResult.Done();
  }

  /**
   * Starts a bundle. Returns Waiting if a requirement is missing, which a plugin may provide later.
   */
  ChangeResult start(Bundle bundle) {
    try {
      calls.run(
          bundle, () -> bundle.start(Bundle.START_ACTIVATION_POLICY | Bundle.START_TRANSIENT));
      return new ChangeResult.Done();
    } catch (BundleException e) {
      return e.getType() == BundleException.RESOLVE_ERROR
          ? unresolved(bundle, Optional.of(e))
          : new ChangeResult.Failed("does not start: " + cause(e));
    } catch (IllegalStateException e) {
      return new ChangeResult.Failed("does not start: " + cause(e));
    }
  }

  private ChangeResult unresolved(Bundle bundle, Optional<BundleException> e) {
    return MissingRequirements.of(bundle, framework)
        .<ChangeResult>map(
            what -> new ChangeResult.Waiting("lacks " + what + "; waiting for a plugin that does"))
        .orElseGet(() ->
            new ChangeResult.Failed(
                "cannot be resolved: "
                    + e.map(Wiring::cause)
                        .orElse("its requirements conflict with the installed bundles")));
  }

  /** Installs a bundle without starting it. */
  Bundle install(String location, InputStream content) throws BundleException {
    AtomicReference<Bundle> made = new AtomicReference<>();
    calls.change("installed " + location, () -> made.set(context.installBundle(location, content)));
    return made.get();
  }

  /** Stops and uninstalls a bundle. */
  void uninstall(Bundle bundle) throws BundleException {
    stop(bundle);
    calls.change("uninstalled " + bundle.getSymbolicName(), bundle::uninstall);
    refresh(bundle);
  }

  /**
   * Checks that neither the bundle nor any bundle that uses its classes hangs. The framework would
   * wait for the hanging bundle and block everything else.
   */
  void checkHanging(Bundle bundle) throws BundleException {
    for (Bundle each : framework.getDependencyClosure(Set.of(bundle))) {
      calls.check(each);
    }
  }

  /**
   * Stops a bundle. If the call fails but the bundle has stopped, the error is logged and not
   * thrown.
   */
  private void stop(Bundle bundle) throws BundleException {
    checkHanging(bundle);
    try {
      calls.run(bundle, () -> bundle.stop(Bundle.STOP_TRANSIENT));
    } catch (BundleException e) {
      if (bundle.getState() != Bundle.RESOLVED) {
        throw e;
      }
      LOG.warn("{} has stopped with an error: {}", bundle, cause(e));
    }
  }

  /**
   * Returns the active bundles that use this bundle's classes. They are stopped whenever this
   * bundle changes.
   */
  Set<Bundle> activeUsers(Bundle bundle) {
    return framework.getDependencyClosure(Set.of(bundle)).stream()
        .filter(each -> !each.equals(bundle) && each.getState() == Bundle.ACTIVE)
        .collect(Collectors.toSet());
  }

  /** Rewires the bundles that use this bundle to its new classes. */
  void refresh(Bundle bundle) {
    CountDownLatch done = new CountDownLatch(1);
    FrameworkListener listener =
        event -> {
          if (event.getType() == FrameworkEvent.PACKAGES_REFRESHED) {
            done.countDown();
          }
        };
    framework.refreshBundles(Set.of(bundle), listener);
    if (!await(done, REFRESH_TIMEOUT)) {
      LOG.warn(
          "{} and the bundles that use it were not refreshed within {}", bundle, REFRESH_TIMEOUT);
    }
  }

  private static boolean await(CountDownLatch latch, Duration time) {
    try {
      return latch.await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the interfaces of e2d for which a bundle has registered services. */
  static Set<String> interfaces(Bundle bundle) {
    Set<String> all = new TreeSet<>();
    ServiceReference<?>[] registered = bundle.getRegisteredServices();
    if (registered != null) {
      for (ServiceReference<?> each : registered) {
        Arrays.stream((String[]) each.getProperty(Constants.OBJECTCLASS))
            .filter(PluginPlatform::isInterface)
            .forEach(all::add);
      }
    }
    return all;
  }

  /** Waits until an updated bundle provides all services that its previous version provided. */
  ChangeResult awaitInterfaces(Bundle bundle, Set<String> wanted) {
    long begin = System.nanoTime();
    CountDownLatch never = new CountDownLatch(1);
    Set<String> missing = missing(bundle, wanted);
    while (!missing.isEmpty()
        && !Thread.currentThread().isInterrupted()
        && System.nanoTime() - begin < offer.toNanos()) {
      await(never, POLL_INTERVAL);
      missing = missing(bundle, wanted);
    }
    return missing.isEmpty()
        ? new ChangeResult.Done()
        : new ChangeResult.Failed(
            "does not provide "
                + String.join(", ", missing)
                + " within "
                + HumanText.duration(offer)
                + ", as the previous version did");
  }

  private static Set<String> missing(Bundle bundle, Set<String> wanted) {
    Set<String> missing = new TreeSet<>(wanted);
    missing.removeAll(interfaces(bundle));
    return missing;
  }

  /**
   * Returns only the first line of the root cause's message, because the resolver's messages have
   * many lines.
   */
  static String cause(Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String first = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    String type = cause.getClass().getSimpleName();
    return cause instanceof BundleException && !first.isEmpty() ? first : type + ": " + first;
  }
}
