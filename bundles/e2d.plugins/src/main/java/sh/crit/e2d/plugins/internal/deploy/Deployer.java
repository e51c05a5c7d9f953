package sh.crit.e2d.plugins.internal.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;

/**
 * Installs, replaces and removes bundles. If a replacement does not work, the previous version is
 * restored. Used by one thread at a time.
 */
public final class Deployer {
  /** The prefix of a plugin's OSGi bundle location. The symbolic name follows it. */
  public static final String LOCATION = "plugin:";

  private static final Logger LOG = LoggerFactory.getLogger(Deployer.class);

  private final ShippedBundles shipped;
  private final Wiring wiring;
  private final StartRecord startRecord;
  private final ExitRecord exitRecord;

  /**
   * @param context the context of a bundle that may change other bundles
   * @param trials the file that records which plugin is being started, so that the next process can
   *     detect an exit during that start
   * @param exitRecord the record of plugins that have terminated the process
   */
  public Deployer(
      BundleContext context, DeployTimeouts timeout, Path trials, ExitRecord exitRecord) {
    this.shipped = new ShippedBundles(context);
    this.wiring = new Wiring(context, timeout);
    this.startRecord = new StartRecord(trials);
    this.exitRecord = exitRecord;
  }

  /**
   * The result of a deployment.
   *
   * @param deployment the bundle that is installed now, if there is one
   * @param outcome whether the change was made
   */
  public record Result(Optional<Deployment> deployment, ChangeResult outcome) {}

  /** Installs a new bundle, or replaces one of e2d's own. */
  public Result deploy(BundleIdentity identity, BundleContent content) {
    Optional<String> objection =
        shipped.objection(identity.symbolicName()).or(() -> objection(content));
    if (objection.isPresent()) {
      return new Result(Optional.empty(), new ChangeResult.Failed(objection.get()));
    }
    Optional<Bundle> own = shipped.bundle(identity.symbolicName());
    if (own.isPresent()) {
      Bundle bundle = own.get();
      Optional<String> missing = ShippedBundles.missing(bundle, identity);
      if (missing.isPresent()) {
        return new Result(Optional.empty(), new ChangeResult.Failed(missing.get()));
      }
      BundleContent original =
          new BundleContent(
              ShippedBundles.original(bundle).orElseThrow(), bundle.getVersion().toString(), "");
      Result result = replace(deployment(bundle, original, Optional.of(original)), content);
      return result.outcome() instanceof ChangeResult.Done
          ? result
          : new Result(Optional.empty(), result.outcome());
    }
    return install(identity, content);
  }

  /** Returns why this jar must not be started again; empty unless it has terminated e2d before. */
  private Optional<String> objection(BundleContent content) {
    return startRecord.objection(content).or(() -> exitRecord.objection(content));
  }

  private Result install(BundleIdentity identity, BundleContent content) {
    Bundle bundle;
    try (InputStream in = Files.newInputStream(content.jar())) {
      bundle = wiring.install(LOCATION + identity.symbolicName(), in);
    } catch (BundleException | IOException e) {
      return failed("cannot be installed: " + Wiring.cause(e), e);
    }
    ChangeResult outcome = start(bundle, content);
    if (outcome instanceof ChangeResult.Failed) {
      uninstall(bundle);
      return new Result(Optional.empty(), outcome);
    }
    return new Result(Optional.of(deployment(bundle, content, Optional.empty())), outcome);
  }

  private ChangeResult start(Bundle bundle, BundleContent content) {
    startRecord.begin(bundle.getSymbolicName(), content);
    ChangeResult outcome = wiring.start(bundle);
    startRecord.end(content);
    return outcome;
  }

  private static Result failed(String reason, Exception cause) {
    LOG.debug("{}", reason, cause);
    return new Result(Optional.empty(), new ChangeResult.Failed(reason));
  }

  /** Retries the start of a bundle that lacked a requirement, and removes it if it fails. */
  public Result retry(Deployment deployment) {
    ChangeResult outcome = start(deployment.bundle(), deployment.content());
    if (outcome instanceof ChangeResult.Failed) {
      remove(deployment);
      return new Result(Optional.empty(), outcome);
    }
    return new Result(Optional.of(deployment), outcome);
  }

  /** Replaces the content of a bundle; restores the previous one if the new one does not work. */
  public Result replace(Deployment before, BundleContent content) {
    Bundle bundle = before.bundle();
    Optional<String> objection = objection(content);
    if (objection.isPresent()) {
      ChangeResult failed = new ChangeResult.Failed(objection.get());
      return new Result(
          Optional.of(before), before.isActive() ? withPrevious(failed, before) : failed);
    }
    try {
      wiring.checkHanging(bundle);
    } catch (BundleException e) {
      ChangeResult failed = new ChangeResult.Failed("cannot replace it: " + Wiring.cause(e));
      return new Result(
          Optional.of(before), before.isActive() ? withPrevious(failed, before) : failed);
    }
    boolean start = before.shipped().isEmpty() || before.isActive() || shipped.awaitsDemand(bundle);
    boolean ran = before.isActive();
    Set<String> offered =
        before.shipped().isPresent() ? Wiring.interfaces(bundle) : Set.<String>of();
    Set<Bundle> users = wiring.activeUsers(bundle);
    startRecord.begin(bundle.getSymbolicName(), content);
    ChangeResult outcome = wiring.replace(bundle, content, start);
    if (outcome instanceof ChangeResult.Done && start) {
      outcome = wiring.awaitInterfaces(bundle, offered);
    }
    startRecord.end(content);
    if (outcome instanceof ChangeResult.Done) {
      return new Result(Optional.of(deployment(bundle, content, before.shipped())), outcome);
    }
    return restore(before, ran, users, outcome);
  }

  /**
   * Restores the previous content, and restarts the bundles that were stopped for the replacement.
   */
  private Result restore(Deployment before, boolean ran, Set<Bundle> users, ChangeResult why) {
    Bundle bundle = before.bundle();
    String version = before.content().version();
    ChangeResult back = wiring.replace(bundle, before.content(), ran);
    if (!(back instanceof ChangeResult.Done)) {
      LOG.error("cannot restore {} to {}: {}", bundle, version, back);
    }
    for (Bundle user : users) {
      ChangeResult again = wiring.start(user);
      if (!(again instanceof ChangeResult.Done)) {
        LOG.error("cannot restart {} after {} was restored: {}", user, bundle, again);
      }
    }
    return new Result(
        Optional.of(deployment(bundle, before.content(), before.shipped())),
        back instanceof ChangeResult.Done ? withPrevious(why, before) : why);
  }

  private static ChangeResult withPrevious(ChangeResult outcome, Deployment before) {
    String rest = "; " + before.content().version() + " stays active";
    return outcome instanceof ChangeResult.Waiting waiting
        ? new ChangeResult.Waiting(waiting.reason() + rest)
        : new ChangeResult.Failed(((ChangeResult.Failed) outcome).reason() + rest);
  }

  /**
   * Describes a conflict if one of e2d's own bundles provides the same discovery type or storage
   * scheme as the plugin, under a different symbolic name.
   */
  public Optional<String> conflict(BundleIdentity plugin) {
    return shipped.all().stream()
        .filter(bundle -> !plugin.symbolicName().equals(bundle.getSymbolicName()))
        .flatMap(bundle ->
            BundleIdentity.provides(header -> bundle.getHeaders("").get(header)).stream()
                .filter(plugin.provides()::contains)
                .map(what ->
                    "provides "
                        + what
                        + ", as "
                        + bundle.getSymbolicName()
                        + " of e2d does; to replace that one, give the bundle its name"
                        + " (Bundle-SymbolicName), otherwise provide another name"))
        .findFirst();
  }

  /** Uninstalls a plugin's bundle, or restores e2d's own bundle if the plugin replaced it. */
  public void remove(Deployment deployment) {
    if (deployment.shipped().isEmpty()) {
      uninstall(deployment.bundle());
      return;
    }
    ChangeResult back =
        wiring.replace(deployment.bundle(), deployment.shipped().get(), deployment.isActive());
    if (!(back instanceof ChangeResult.Done)) {
      LOG.error("cannot restore {}: {}", deployment.bundle(), back);
    }
  }

  private void uninstall(Bundle bundle) {
    try {
      wiring.uninstall(bundle);
    } catch (BundleException | IllegalStateException e) {
      LOG.warn("cannot uninstall {}: {}", bundle, Wiring.cause(e));
    }
  }

  private static Deployment deployment(
      Bundle bundle, BundleContent content, Optional<BundleContent> shipped) {
    return new Deployment(bundle, content, shipped, bundle.getLastModified());
  }
}
