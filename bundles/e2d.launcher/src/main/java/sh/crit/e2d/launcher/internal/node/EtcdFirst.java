package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.utils.Signals;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.NumberedFiles;
import sh.crit.e2d.common.machine.StartConditions;
import sh.crit.e2d.common.process.DetachedProcess;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartRecord;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;
import sh.crit.e2d.ownership.start.EarlyStart;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Starts etcd before the rest of e2d, which then finds it running. After a power failure, clients
 * thus wait only for their database, and not for the OSGi framework.
 *
 * <p>This needs a {@link RestartRecord} from the last run, which shows that etcd was a healthy
 * member and that no operation on it was pending. {@link EarlyStart} then decides whether etcd may
 * start, based on the other members, the backup store and discovery. In all other cases, e2d starts
 * etcd after it has queried discovery and reached the other nodes.
 *
 * <p>Every class that is loaded on this path delays clients, so nothing here logs before etcd
 * serves.
 */
public final class EtcdFirst {

  /**
   * The longest wait for etcd to serve. Without a quorum etcd never serves, and the rest of e2d
   * must then start in order to report that.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(2);

  /**
   * How long e2d pauses once etcd serves. All waiting clients reconnect at that moment, and etcd
   * needs the CPUs for them.
   */
  private static final Duration FOR_CLIENTS = Duration.ofMillis(300);

  private static final Duration FOR_ETCD = Duration.ofSeconds(20);
  private static final Duration FOR_HANDLER = Duration.ofSeconds(10);
  private static final CompletableFuture<Consumer<String>> ORDERLY_STOP = new CompletableFuture<>();

  /** The exit code after SIGTERM. */
  private static final int TERMINATED = 143;

  private final Path home;
  private final ConfigurationChoice choice;
  private final Map<String, String> environment;
  private final Network network;
  private final int stores;
  private String result = "";

  /**
   * Does nothing yet.
   *
   * @param home the installation directory of e2d
   * @param choice the configuration of e2d
   * @param environment the process environment
   * @param network the configured addresses
   * @param stores how many backup stores are configured
   */
  public EtcdFirst(
      Path home,
      ConfigurationChoice choice,
      Map<String, String> environment,
      Network network,
      int stores) {
    this.network = network;
    this.stores = stores;
    this.home = home;
    this.choice = choice;
    this.environment = environment;
  }

  /**
   * Starts etcd if that is allowed, and returns when it serves or takes too long.
   *
   * @param namesOnly tests whether discovery lists no nodes other than those at the given gossip
   *     addresses
   */
  public void start(NodeFiles files, Predicate<List<HostPort>> namesOnly) {
    if (choice.text().isPresent()) {
      return;
    }
    try {
      byte[] configuration =
          choice.file().isPresent() ? Files.readAllBytes(choice.file().get()) : new byte[0];
      if (Files.exists(files.etcdRestart())) {
        StartChecks.require(files);
        start(files, configuration, namesOnly);
      } else if (Files.isDirectory(files.member()) && NodeProcesses.recordedEtcd(files).isEmpty()) {
        result = "etcd is not started first: the last run has left no record for that";
      }
    } catch (IOException | E2dException | RuntimeException e) {
      // If the problem also affects the normal start that follows, that start reports it.
      String why = e instanceof IOException file ? FileErrors.fileAndReason(file) : e.getMessage();
      result = "etcd could not be started first: " + why;
    }
  }

  /** Logs what happened. Called once logging is set up. */
  public void report() {
    if (!result.isEmpty()) {
      LoggerFactory.getLogger(EtcdFirst.class).info(result);
    }
  }

  @SuppressWarnings("try") // The lock is held, but never referenced.
  private void start(NodeFiles files, byte[] configuration, Predicate<List<HostPort>> namesOnly)
      throws IOException, E2dException {
    try (ProcessLock lock = ProcessLock.acquire(files)) {
      Optional<RestartRecord> record =
          RestartRecord.parse(
              new String(Files.readAllBytes(files.etcdRestart()), StandardCharsets.UTF_8));
      EtcdHeadStart head =
          new EtcdHeadStart(files, record.flatMap(EtcdFirst::plainClient), HEAD_START);
      if (head.isOver()) {
        return;
      }
      Optional<String> doubt =
          record.isEmpty()
              ? Optional.of("its record is damaged")
              : reasonNotToStart(record.get(), files, configuration, namesOnly);
      if (doubt.isEmpty()) {
        run(record.get().commandLine(), files, head);
      } else {
        // e2d writes a new record once it has verified that the member is healthy.
        Files.delete(files.etcdRestart());
        DurableFile.sync(files.home());
        result = "etcd is not started first: " + doubt.get();
      }
    }
  }

  private void run(List<String> commandLine, NodeFiles files, EtcdHeadStart head)
      throws IOException {
    // A shutdown hook handles stop signals until etcd is executed, because loading the classes for
    // signal handlers would delay that.
    Thread hook = new Thread(() -> stopBoth(files), "e2d-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      execute(commandLine, files);
      result = "etcd was started first, as it ran before";
      Signals.register("TERM", () -> passOn("SIGTERM", files));
      Signals.register("INT", () -> passOn("SIGINT", files));
    } finally {
      Runtime.getRuntime().removeShutdownHook(hook);
    }
    head.await(() -> false);
    LockSupport.parkNanos(FOR_CLIENTS.toNanos());
  }

  /** Sets who handles a stop signal that has arrived since etcd was started first. */
  static void passSignalsTo(Consumer<String> stop) {
    ORDERLY_STOP.complete(stop);
  }

  /** Holds a signal until e2d can stop gracefully, which backs up what etcd has accepted. */
  private static void passOn(String signal, NodeFiles files) {
    try {
      ORDERLY_STOP.get(FOR_HANDLER.toSeconds(), TimeUnit.SECONDS).accept(signal);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      LoggerFactory.getLogger(EtcdFirst.class).warn("the last writes are not backed up", e);
      stopBoth(files);
    }
  }

  private Optional<String> reasonNotToStart(
      RestartRecord record,
      NodeFiles files,
      byte[] configuration,
      Predicate<List<HostPort>> namesOnly)
      throws IOException {
    List<OwnerRecordCheck> owners =
        Stream.of(files.ownerBookmark(), NodeFiles.ofSecondStore(files.ownerBookmark()))
            .limit(stores)
            .map(file -> new OwnerRecordCheck(file, record.permit().clusterId()))
            .toList();
    StartConditions now =
        StartConditions.of(
            configuration,
            environment,
            RestartRecord.programs(Path.of(record.commandLine().get(0)), home),
            files.member(),
            address(record.permit().peerUrl()).host());
    StartConditions before = new StartConditions(record.conditions());
    Optional<String> changed = now.changedSince(before);
    if (changed.isPresent()) {
      return changed.map(name -> "the " + name + " has changed");
    }
    if (hasOtherAddresses(record)) {
      return Optional.of("its addresses have changed");
    }
    return hasValidCertificates(record)
        ? ask(record, files, owners, namesOnly)
        : Optional.of("a certificate has expired, or is not valid");
  }

  private static boolean hasValidCertificates(RestartRecord record) throws IOException {
    try {
      for (String flag : List.of("--cert-file=", "--peer-cert-file=")) {
        Optional<String> file = MemberListCheck.flag(record.commandLine(), flag);
        if (file.isPresent()) {
          PemFile.read(Path.of(file.get())).certificates().get(0).checkValidity();
        }
      }
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private Optional<String> ask(
      RestartRecord record,
      NodeFiles files,
      List<OwnerRecordCheck> owners,
      Predicate<List<HostPort>> namesOnly)
      throws IOException {
    List<RestartPermit.Other> others = record.permit().others();
    List<MemberListCheck> questions =
        others.stream().map(other -> new MemberListCheck(record, other)).toList();
    Duration outage = Duration.between(lastSignOfLife(files), Instant.now());
    EarlyStart verdict =
        EarlyStart.decide(
            MemberListCheck.askAll(questions),
            outage,
            () -> EarlyStart.Evidence.weakest(owners.stream().map(OwnerRecordCheck::await)),
            () -> namesOnly.test(others.stream().map(RestartPermit.Other::gossip).toList()));
    if (verdict == EarlyStart.RESUMES) {
      DurableFile.replaceUnsynced(files.etcdFirst(), "");
    }
    return switch (verdict) {
      case REJOINS, RESUMES -> Optional.empty();
      case MEMBERS_IN_DOUBT ->
          Optional.of(
              questions.stream()
                  .map(MemberListCheck::doubt)
                  .filter(d -> !d.isEmpty())
                  .collect(Collectors.joining("; ")));
      case OWNER_IN_DOUBT ->
          owners.stream()
              .filter(owner -> owner.await() == EarlyStart.Evidence.NONE)
              .map(OwnerRecordCheck::doubt)
              .findFirst()
              .or(() -> Optional.of(owners.getFirst().doubt()));
      case OFF_TOO_LONG -> Optional.of("it last ran " + HumanText.duration(outage) + " ago");
      case OTHER_NODES -> Optional.of("discovery may list a node that has replaced this one");
    };
  }

  /**
   * Whether the recorded listen addresses differ from the configured ones. If the record was
   * written before an address change took effect, it matches the new configuration file but still
   * has the old addresses.
   */
  private boolean hasOtherAddresses(RestartRecord record) {
    return differs(record, "--listen-client-urls=", network.client())
        || differs(record, "--listen-peer-urls=", network.peer());
  }

  private static boolean differs(RestartRecord record, String flag, Listener configured) {
    Optional<String> urls = MemberListCheck.flag(record.commandLine(), flag);
    return urls.isPresent()
        && !urls.get().endsWith("/" + new HostPort(configured.bindHost(), configured.port()));
  }

  /** Returns the host and port of an etcd URL. */
  static HostPort address(String url) {
    return HostPort.parse(url.substring(url.indexOf("://") + 3), 0);
  }

  private static Optional<InetSocketAddress> plainClient(RestartRecord record) {
    if (MemberListCheck.flag(record.commandLine(), "--listen-client-http-urls=").isPresent()) {
      return Optional.empty();
    }
    return MemberListCheck.flag(record.commandLine(), "--listen-client-urls=").stream()
        .flatMap(urls -> Arrays.stream(urls.split(",", -1)))
        .filter(url -> url.startsWith("http:"))
        .map(EtcdFirst::address)
        .map(address -> new InetSocketAddress(address.host(), address.port()))
        .findFirst();
  }

  /**
   * Returns the time at which etcd last ran. etcd writes its WAL with each change, and e2d updates
   * the restart record's modification time while etcd runs.
   */
  private static Instant lastSignOfLife(NodeFiles files) throws IOException {
    try (Stream<Path> log = Files.list(files.member().resolve("wal"))) {
      long touched = files.etcdRestart().toFile().lastModified();
      return log.map(file -> Math.max(touched, file.toFile().lastModified()))
          .max(Comparator.naturalOrder())
          .map(Instant::ofEpochMilli)
          .orElseThrow(() -> new IOException("there is no log"));
    }
  }

  private void execute(List<String> commandLine, NodeFiles files) throws IOException {
    NumberedFiles log = new NumberedFiles(files.logs().resolve("etcd.log"));
    log.begin();
    Process etcd =
        DetachedProcess.start(
            commandLine, files.home(), log.current(), SearchPath.parse(environment.get("PATH")));
    Optional<ProcessRecord> process = ProcessRecord.of(etcd.pid());
    if (process.isPresent()) {
      process.get().write(files.etcdPid());
      // Put the new process into the file with etcd's launch settings. e2d later compares the
      // configured settings with that file, and this start has reused the same settings.
      List<String> launch = new ArrayList<>(Files.readAllLines(files.etcdLaunch()));
      if (!launch.isEmpty()) {
        launch.set(0, process.get().pid() + " " + process.get().started());
        DurableFile.replace(files.etcdLaunch(), String.join("\n", launch) + "\n");
      }
    }
  }

  /**
   * Handles a stop request that arrives before e2d can shut down gracefully. Stops etcd too,
   * because a user who stops e2d does not want etcd to keep running.
   */
  private static void stopBoth(NodeFiles files) {
    try {
      new OrphanedEtcd(files).stop(FOR_ETCD);
    } catch (E2dException | InterruptedException e) {
      LoggerFactory.getLogger(EtcdFirst.class).error("etcd still runs", e);
    }
    Runtime.getRuntime().halt(TERMINATED);
  }
}
