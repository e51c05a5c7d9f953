package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.standby.StandbyHost;

/** Gives the standby code access to this node's state and actions, through the engine. */
final class EngineHost implements StandbyHost {
  private final CoreAssembly core;

  EngineHost(CoreAssembly core) {
    this.core = core;
  }

  @Override
  public String clientUrl() {
    return core.engine().config().clientUrl();
  }

  @Override
  public String ownStore() {
    return core.config().backupUrl();
  }

  @Override
  public String follow() {
    return core.config().follow();
  }

  @Override
  public List<String> endpoints() {
    return core.seen().map(Endpoints::of).orElse(List.of());
  }

  @Override
  public boolean leads() {
    return core.seen()
        .flatMap(s -> s.cluster().value().flatMap(c -> c.member(c.leaderId())))
        .filter(leader -> leader.isAt(core.engine().config().peerUrl()))
        .isPresent();
  }

  @Override
  public List<String> inactive() {
    Stream<String> own =
        core
            .seen()
            .filter(s -> s.state().stance() != Stance.ACTIVE)
            .map(s -> s.self().name())
            .stream();
    Stream<String> others =
        core.remaining().stream()
            .filter(
                peer -> peer.etcdRunning() && peer.stance().orElse(Stance.ACTIVE) != Stance.ACTIVE)
            .map(NodeInfo::name);
    return Stream.concat(own, others).toList();
  }

  @Override
  public boolean mayRestart() {
    return core.seen()
        .filter(s -> s.state().stance() == Stance.ACTIVE && s.state().inPlaceRestore().isEmpty())
        .isPresent();
  }

  @Override
  public Future<Void> restart() {
    return core.engine().perform(new Step.RestartEtcd("", clientUrl(), false, false));
  }

  @Override
  public PreparedOperation restore(String backup, PreparedOperation.Action last)
      throws E2dException {
    return core.operations().restoreFollowed(backup, last);
  }
}
