package sh.crit.e2d.plugins.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import sh.crit.e2d.plugins.internal.check.PluginPlatform;

/** Finds out from Declarative Services why an active bundle provides no service. */
final class UnsatisfiedComponents {
  private static final String CAUSED_BY = "Caused by: ";

  private final BundleContext context;

  UnsatisfiedComponents(BundleContext context) {
    this.context = context;
  }

  /**
   * Returns the reason in one line; empty if the bundle provides a service and no component has
   * failed.
   */
  Optional<String> of(Bundle bundle) {
    boolean offers = offers(bundle);
    List<String> reasons = reasons(bundle, offers);
    if (offers) {
      return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", reasons));
    }
    return Optional.of(
        "is active and provides no service"
            + (reasons.isEmpty() ? "" : ": " + String.join(", ", reasons)));
  }

  /**
   * @param failures whether to return only components that have failed
   */
  private List<String> reasons(Bundle bundle, boolean failures) {
    ServiceReference<ServiceComponentRuntime> reference =
        context.getServiceReference(ServiceComponentRuntime.class);
    List<String> reasons = new ArrayList<>();
    if (reference != null) {
      ServiceComponentRuntime runtime = context.getService(reference);
      // The service may have been unregistered in the meantime, for example when e2d stops.
      if (runtime != null) {
        runtime
            .getComponentDescriptionDTOs(bundle)
            .forEach(each ->
                (failures ? failure(runtime, each) : reason(runtime, each))
                    .ifPresent(reasons::add));
        context.ungetService(reference);
      }
    }
    return reasons;
  }

  private static Optional<String> failure(
      ServiceComponentRuntime runtime, ComponentDescriptionDTO component) {
    return runtime.getComponentConfigurationDTOs(component).stream()
        .filter(each -> each.state == ComponentConfigurationDTO.FAILED_ACTIVATION)
        .flatMap(each -> reason(component, each).stream())
        .findFirst();
  }

  private static boolean offers(Bundle bundle) {
    ServiceReference<?>[] services = bundle.getRegisteredServices();
    return services != null
        && Arrays.stream(services)
            .flatMap(each -> Arrays.stream((String[]) each.getProperty(Constants.OBJECTCLASS)))
            .anyMatch(PluginPlatform::isInterface);
  }

  private static Optional<String> reason(
      ServiceComponentRuntime runtime, ComponentDescriptionDTO component) {
    var configurations = runtime.getComponentConfigurationDTOs(component);
    if (configurations.isEmpty()) {
      return Optional.of(component.name + " has no configuration " + pids(component));
    }
    return configurations.stream().flatMap(each -> reason(component, each).stream()).findFirst();
  }

  private static Optional<String> reason(
      ComponentDescriptionDTO component, ComponentConfigurationDTO now) {
    return switch (now.state) {
      case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION ->
          Optional.of(component.name + " has no configuration " + pids(component));
      case ComponentConfigurationDTO.UNSATISFIED_REFERENCE ->
          Optional.of(
              component.name
                  + " lacks "
                  + String.join(
                      ", ", Arrays.stream(now.unsatisfiedReferences).map(r -> r.name).toList()));
      case ComponentConfigurationDTO.FAILED_ACTIVATION ->
          Optional.of(component.name + " failed: " + cause(now.failure));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the innermost cause of a stack trace. The outer exceptions only describe calls by
   * Declarative Services.
   */
  private static String cause(String trace) {
    return trace
        .lines()
        .filter(line -> line.startsWith(CAUSED_BY))
        .reduce((previous, latter) -> latter)
        .map(line -> line.substring(CAUSED_BY.length()))
        .or(() -> trace.lines().findFirst())
        .orElse("see the log");
  }

  private static String pids(ComponentDescriptionDTO component) {
    return String.join(", ", component.configurationPid);
  }
}
