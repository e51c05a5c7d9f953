package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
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

class ProviderPlatformTest {
  private long nanos;
  private final ProviderDiscovery providers =
      new ProviderDiscovery(
          () -> nanos, () -> 1, () -> {}, () -> List.of(new HostPort("fd00::1", 7980)), List::of);
  private final Platform platform = providers.platform().orElseThrow();
  private final Plugin plugin = new Plugin();

  private static final class Plugin implements DiscoveryProvider {
    final Semaphore entered = new Semaphore(0);
    final Semaphore released = new Semaphore(0);
    Supplier<List<CloudMachine>> machines = List::of;
    MachineNotice notice = MachineNotice.TERMINATION;

    @Override
    public Answer discover(Query query) {
      entered.release();
      released.acquireUninterruptibly();
      return Answer.of(List.of());
    }

    @Override
    public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) {
      return Optional.of(machines.get());
    }

    @Override
    public Optional<CloudMachine.State> state(Query query, String id) {
      return Optional.of(CloudMachine.State.valueOf(id));
    }

    @Override
    public MachineNotice notice(Query query) {
      return notice;
    }

    @Override
    public List<Advice> examine(Query query, String id) {
      return List.of(new Advice(Result.WARNING, id, "mend it"));
    }
  }

  ProviderPlatformTest() {
    providers.select("cloud", Map.of(), 7980);
    providers.add("cloud", plugin);
  }

  private static List<CloudMachine> at(String host) {
    return List.of(
        new CloudMachine("a", host, "z", CloudMachine.State.RUNNING), CloudMachine.gone("b"));
  }

  private ErrorCode failure() {
    return assertThrows(E2dException.class, () -> platform.machines(Set.of())).code();
  }

  @Test
  void hostsHaveTheirAnnouncedForm() throws Exception {
    plugin.machines = () -> at("fd00:0::0:1");
    assertEquals(
        Optional.of(at(new HostPort("fd00::1", 7980).host())), platform.machines(Set.of()));
  }

  @Test
  void aFailurePausesOnlyItsOwnMethod() throws Exception {
    plugin.machines = () -> Collections.singletonList(null);
    assertEquals(ErrorCode.FAILED, failure());
    plugin.machines = List::of;
    assertEquals(ErrorCode.FAILED, failure());
    assertFalse(platform.lifecycle("a", Readiness.BUSY));
    nanos += Duration.ofSeconds(4).toNanos();
    assertEquals(Optional.of(List.of()), platform.machines(Set.of()));
  }

  @Test
  void aMissingProviderIsAFailure() throws Exception {
    providers.remove("cloud", plugin);
    assertEquals(ErrorCode.NOT_FOUND, failure());
    assertThrows(E2dException.class, platform::notice);
    assertEquals(Result.UNCHECKED, providers.findings("n1").get(0).result());
    providers.add("cloud", query -> DiscoveryProvider.Answer.of(List.of()));
    assertEquals(Optional.empty(), platform.machines(Set.of()));
  }

  @Test
  void dropsTheAnswerToAPreviousQuery() {
    plugin.machines =
        () -> {
          providers.select("cloud", Map.of("a", "b"), 7980);
          return List.of();
        };
    assertEquals(ErrorCode.PRECONDITION_FAILED, failure());
  }

  @Test
  void aNoticePassesAHangingDiscovery() throws Exception {
    CompletableFuture<?> hanging =
        CompletableFuture.runAsync(providers::askNow, Thread.ofPlatform().daemon()::start);
    plugin.entered.acquire();
    try {
      assertEquals(MachineNotice.TERMINATION, platform.notice());
      plugin.notice = null;
      assertEquals(ErrorCode.FAILED, assertThrows(E2dException.class, platform::notice).code());
    } finally {
      plugin.released.release();
      hanging.join();
    }
  }

  @Test
  void examinesTheMachineOfThisNode() throws Exception {
    platform.lifecycle("a", Readiness.BUSY);
    assertEquals(
        List.of(new Finding("n1", "platform", Result.WARNING, "a", "mend it")),
        providers.findings("n1"));
  }

  @Test
  void aFailedLookupPausesNothingElse() throws Exception {
    assertThrows(E2dException.class, () -> platform.state("invalid"));
    assertEquals(Optional.of(CloudMachine.State.STOPPED), platform.state("STOPPED"));
    assertEquals(Optional.of(List.of()), platform.machines(Set.of()));
  }
}
