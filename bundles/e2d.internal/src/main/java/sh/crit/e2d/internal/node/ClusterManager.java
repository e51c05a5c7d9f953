package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * The appliance of a node that manages its cluster: it finds peers, decides on steps and takes all
 * orders. A companion only observes, so it does not register this service.
 */
public interface ClusterManager extends NodeService {

  @Override
  DiscoveryView discover();

  @Override
  PlanView plan();

  @Override
  List<ExplanationView> explain(int limit);
}
