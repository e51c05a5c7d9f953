package sh.crit.e2d.keyspace.internal.undelete;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.keyspace.internal.KeyspaceConfig;
import sh.crit.e2d.keyspace.internal.past.Past;
import sh.crit.e2d.keyspace.internal.past.PastFiles;

/** Provides the {@code undelete} operation as a service to e2d's core bundle. */
@Component(
    configurationPid = "sh.crit.e2d.keyspace",
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true)
public final class UndeleteComponent implements Undeletions {
  @Reference volatile List<MassDeletions> detectors = List.of();

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile PastFiles files;

  private final Undeleter undeleter;

  @Activate
  public UndeleteComponent(@Reference Past past, @Reference EtcdKeys etcd, KeyspaceConfig config) {
    Path directory = new NodeFiles(Path.of(config.dataDir())).undelete();
    undeleter =
        new Undeleter(past, () -> Optional.ofNullable(files), etcd, this::events, directory);
  }

  private List<MassDeletionView> events() {
    return detectors.stream().flatMap(detector -> detector.recent().stream()).toList();
  }

  @Override
  public PreparedOperation prepare(
      Operation.Undelete operation, boolean confirming, Target target, Consumer<String> progress)
      throws E2dException {
    return undeleter.prepare(operation, confirming, target, progress);
  }

  @Deactivate
  void deactivate() {
    undeleter.close();
  }
}
