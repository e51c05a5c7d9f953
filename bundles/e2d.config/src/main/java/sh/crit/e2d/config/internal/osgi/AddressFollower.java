package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.machine.CertificateCheck;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.DiscoveredAddress;
import sh.crit.e2d.internal.node.NodeAddress;

/**
 * Selects this node's address from the discovered peers, and applies it while the node runs.
 * Thread-safe.
 */
final class AddressFollower implements NodeAddress {
  private static final Logger LOG = LoggerFactory.getLogger(AddressFollower.class);

  private final Supplier<Optional<LoadResult.Loaded>> inForce;
  private final Readdressing readdressing;
  private Future<?> change = CompletableFuture.completedFuture(null);
  private volatile boolean certificatesChecked;
  private volatile List<String> warnings = List.of();

  /** Publishes an address, and returns when all components have it. */
  interface Readdressing {
    void to(String host) throws IOException, InterruptedException;
  }

  AddressFollower(Supplier<Optional<LoadResult.Loaded>> inForce, Readdressing readdressing) {
    this.inForce = inForce;
    this.readdressing = readdressing;
  }

  @Override
  public boolean isProvisional() {
    return inForce.get().filter(now -> new DiscoveredAddress(now).isProvisional()).isPresent();
  }

  @Override
  public Optional<Mismatch> mismatch(List<HostPort> peers) {
    return inForce.get().flatMap(now -> new DiscoveredAddress(now).mismatch(peers));
  }

  /**
   * Selects this node's address for these peers, and applies it. Components receive a new address
   * one at a time, so this blocks until all of them have it.
   */
  @Override
  public synchronized void follow(List<HostPort> peers) throws E2dException {
    if (!change.isDone()) {
      awaitChange();
    }
    Optional<LoadResult.Loaded> now = inForce.get();
    Optional<String> host = now.flatMap(loaded -> select(loaded, peers));
    if (host.isEmpty()) {
      now.ifPresent(this::checkCertificates);
      if (!peers.isEmpty()
          && !warnings.isEmpty()
          && now.filter(loaded -> !new DiscoveredAddress(loaded).hasData()).isPresent()) {
        throw failure(ErrorCode.REFUSED_FOR_NOW, "is not in its certificate: " + warnings.get(0));
      }
      return;
    }
    LOG.info(
        "advertising {} instead of {}, to match discovery",
        host.get(),
        now.orElseThrow().configuration().host());
    certificatesChecked = false;
    // Use another thread, because the change restarts the caller's component, which interrupts the
    // caller's thread.
    FutureTask<?> task =
        new FutureTask<>(() -> {
          readdressing.to(host.get());
          return null;
        });
    DaemonThreads.start("e2d-address", task);
    change = task;
    awaitChange();
    throw failure(ErrorCode.REFUSED_FOR_NOW, "has changed to " + host.get());
  }

  /**
   * Selects and saves the address. A failure to save it is only logged, because a full disk must
   * not make discovery fail.
   */
  private static Optional<String> select(LoadResult.Loaded loaded, List<HostPort> peers) {
    try {
      return new DiscoveredAddress(loaded).select(peers);
    } catch (IOException e) {
      LOG.warn("cannot save the address of this node: {}", e.toString());
      return Optional.empty();
    }
  }

  private void awaitChange() throws E2dException {
    try {
      change.get();
    } catch (ExecutionException e) {
      throw failure(ErrorCode.FAILED, "cannot be changed: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(ErrorCode.CANCELLED, "is changing");
    }
  }

  /**
   * Checks that the certificates that the operator supplied cover the selected address. The check
   * at startup could not, because the address was not known yet.
   */
  private void checkCertificates(LoadResult.Loaded loaded) {
    boolean supplied =
        loaded.given().containsKey(Keys.SERVER_CERT) || loaded.given().containsKey(Keys.PEER_CERT);
    if (certificatesChecked || !supplied || !loaded.isHostDetected()) {
      warnings = List.of();
      return;
    }
    Problems problems = new Problems(loaded.version());
    new CertificateCheck(loaded, Instant.now(), false, problems).checkNames();
    warnings = problems.errors().stream().map(ConfigurationProblem::toString).toList();
    certificatesChecked = warnings.isEmpty() && !isProvisional();
  }

  List<String> warnings() {
    return warnings;
  }

  private static E2dException failure(ErrorCode code, String what) {
    return new E2dException(code, "config.address", "host", "the address of this node " + what);
  }
}
