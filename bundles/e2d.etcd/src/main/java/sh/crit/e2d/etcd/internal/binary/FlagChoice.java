package sh.crit.e2d.etcd.internal.binary;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.transport.tls.PortRules;

/**
 * Chooses the flags for an etcd binary: the configured flags if it accepts them in a trial run, or
 * else the last flags that worked. If it refuses those too, as another version may, it gets the
 * subset that it accepts. If no flags have worked yet, that subset is taken from the configured
 * flags. Thread-safe.
 *
 * <p>Rejecting bad flags when the configuration file changes would not be enough, because a reboot,
 * a join or a restore uses that file anyway.
 */
public final class FlagChoice {
  private static final Logger LOGGER = LoggerFactory.getLogger(FlagChoice.class);

  /** The exit reasons that a flag can cause. */
  private static final Set<Reason> SUSPICIOUS =
      Set.of(Reason.BAD_FLAGS, Reason.PORT_TAKEN, Reason.PERMISSION, Reason.CRASHED);

  private final EtcdSettings settings;
  private final Map<EtcdBinary, Verdict> verdicts = new ConcurrentHashMap<>();

  /**
   * For each binary, why a real start with the configured flags failed although the trial run had
   * succeeded.
   */
  private final Map<EtcdBinary, String> failures = new ConcurrentHashMap<>();

  /** Whether even flags that have worked before need a trial run. */
  private volatile boolean alwaysTrial;

  public FlagChoice(EtcdSettings settings) {
    this.settings = settings;
  }

  /**
   * Checks, before the current etcd is stopped for a restore, that there are flags with which the
   * etcd for the restored data can start.
   *
   * @param storageVersion the backup's storage version, which may require a later etcd; empty if
   *     the backup has none
   * @throws E2dException BAD_CONFIGURATION
   */
  public static void requireForRestore(
      EtcdConfig config, BinaryLocator locator, String storageVersion) throws E2dException {
    EtcdSettings settings = EtcdSettings.of(config, null);
    EtcdBinary own = new EtcdSelector(settings.files(), locator).next();
    FlagChoice choice = new FlagChoice(settings);
    choice.alwaysTrial = true;
    choice.require(
        Lineage.isLaterLine(storageVersion, own.version().text())
            ? locator.locate(storageVersion)
            : own);
  }

  /**
   * The flags that were chosen for an etcd.
   *
   * @param flags the chosen flags; empty if etcd cannot be started with any
   * @param warning why the configured flags are not used; empty if they are
   */
  public record Verdict(Optional<List<String>> flags, Optional<String> warning) {}

  /**
   * Returns the flags for a start of this etcd.
   *
   * @throws E2dException BAD_CONFIGURATION if there are no flags with which it may start
   */
  public List<String> require(EtcdBinary binary) throws E2dException {
    // If the cached verdict is that etcd cannot start, try again: the cause may be gone by now.
    known(binary).filter(last -> last.flags().isEmpty()).ifPresent(last -> verdicts.remove(binary));
    Verdict verdict = verdict(binary);
    return verdict.flags().orElseThrow(() -> error(verdict.warning().orElseThrow()));
  }

  /** Refuses an etcd that does not accept all configured flags. */
  public void requireConfigured(EtcdBinary binary) throws E2dException {
    Optional<String> refusal = refusal(new FlagTrial(settings, binary.path()), binary);
    if (refusal.isPresent()) {
      throw error(refused(binary, refusal.get()) + "; correct or remove that flag first");
    }
    failures.remove(binary);
    verdicts.put(binary, accepted());
  }

  /** Returns the cached verdict, without running a trial. */
  public Optional<Verdict> known(EtcdBinary binary) {
    return Optional.ofNullable(verdicts.get(binary));
  }

  /**
   * Returns the cached verdict for a binary, or else runs a trial. A binary that has already served
   * with the configured flags needs no trial.
   */
  public Verdict verdict(EtcdBinary binary) throws E2dException {
    Optional<Verdict> known = known(binary);
    if (known.isPresent()) {
      return known.get();
    }
    WorkingFlags configured = new WorkingFlags(binary.identity(), settings.flags());
    if (alwaysTrial || !WorkingFlags.of(settings.files()).equals(Optional.of(configured))) {
      return tryAgain(binary);
    }
    verdicts.put(binary, accepted());
    return accepted();
  }

  /**
   * Runs a new trial despite a cached verdict, because a file or a port that a flag refers to may
   * have changed.
   */
  public Verdict tryAgain(EtcdBinary binary) throws E2dException {
    FlagTrial trial = new FlagTrial(settings, binary.path());
    Optional<String> failure = Optional.ofNullable(failures.get(binary));
    Optional<String> refusal = failure.isPresent() ? failure : refusal(trial, binary);
    Verdict verdict =
        refusal.isEmpty() ? accepted() : fallBack(trial, refused(binary, refusal.get()));
    verdicts.put(binary, verdict);
    return verdict;
  }

  private Optional<String> refusal(FlagTrial trial, EtcdBinary binary) throws E2dException {
    Optional<String> problem = PortRules.problemOf(settings.flags(), binary.version().text());
    return problem.isPresent() ? problem : trial.refusal(settings.flags());
  }

  private Verdict accepted() {
    return new Verdict(Optional.of(settings.flags()), Optional.empty());
  }

  private Verdict fallBack(FlagTrial trial, String refused) throws E2dException {
    Optional<List<String>> flags = trial.acceptedPart(lastWorking());
    String consequence = flags.map(this::consequence).orElse("it cannot be started");
    return new Verdict(
        flags,
        Optional.of(
            refused
                + "; "
                + consequence
                + "; correct etcd.flags, or remove the cause and restart the node"));
  }

  private List<String> lastWorking() {
    return WorkingFlags.of(settings.files()).map(WorkingFlags::flags).orElse(settings.flags());
  }

  /**
   * Describes the fallback for the warning. Flag values are left out, because they may be secrets.
   */
  private String consequence(List<String> flags) {
    String missing =
        settings.flags().stream()
            .filter(flag -> !flags.contains(flag))
            .map(FlagTrial::name)
            .collect(Collectors.joining(", "));
    return (flags.equals(lastWorking())
            ? "it continues with the last flags that worked"
            : "it continues")
        + (missing.isEmpty() ? "" : ", without the configured " + missing);
  }

  /**
   * Records that the member's etcd exited before it served. A trial run may miss the cause, because
   * it uses neither the member's data nor its ports. Changed flags are assumed to be the cause,
   * unless the previous flags then fail too.
   */
  public void endedEarly(EtcdExit exit) {
    if (SUSPICIOUS.contains(exit.reason())) {
      LaunchRecord.last(settings.files().etcdLaunch()).ifPresent(was -> blame(was, exit));
    }
  }

  /**
   * Saves a failure of the configured flags to a file, or loads the failure that an earlier e2d
   * process saved for this etcd process and the same flags. Otherwise each update of e2d would
   * restart etcd to try those flags again.
   */
  public void runs(long pid, EtcdBinary binary) {
    Path file = settings.files().home().resolve("etcd.refused");
    String subject =
        LaunchRecord.process(pid)
            + " "
            + Sha256.of(settings.flags().toString().getBytes(UTF_8))
            + "\n";
    try {
      String saved = Files.exists(file) ? Files.readString(file) : "";
      String failure = failures.get(binary);
      if (failure != null) {
        DurableFile.replaceUnsynced(file, subject + failure);
      } else if (saved.startsWith(subject)) {
        failures.put(binary, saved.substring(subject.length()));
        verdicts.remove(binary);
      } else {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOGGER.warn("cannot use {}: {}", file, FileErrors.reason(e));
    }
  }

  private void blame(LaunchRecord was, EtcdExit exit) {
    // Do not blame flags that have worked before. Nor blame them if the member has no WAL yet,
    // because a join can fail because of the other members.
    if (was.additionalFlags().equals(lastWorking())
        || !Files.exists(settings.files().member().resolve("wal"))) {
      failures.remove(was.binary());
    } else if (known(was.binary()).equals(Optional.of(accepted()))) {
      failures.put(was.binary(), exit.detail());
    }
    alwaysTrial = true;
    verdicts.remove(was.binary());
  }

  private static String refused(EtcdBinary binary, String why) {
    return "etcd.flags: etcd " + binary.version() + " refuses them: " + why;
  }

  private static E2dException error(String message) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "etcd.flags", "etcd.flags", message);
  }
}
