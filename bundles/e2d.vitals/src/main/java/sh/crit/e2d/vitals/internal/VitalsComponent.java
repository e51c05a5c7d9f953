package sh.crit.e2d.vitals.internal;

import java.nio.file.Path;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.measurements.MeasurementSource;
import sh.crit.e2d.internal.node.PlatformCheck;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.vitals.internal.content.ConsistencyMonitor;
import sh.crit.e2d.vitals.internal.links.ClusterDoctor;
import sh.crit.e2d.vitals.internal.links.Doctor;
import sh.crit.e2d.vitals.internal.links.LinkMonitor;
import sh.crit.e2d.vitals.internal.local.EtcdAsker;
import sh.crit.e2d.vitals.internal.local.LocalMeasurements;

/**
 * Starts the node's measurements and collects their values. The measurements restart when a
 * referenced OSGi service changes.
 */
@Component(
    immediate = true,
    configurationPid = "sh.crit.e2d.vitals",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = VitalsConfig.class)
public final class VitalsComponent implements MeasurementSource, WarningSource, Doctor {
  @Reference EtcdProcess process;
  @Reference EtcdCluster cluster;
  @Reference EtcdStatistics statistics;
  @Reference EtcdRecords records;
  @Reference Gossip gossip;
  @Reference Questions questions;
  @Reference private volatile List<PlatformCheck> platforms = List.of();

  private Measurements.Timers timers;
  private LocalMeasurements local;
  private LinkMonitor links;
  private ClusterDoctor doctor;
  private ConsistencyMonitor content;
  private ServiceRegistration<DataComparison> comparison;

  @Activate
  void activate(BundleContext context, VitalsConfig config) {
    timers = new Measurements.Timers(config.heartbeatMillis(), config.electionMillis());
    NodeFiles files = new NodeFiles(Path.of(config.dataDir()));
    EtcdAsker asker = new EtcdAsker(cluster, statistics, config.clientUrl());
    local = new LocalMeasurements(files, timers, process, asker, gossip);
    links = LinkMonitor.start(gossip, questions);
    doctor =
        new ClusterDoctor(
            gossip,
            questions,
            new ClusterDoctor.Settings(files, timers, config.quotaBytes()),
            () -> process.state().pid(),
            this::platformFindings);
    content =
        new ConsistencyMonitor(
            new ConsistencyMonitor.Parts(
                cluster,
                records,
                gossip,
                questions,
                config.clientUrl(),
                () -> process.state().pid(),
                asker::reportsCorruption,
                files,
                System::nanoTime));
    content.start();
    comparison = context.registerService(DataComparison.class, content, null);
  }

  private List<Finding> platformFindings(String node) {
    return platforms.stream().flatMap(check -> check.findings(node).stream()).toList();
  }

  @Deactivate
  void close() {
    comparison.unregister();
    content.close();
    local.close();
    links.close();
    doctor.close();
  }

  @Override
  public DoctorView examine() {
    return doctor.examine();
  }

  @Override
  public List<String> warnings() {
    return Notice.messages(notices());
  }

  @Override
  public List<Notice> notices() {
    return Notice.concat(
        WarningCode.DATA_INCONSISTENT.all(content.warnings()),
        WarningCode.PORT_UNREACHABLE.all(links.warnings()));
  }

  @Override
  public void onSilence(Runnable listener) {
    local.onSilence(listener);
  }

  @Override
  public Measurements measurements() {
    return new Measurements(
        timers,
        local.disk(),
        local.cpu(),
        local.ram(),
        local.progress(),
        local.crashes(),
        links.links(),
        content.comparison());
  }
}
