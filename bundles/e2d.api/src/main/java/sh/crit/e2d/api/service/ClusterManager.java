package sh.crit.e2d.api.service;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The appliance of a node that manages its cluster: it finds peers, decides on steps and takes all
 * orders. A companion only observes, so it does not register this service.
 */
@ProviderType
public interface ClusterManager extends NodeService {

  @Override
  DiscoveryView discover();

  @Override
  PlanView plan();

  @Override
  List<ExplanationView> explain(int limit);
}
