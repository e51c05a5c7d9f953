package sh.crit.e2d.shell.internal.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.runtime.Starting;
import sh.crit.e2d.spi.command.Command;

/**
 * Finds the commands that the installed OSGi bundles declare, and the components that run them. It
 * also knows the commands of bundles that ship with e2d but are not installed, so that the user can
 * be told why those are unavailable.
 */
@Component
public final class BundleCommands implements CommandSource {
  private static final Logger LOG = LoggerFactory.getLogger(BundleCommands.class);

  /** How long to wait for a component that is being replaced after a configuration change. */
  private static final long REPLACEMENT_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  private final BundleContext context;
  private final List<Declaration> shipped;
  private final Map<Object, Long> goneNanos = new ConcurrentHashMap<>();
  private final ServiceListener services = this::changed;
  private List<String> headers = List.of();
  private CommandCatalog catalog;

  @Activate
  public BundleCommands(BundleContext context) throws InvalidSyntaxException {
    this.context = context;
    this.shipped = shipped(context.getProperty("e2d.home"));
    context.addServiceListener(services, "(objectClass=" + Command.class.getName() + ")");
  }

  @Deactivate
  void close() {
    context.removeServiceListener(services);
  }

  private static List<Declaration> shipped(String home) {
    try {
      return home == null ? List.of() : CommandCatalog.shipped(Path.of(home));
    } catch (IOException e) {
      LOG.debug("only the commands of installed bundles are known", e);
      return List.of();
    }
  }

  private void changed(ServiceEvent event) {
    Object name = event.getServiceReference().getProperty(ComponentConstants.COMPONENT_NAME);
    if (name != null && event.getType() == ServiceEvent.UNREGISTERING) {
      goneNanos.put(name, System.nanoTime());
    }
  }

  @Override
  public CommandCatalog catalog() {
    return catalog(
        Stream.of(context.getBundles())
            .map(bundle -> bundle.getHeaders("").get(Declaration.HEADER))
            .filter(Objects::nonNull)
            .toList());
  }

  private synchronized CommandCatalog catalog(List<String> now) {
    if (catalog == null || !now.equals(headers)) {
      List<Declaration> before = catalog == null ? List.of() : catalog.refused();
      Stream<Declaration> installed = now.stream().flatMap(each -> Declaration.in(each).stream());
      catalog = CommandCatalog.ofShell(Stream.concat(installed, shipped.stream()).toList());
      headers = now;
      catalog.refused().stream()
          .filter(each -> !before.contains(each))
          .forEach(each ->
              LOG.warn(
                  "the command '{}' of {} is left out: its name is taken, or is not one or two words in lower case",
                  each.name(),
                  each.className()));
    }
    return catalog;
  }

  @Override
  public Optional<NodeService> nodeService() {
    // The service is an immediate component, so it need not be released after use.
    return Optional.ofNullable(context.getServiceReference(NodeService.class))
        .map(context::getService);
  }

  /**
   * {@inheritDoc} If the node is still starting its bundles, or the component is being replaced,
   * waits for the component.
   */
  @Override
  public <T> Optional<T> with(Declaration command, Use<T> use) throws E2dException {
    do {
      for (ServiceReference<Command> reference : references(command.className())) {
        Command component = context.getService(reference);
        if (component != null) {
          try {
            return Optional.of(use.of(component));
          } finally {
            release(reference);
          }
        }
      }
    } while (awaitComponent(command));
    return Optional.empty();
  }

  private List<ServiceReference<Command>> references(String name) {
    try {
      return context.getServiceReferences(Command.class, null).stream()
          .filter(each -> name.equals(each.getProperty(ComponentConstants.COMPONENT_NAME)))
          .toList();
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException("there is no filter", e);
    }
  }

  private void release(ServiceReference<Command> reference) {
    try {
      context.ungetService(reference);
    } catch (IllegalStateException e) {
      LOG.debug("the command has stopped the shell, which has released all services", e);
    }
  }

  /** The status never waits for the start, because it is how a start is watched. */
  private boolean awaitComponent(Declaration command) {
    if (!command.name().equals("status") && context.getServiceReference(Starting.class) != null) {
      goneNanos.put(command.className(), System.nanoTime());
    }
    Long gone = goneNanos.get(command.className());
    if (gone == null
        || System.nanoTime() - gone > REPLACEMENT_NANOS
        || Thread.currentThread().isInterrupted()
        || context.getBundle(0).getState() == Bundle.STOPPING) {
      return false;
    }
    LockSupport.parkNanos(POLL_NANOS);
    return true;
  }
}
