package sh.crit.e2d.shell.internal.gogo;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.ClientCertificates;
import sh.crit.e2d.api.service.Doctor;
import sh.crit.e2d.api.service.KeyFiles;
import sh.crit.e2d.api.service.KeyHistory;
import sh.crit.e2d.api.service.KeyUsage;
import sh.crit.e2d.api.service.MassDeletions;
import sh.crit.e2d.api.service.Monitoring;
import sh.crit.e2d.api.service.Nodes;
import sh.crit.e2d.api.service.Plugins;
import sh.crit.e2d.api.service.RecoveryBundles;
import sh.crit.e2d.api.service.Reports;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.shell.internal.command.Services;

/**
 * The currently available services. Commands and the control socket stay available while core and
 * backups come and go, so that an operator always gets an answer.
 */
@Component(service = ServicesRef.class)
public final class ServicesRef implements Services {
  /** A changed configuration replaces the appliance's core, which takes a moment. */
  private static final long REPLACEMENT_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long LOOK_NANOS = Duration.ofMillis(20).toNanos();

  private final AtomicReference<Appliance> appliance = new AtomicReference<>();
  private final AtomicReference<Long> goneNanos = new AtomicReference<>();
  private final AtomicReference<Snapshots> snapshots = new AtomicReference<>();
  private final AtomicReference<RecoveryBundles> bundles = new AtomicReference<>();
  private final AtomicReference<Reports> reports = new AtomicReference<>();
  private final AtomicReference<KeyUsage> usage = new AtomicReference<>();
  private final AtomicReference<Plugins> plugins = new AtomicReference<>();
  private final AtomicReference<KeyHistory> keyHistory = new AtomicReference<>();
  private final AtomicReference<MassDeletions> deletions = new AtomicReference<>();
  private final AtomicReference<Monitoring> monitoring = new AtomicReference<>();
  private final AtomicReference<Nodes> nodes = new AtomicReference<>();
  private final AtomicReference<Doctor> doctor = new AtomicReference<>();

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile ClientCertificates clientCertificates;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile KeyFiles keyFiles;

  /** {@inheritDoc} Waits for one that is being replaced. */
  @Override
  public Optional<Appliance> appliance() {
    Appliance now = appliance.get();
    while (now == null && isBeingReplaced()) {
      LockSupport.parkNanos(LOOK_NANOS);
      now = appliance.get();
    }
    return Optional.ofNullable(now);
  }

  private boolean isBeingReplaced() {
    Long gone = goneNanos.get();
    return gone != null
        && System.nanoTime() - gone < REPLACEMENT_NANOS
        && !Thread.currentThread().isInterrupted()
        && !isFrameworkStopping();
  }

  private static boolean isFrameworkStopping() {
    Bundle own = FrameworkUtil.getBundle(ServicesRef.class);
    BundleContext context = own == null ? null : own.getBundleContext();
    return context != null && context.getBundle(0).getState() == Bundle.STOPPING;
  }

  @Override
  public Optional<Snapshots> snapshots() {
    return Optional.ofNullable(snapshots.get());
  }

  @Override
  public Optional<RecoveryBundles> bundles() {
    return Optional.ofNullable(bundles.get());
  }

  @Override
  public Optional<Reports> reports() {
    return Optional.ofNullable(reports.get());
  }

  @Override
  public Optional<KeyUsage> usage() {
    return Optional.ofNullable(usage.get());
  }

  @Override
  public Optional<Plugins> plugins() {
    return Optional.ofNullable(plugins.get());
  }

  @Override
  public Optional<KeyHistory> keyHistory() {
    return Optional.ofNullable(keyHistory.get());
  }

  @Override
  public Optional<MassDeletions> deletions() {
    return Optional.ofNullable(deletions.get());
  }

  @Override
  public Optional<Monitoring> monitoring() {
    return Optional.ofNullable(monitoring.get());
  }

  @Override
  public Optional<KeyFiles> keyFiles() {
    return Optional.ofNullable(keyFiles);
  }

  @Override
  public Optional<Nodes> nodes() {
    return Optional.ofNullable(nodes.get());
  }

  @Override
  public Optional<Doctor> doctor() {
    return Optional.ofNullable(doctor.get());
  }

  @Override
  public Optional<ClientCertificates> clientCertificates() {
    return Optional.ofNullable(clientCertificates);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindAppliance(Appliance service) {
    appliance.set(service);
  }

  /** Removes the appliance, unless another one has replaced it already. */
  public void unbindAppliance(Appliance service) {
    if (appliance.compareAndSet(service, null)) {
      goneNanos.set(System.nanoTime());
    }
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindSnapshots(Snapshots service) {
    snapshots.set(service);
  }

  /** Removes the backups, unless others have replaced them already. */
  public void unbindSnapshots(Snapshots service) {
    snapshots.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindBundles(RecoveryBundles service) {
    bundles.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindBundles(RecoveryBundles service) {
    bundles.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindReports(Reports service) {
    reports.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindReports(Reports service) {
    reports.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindUsage(KeyUsage service) {
    usage.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindUsage(KeyUsage service) {
    usage.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindPlugins(Plugins service) {
    plugins.set(service);
  }

  /** Removes the plugins, unless others have replaced them already. */
  public void unbindPlugins(Plugins service) {
    plugins.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindKeyHistory(KeyHistory service) {
    keyHistory.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindKeyHistory(KeyHistory service) {
    keyHistory.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindDeletions(MassDeletions service) {
    deletions.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindDeletions(MassDeletions service) {
    deletions.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindNodes(Nodes service) {
    nodes.set(service);
  }

  /** Removes the nodes, unless others have replaced them already. */
  public void unbindNodes(Nodes service) {
    nodes.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindMonitoring(Monitoring service) {
    monitoring.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindMonitoring(Monitoring service) {
    monitoring.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY)
  public void bindDoctor(Doctor service) {
    doctor.set(service);
  }

  /** Removes the service, unless another one has replaced it already. */
  public void unbindDoctor(Doctor service) {
    doctor.compareAndSet(service, null);
  }
}
