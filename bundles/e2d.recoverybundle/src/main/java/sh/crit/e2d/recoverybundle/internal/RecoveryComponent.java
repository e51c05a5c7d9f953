package sh.crit.e2d.recoverybundle.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Makes recovery bundles for commands and on a schedule. Runs a thread only if a schedule is set.
 */
@Component(
    immediate = true,
    configurationPid = "sh.crit.e2d.recovery",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class RecoveryComponent implements RecoveryBundles, WarningSource {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryComponent.class);
  private static final long TICK_MILLIS = 5_000;
  private static final long MIN_TICK_MILLIS = 1_000;

  private final BundleSources sources;
  private final BundleMaker maker;
  private volatile BundleSettings settings;
  private volatile WarningSource warnings = List::of;
  private Loop loop;
  private Thread thread;

  /** Called by the OSGi framework to activate the component. */
  @Activate
  public RecoveryComponent(BundleContext context, Map<String, Object> properties) {
    sources = new ServiceSources(context);
    Path work = new NodeFiles(Path.of((String) properties.get("dataDir"))).home().resolve("bundle");
    maker =
        new BundleMaker(sources, () -> settings, work, FreeSpace::ofSystem, InstantSource.system());
    configure(properties);
  }

  @Modified
  synchronized void configure(Map<String, Object> properties) {
    deactivate();
    settings = BundleSettings.of(properties);
    if (settings.scheduled()) {
      BundleSchedule schedule =
          new BundleSchedule(settings, sources, maker, InstantSource.system());
      long tick = Math.max(MIN_TICK_MILLIS, Math.min(TICK_MILLIS, settings.interval().toMillis()));
      warnings = schedule;
      loop = new Loop("the schedule of recovery bundles", Loop.LASTING, LOG::error);
      thread =
          loop.start(
              "e2d-recovery",
              Duration.ofMillis(MIN_TICK_MILLIS),
              Duration.ofMillis(tick),
              schedule::tick);
    }
  }

  @Deactivate
  synchronized void deactivate() {
    warnings = List::of;
    if (thread != null) {
      loop.close();
      thread.interrupt();
      thread = null;
    }
  }

  @Override
  public Made make(Optional<Path> file, Optional<Path> passphraseFile, Consumer<String> progress)
      throws E2dException {
    return maker.make(file, passphraseFile, progress);
  }

  @Override
  public List<String> warnings() {
    return warnings.warnings();
  }

  @Override
  public List<Notice> notices() {
    return WarningCode.BUNDLE_FAILED.all(warnings());
  }
}
