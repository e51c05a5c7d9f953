package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;

/** What an appliance does on a SIGTERM. */
record SimShutdown(EtcdHost host, Engine engine, EngineParts parts) {
  /** Runs {@code then} when the appliance has stopped. */
  void begin(boolean departs, Runnable then) {
    CompletableFuture<Boolean> left =
        departs ? engine.depart() : CompletableFuture.completedFuture(false);
    CompletableFuture<Void> _ =
        left.thenCompose(goes -> engine.quiesce().thenApply(done -> goes))
            .thenAccept(
                goes -> parts.scheduler().call("shutdown", () -> stop(goes), result -> then.run()));
  }

  private Void stop(boolean machineGoes) throws E2dException {
    boolean ran = host.server().isPresent();
    host.kill(EtcdExit.Reason.STOPPED);
    if ((machineGoes || ran) && !isQuorumLeft()) {
      parts.preChangeBackup().storeRemains();
    }
    return null;
  }

  private boolean isQuorumLeft() {
    try {
      parts
          .cluster()
          .read(Endpoints.of(engine.snapshot().orElseThrow().seen()), Duration.ofSeconds(2));
      return true;
    } catch (E2dException e) {
      return false;
    }
  }
}
