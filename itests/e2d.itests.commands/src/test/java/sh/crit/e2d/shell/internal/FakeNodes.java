package sh.crit.e2d.shell.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.osgi.NodeHealthView;
import sh.crit.e2d.core.internal.osgi.Nodes;

/** Nodes whose health the test sets, and that restart on request. */
public final class FakeNodes implements Nodes {
  public final List<NodeHealthView> all = new ArrayList<>();

  @Override
  public List<NodeHealthView> health() {
    return List.copyOf(all);
  }

  @Override
  public NodeHealthView health(String node) throws E2dException {
    return all.stream()
        .filter(each -> each.node().equals(node))
        .findFirst()
        .orElseThrow(() ->
            new E2dException(ErrorCode.NOT_FOUND, "nodes.find", node, "there is no node " + node));
  }

  @Override
  public List<String> restart(String node) throws E2dException {
    return List.of("the etcd of " + health(node).node() + " was restarted");
  }

  @Override
  public List<String> restartAll(Consumer<String> progress) throws E2dException {
    List<String> done = new ArrayList<>();
    for (NodeHealthView node : all) {
      done.addAll(restart(node.node()));
      progress.accept(node.node() + " is done");
    }
    return done;
  }
}
