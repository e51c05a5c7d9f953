package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.process.ProcessWork;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.data.internal.EtcdDataDirectory;
import sh.crit.e2d.etcd.internal.binary.BinaryLocator;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSelector;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.etcd.internal.binary.FlagChoice;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;
import sh.crit.e2d.etcd.internal.binary.PemCopies;
import sh.crit.e2d.etcd.internal.binary.RunningFlags;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.etcd.internal.binary.WorkingFlags;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.Defragmenter;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/** Compares the binary and settings of the running etcd with those of the next start. */
final class LocalBinaryManager implements BinaryManager {
  private static final Logger LOGGER = LoggerFactory.getLogger(LocalBinaryManager.class);

  private final EtcdSettings settings;
  private final PreviousBinary previous;
  private final LongSupplier running;
  private final BinaryLocator locator;
  private final EtcdSelector selector;
  private final PemCopies copies;
  private final RunningLaunch launch;
  private final Defragmenter defragmenter;
  private final FlagChoice choice;
  private final Adoption adoption;
  private final ReplacedTlsFiles tlsFiles;
  private volatile Optional<String> refusedFlags = Optional.empty();

  /** The ID of the last etcd process whose flags were saved as working, once it served clients. */
  private volatile long served;

  /**
   * Creates the manager without reading any file.
   *
   * @param running supplies the process ID of the running etcd, or 0 if none runs
   */
  LocalBinaryManager(
      EtcdSettings settings, SearchPath searchPath, StartSpace space, LongSupplier running) {
    this.settings = settings;
    this.choice = new FlagChoice(settings);
    this.running = running;
    this.tlsFiles = new ReplacedTlsFiles(settings);
    this.locator =
        new BinaryLocator(
            settings.binary(), settings.home(), searchPath, settings.files().etcdLaunch());
    this.selector = new EtcdSelector(settings.files(), locator);
    this.adoption = new Adoption(settings, selector, running);
    this.launch = new RunningLaunch(settings.files().etcdLaunch());
    this.previous = new PreviousBinary(settings, space, selector, launch);
    this.copies = new PemCopies(settings.files().home().resolve("tls"));
    this.defragmenter = new OfflineDefragmenter(settings.files(), selector, space);
  }

  EtcdSelector selector() {
    return selector;
  }

  Adoption adoption() {
    return adoption;
  }

  @Override
  public void checkAdoption() throws E2dException {
    adoption.check();
  }

  @Override
  public List<String> adoptionPlan() throws E2dException {
    return adoption.effects();
  }

  @Override
  public void confirmAdoption(List<String> plan) throws E2dException {
    adoption.confirm(plan);
  }

  @Override
  public boolean keepsHistory() {
    return adoption.keepsHistory();
  }

  @Override
  public void keepHistory(boolean keep) throws E2dException {
    adoption.keepHistory(keep);
  }

  /** Returns the arguments with which etcd is started. */
  List<String> arguments(EtcdBinary binary, EtcdSettings with, EtcdLaunch how) {
    return EtcdArguments.of(binary, with.readable(copies), how);
  }

  /** Returns the version of the running etcd, or else of the one that would be started. */
  EtcdVersion version() throws E2dException {
    Optional<LaunchRecord> was = record();
    return (was.isPresent() ? was.get().binary() : selector.next()).version();
  }

  /** Returns the binary of the running etcd; empty if none runs or this is unknown. */
  Optional<EtcdBinary> binary() {
    return record().map(LaunchRecord::binary);
  }

  /** Returns what the running etcd was started with; empty if none runs or this is unknown. */
  private Optional<LaunchRecord> record() {
    long pid = running.getAsLong();
    return pid == 0 ? Optional.empty() : launch.of(pid);
  }

  /** Returns the flags of the running etcd; empty unless its peer port has TLS. */
  Optional<List<String>> flagsWithPeerTls() {
    return record().filter(LaunchRecord::servesPeersByTls).map(LaunchRecord::flags);
  }

  /** Returns why the running etcd refuses all new connections with TLS. */
  List<String> tlsProblems() {
    return record().map(tlsFiles::problems).orElse(List.of());
  }

  private Optional<LaunchRecord> last() {
    return LaunchRecord.last(settings.files().etcdLaunch());
  }

  /** Records the binary and settings with which a process was started. */
  void started(long pid, EtcdBinary binary, EtcdSettings with) {
    new AddressFile(settings).save(with.advertisePeer().host());
    try {
      LaunchRecord record = LaunchRecord.of(with, binary);
      if (!selector.wanted().path().equals(binary.path())) {
        // A previous binary was started instead of the wanted one. Record the old value of
        // etcd.binary, so that the configured binary is still reported as a pending change.
        String before = last().map(LaunchRecord::configured).orElse("");
        record = new LaunchRecord(before, binary, record.trust(), record.flags());
      }
      record.write(settings.files().etcdLaunch(), pid);
      selector.dropRedundantReplacement(binary);
    } catch (IOException | E2dException e) {
      LOGGER.debug("what etcd was started with cannot be recorded", e);
    }
  }

  /**
   * Writes a launch record for a running etcd that has none, for example because it was started by
   * hand. The flags come from its arguments. The binary and the CAs are assumed to be those that
   * e2d would use now.
   */
  void adopted(long pid, List<String> arguments) {
    if (LaunchRecord.read(settings.files().etcdLaunch(), pid).isPresent()) {
      return;
    }
    adoption.keepForeign();
    try {
      LaunchRecord now = LaunchRecord.of(settings, selector.next());
      List<String> flags =
          arguments.stream()
              .filter(each -> TlsFiles.isFlag(each, arguments) || settings.flags().contains(each))
              .toList();
      new LaunchRecord(now.configured(), now.binary(), now.trust(), flags)
          .write(settings.files().etcdLaunch(), pid);
    } catch (IOException | E2dException e) {
      LOGGER.debug("it is unknown with which program and settings the running etcd was started", e);
    }
  }

  /** Chooses the flags for a start. Must be called before the start replaces the launch record. */
  void chooseFlags(EtcdBinary binary, EtcdLaunch.Mode mode) throws E2dException {
    if (mode == EtcdLaunch.Mode.BOOTSTRAP) {
      // A new cluster requires an etcd that accepts all configured flags. Failing is harmless,
      // because nothing depends on the cluster yet, and the flags decide which etcd version it
      // gets.
      choice.requireConfigured(binary);
    }
    WorkingFlags.of(settings.files()).ifPresent(last -> last.save(settings.files()));
    choice.require(binary);
    tell(choice.verdict(binary));
  }

  private void tell(FlagChoice.Verdict verdict) {
    if (!verdict.warning().equals(refusedFlags)) {
      refusedFlags = verdict.warning();
      verdict.warning().ifPresent(LOGGER::warn);
    }
  }

  @Override
  public Optional<String> refusedFlags() {
    return refusedFlags;
  }

  @Override
  public void reviewFlags(BooleanSupplier serves) throws E2dException {
    long pid = running.getAsLong();
    Optional<LaunchRecord> was = record();
    if (was.isEmpty()) {
      return;
    }
    if (served != pid && serves.getAsBoolean() && running.getAsLong() == pid) {
      WorkingFlags flags =
          new WorkingFlags(was.get().binary().identity(), was.get().additionalFlags());
      served = flags.save(settings.files()) ? pid : 0;
      adoption.served();
    }
    tell(choice.verdict(selector.next()));
  }

  /** Publishes the flags of an etcd that was started or found running, for other bundles. */
  void runs(long pid) {
    launch.of(pid).ifPresent(was -> choice.runs(pid, was.binary()));
    RunningFlags.begin(
        settings.files(),
        launch.of(pid).map(LaunchRecord::additionalFlags).orElse(settings.flags()));
  }

  /** Records etcd's exit. If that etcd never served, the next start may choose other flags. */
  void ended(long pid, EtcdExit exit) {
    RunningFlags.end(settings.files());
    if (served != pid) {
      choice.endedEarly(exit);
    }
  }

  /** Returns the settings for a start without data. */
  EtcdSettings settingsFor(EtcdBinary binary) throws E2dException {
    return settings.withFlags(choice.require(binary));
  }

  /**
   * Returns the settings for a start on existing data. The member list is read from the data only
   * if peer TLS is configured or was used at the last start.
   *
   * @throws E2dException BAD_CONFIGURATION if the settings would make this member unreachable for
   *     the other members
   */
  EtcdSettings settingsForData(EtcdBinary binary) throws E2dException {
    boolean never =
        settings.peer().caCert().isEmpty()
            && last().filter(LaunchRecord::servesPeersByTls).isEmpty();
    EtcdSettings next =
        withEnoughQuota(
            choice.require(binary),
            adoption.previousFlags().or(() -> last().map(LaunchRecord::flags)));
    return never
        ? next
        : next.asListed(new EtcdDataDirectory(settings.files(), Clock.systemUTC()).inspect());
  }

  private EtcdSettings withEnoughQuota(List<String> flags, Optional<List<String>> previous) {
    long database = settings.files().member().resolve("snap/db").toFile().length();
    return settings.withFlags(PreviousQuota.keep(flags, previous, database));
  }

  @Override
  public Difference difference() {
    Optional<LaunchRecord> was = record();
    if (was.isEmpty()) {
      return Difference.NONE;
    }
    try {
      EtcdBinary found = selector.configured();

      Optional<EtcdSelector.Replacement> instead = selector.replacement();
      EtcdBinary wanted = instead.isPresent() ? selector.wanted() : found;
      // If etcd would refuse the configured flags, compare with the flags that it runs with. This
      // avoids a restart, which might even leave it with fewer flags.
      boolean refused = choice.known(wanted).flatMap(FlagChoice.Verdict::warning).isPresent();
      List<String> flags = refused ? was.get().additionalFlags() : settings.flags();
      EtcdSettings next = withEnoughQuota(flags, was.map(LaunchRecord::flags));
      Difference difference = was.get().differenceTo(LaunchRecord.of(next, wanted));
      List<String> lines = new ArrayList<>(difference.found());
      if (!next.flags().equals(flags)) {
        lines.add(
            "etcd.flags: quota-backend-bytes is less than the database size, so etcd keeps the previous quota: set a higher one, or delete keys");
      }
      instead
          .filter(r -> !r.binary().equals(found.path()))
          .ifPresent(
              r -> lines.add("etcd " + r.binary() + " runs, not " + found.path() + ": " + r.why()));
      return new Difference(
          Stream.concat(
                  difference.wanted().stream(),
                  new AddressFile(settings).change().or(() -> excess(next)).stream())
              .toList(),
          lines);
    } catch (E2dException e) {
      // Report the problem without requesting a restart: the running etcd still serves, but would
      // fail to start again.
      return new Difference(List.of(), List.of(e.getMessage()));
    } catch (IOException e) {
      LOGGER.debug("a file is being replaced; the next round reads it again", e);
      return Difference.NONE;
    }
  }

  private Optional<String> excess(EtcdSettings next) {
    return CatchUpEntries.excess(running.getAsLong(), next, CatchUpEntries::memory);
  }

  @Override
  public boolean trusts(X509Certificate ca) {
    if (running.getAsLong() == 0) {
      return true;
    }
    Optional<LaunchRecord> was = record();
    try {
      return was.isPresent() && was.get().trusts(ca, settings);
    } catch (IOException e) {
      LOGGER.debug("a file is being replaced; the next round reads it again", e);
      return false;
    }
  }

  @Override
  public Path configured() throws E2dException {
    return selector.configured().path();
  }

  @Override
  public Path bundled(String version) throws E2dException {
    return locator.bundled(version).path();
  }

  @Override
  public String versionToJoin(String clusterVersion) throws E2dException {
    EtcdBinary binary = selector.joining(clusterVersion);
    choice.require(binary);
    return binary.version().text();
  }

  @Override
  public String nextVersion() throws E2dException {
    return selector.wanted().version().text();
  }

  @Override
  public String version(Path binary) throws E2dException {
    EtcdBinary found = locator.of(binary).locate();
    choice.requireConfigured(found);
    return found.version().text();
  }

  @Override
  public List<String> checkUpgrade(Path binary) throws E2dException {
    return new UpgradeCheck(settings, locator).of(version(), locator.of(binary).locate());
  }

  @Override
  public void checkFlags() throws E2dException {
    adoption.check();
    EtcdBinary next = selector.next();
    tell(choice.tryAgain(next));
    choice.require(next);
  }

  @Override
  public void check() throws E2dException {
    checkFlags();
    // Throws if the settings do not fit the data.
    settingsForData(selector.next());
    settings.server().mustBeReadable();
    settings.peer().mustBeReadable();
    settings.server().mustBeTrusted();
    settings.peer().mustBeTrusted();
  }

  @Override
  public Path keep() throws E2dException {
    return previous.keep(running.getAsLong());
  }

  @Override
  public void preserve() throws E2dException {
    copies.refresh(settings.server());
    copies.refresh(settings.peer());
    previous.preserve(running.getAsLong());
  }

  @Override
  public void replace(Path binary, String why) throws E2dException {
    selector.replace(binary, why);
  }

  @Override
  public long loaded() {
    return ProcessWork.loaded(running.getAsLong(), settings.files().member().resolve("snap"));
  }

  @Override
  public Defragmenter defragmenter() {
    return defragmenter;
  }
}
