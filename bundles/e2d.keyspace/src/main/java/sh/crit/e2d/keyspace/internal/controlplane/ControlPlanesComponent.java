package sh.crit.e2d.keyspace.internal.controlplane;

import java.nio.file.Path;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes;

/**
 * The control plane service. It needs neither a configuration nor a node, and is idle until called.
 */
@Component
public final class ControlPlanesComponent implements ControlPlanes {
  private final DatabaseFiles databases;
  private final ControlPlaneCollector collector = new ControlPlaneCollector(Path.of("/"));

  @Activate
  public ControlPlanesComponent(@Reference DatabaseFiles databases) {
    this.databases = databases;
  }

  @Override
  public ControlPlaneFiles collect(String node, String of, List<Path> extraPaths) {
    return collector.collect(node, of, extraPaths);
  }

  @Override
  public Inspection inspect(Path database) throws E2dException {
    return new StateInspection(KubernetesState.read(databases.open(database)));
  }
}
