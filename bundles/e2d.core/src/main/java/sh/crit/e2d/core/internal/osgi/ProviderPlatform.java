package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.core.internal.engine.discovery.Platform;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Advice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;

/** Asks the configured discovery provider about the platform's machines. Thread-safe. */
final class ProviderPlatform implements Platform {
  private static final Duration NOTICE_DEADLINE = Duration.ofSeconds(2);

  /**
   * The deadline for a provider's {@code e2d doctor} checks. Waiting for an earlier call may double
   * the time, and other nodes wait only 25 seconds for the result.
   */
  private static final Duration DOCTOR_DEADLINE = Duration.ofSeconds(10);

  /**
   * How long a lookup of a machine's state waits for an earlier call to finish. Hanging lookups
   * must not block discovery, which waits 20 seconds for the provider.
   */
  private static final Duration LOOKUP_WAIT = Duration.ofSeconds(12);

  private static final Duration LOOKUP_DEADLINE = Duration.ofSeconds(4);

  private static final String CHECK = "platform";

  private final Selector selector;
  private final LongSupplier nanos;
  private final DoubleSupplier chance;
  private final Supplier<List<HostPort>> advertised;
  private final PacedCall machines = new PacedCall();
  private final PacedCall lifecycle = new PacedCall();
  private volatile String ownId = "";
  private volatile Duration waitingInterval = Duration.ZERO;

  /** A provider with the configured query. */
  record Target(ProviderHandle handle, Query query) {
    Query within(Duration deadline) {
      return new Query(query.matches(), query.defaultPort(), deadline);
    }
  }

  /** Returns the currently configured provider, or fails if that provider is missing. */
  interface Selector {
    Target selected() throws E2dException;
  }

  ProviderPlatform(
      Selector selector,
      LongSupplier nanos,
      DoubleSupplier chance,
      Supplier<List<HostPort>> advertised) {
    this.selector = selector;
    this.nanos = nanos;
    this.chance = chance;
    this.advertised = advertised;
  }

  @Override
  public Optional<List<CloudMachine>> machines(Set<String> ids) throws E2dException {
    Target target = selector.selected();
    Query query = target.query();
    Set<String> wanted = Set.copyOf(ids);
    // Convert the list inside the call, so that an invalid list counts as a failure of the
    // provider.
    Optional<List<CloudMachine>> found =
        machines.ask(
            target,
            provider -> {
              waitingInterval =
                  Objects.requireNonNull(provider.waitingInterval(), "waitingInterval");
              return provider.machines(query, wanted).map(all -> announced(all, query));
            });
    if (!selector.selected().equals(target)) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "discovery",
          "machines",
          "discovery: the configuration changed during the request; asking again");
    }
    return found;
  }

  @Override
  public Duration waitingInterval() {
    return waitingInterval;
  }

  private List<CloudMachine> announced(List<CloudMachine> found, Query query) {
    AddressForms forms = new AddressForms(advertised.get());
    return found.stream().map(machine -> forms.of(machine, query.defaultPort())).toList();
  }

  @Override
  public Optional<CloudMachine.State> state(String id) throws E2dException {
    Target target = selector.selected();
    Query query = target.within(LOOKUP_DEADLINE);
    return target.handle().ask(query, LOOKUP_WAIT, provider -> provider.state(query, id));
  }

  @Override
  public MachineNotice notice() throws E2dException {
    Target target = selector.selected();
    return target.handle().notice(target.within(NOTICE_DEADLINE));
  }

  @Override
  public boolean lifecycle(String id, Readiness readiness) throws E2dException {
    return report(id, readiness, provider -> {});
  }

  @Override
  public boolean progress(String id) throws E2dException {
    return report(id, Readiness.BUSY, DiscoveryProvider::noteProgress);
  }

  private boolean report(String id, Readiness readiness, Consumer<DiscoveryProvider> before)
      throws E2dException {
    ownId = id;
    Target target = selector.selected();
    return lifecycle.ask(
        target,
        provider -> {
          before.accept(provider);
          return provider.lifecycle(target.query(), id, readiness);
        });
  }

  /** Runs the provider's checks for {@code e2d doctor}, even during a backoff. */
  List<Finding> findings(String node) {
    try {
      Target target = selector.selected();
      Query query = target.within(DOCTOR_DEADLINE);
      return target
          .handle()
          .ask(query, DOCTOR_DEADLINE, provider -> named(node, provider.examine(query, ownId)));
    } catch (E2dException e) {
      return List.of(
          new Finding(
              node,
              CHECK,
              Result.UNCHECKED,
              String.valueOf(e.getMessage()),
              "see e2d discover, and try again"));
    }
  }

  private static List<Finding> named(String node, List<Advice> advice) {
    return advice.stream()
        .map(each -> new Finding(node, CHECK, each.result(), each.detail(), each.remedy()))
        .toList();
  }

  /**
   * Calls a provider method, and backs off after failures. Each method has its own backoff, because
   * the methods may need different permissions or services.
   */
  private final class PacedCall {
    private Target last;
    private ProviderBackoff backoff = ProviderBackoff.none();

    synchronized <T> T ask(Target target, ProviderHandle.Request<T> request) throws E2dException {
      if (!target.equals(last)) {
        last = target;
        backoff = ProviderBackoff.none();
      }
      backoff.check(nanos.getAsLong());
      try {
        T answer = target.handle().ask(target.query(), target.query().deadline(), request);
        backoff = ProviderBackoff.none();
        return answer;
      } catch (E2dException e) {
        backoff = backoff.after(e, nanos.getAsLong(), chance.getAsDouble());
        throw e;
      }
    }
  }
}
