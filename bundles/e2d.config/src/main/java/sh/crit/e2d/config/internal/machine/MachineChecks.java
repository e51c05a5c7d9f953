package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.BackupKeyFile;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.HostAddresses;
import sh.crit.e2d.internal.files.NodeFiles;

/** Runs all checks of a configuration against this machine. */
public record MachineChecks(
    LoadResult.Loaded loaded,
    Occasion occasion,
    EtcdBinaryCheck binaries,
    HostAddresses hosts,
    Problems problems) {

  /**
   * Runs all checks.
   *
   * @param current the files that the node uses now. They differ from the configured files after a
   *     change of {@code dataDir}.
   */
  public void run(NodeFiles current) {
    NodeFiles files = new NodeFiles(loaded.configuration().dataDir());
    ValueOrigin origin = loaded.origin(Keys.DATA_DIR);
    DataDirCheck directory = new DataDirCheck(problems);
    directory.check(files.dataDir(), origin);
    // If the directory is unusable, skip its pid files and the check of its free space.
    boolean usable = problems.errors().isEmpty();
    RecordedProcesses there =
        usable ? RecordedProcesses.in(files, origin, problems) : RecordedProcesses.NONE;
    RecordedProcesses own =
        current.equals(files) ? there : RecordedProcesses.in(current, origin, new Problems());
    if (there.e2d().isPresent() && (starts() || !there.e2d().equals(own.e2d()))) {
      // Stop here, because other problems, such as ports in use, would only follow from this one.
      problems.error(
          ErrorCode.PRECONDITION_FAILED,
          origin,
          "%s is used by another e2d that is already running, pid %s; stop that one first, or write another directory"
              .formatted(files.dataDir(), there.e2d().get().pid()));
      return;
    }
    boolean adoptsEtcd = starts() && own.etcd().isPresent();
    etcd(files);
    quota();
    new CompanionCheck(loaded, Instant.now(), starts(), problems).check();
    if (usable) {
      directory.checkSpace(files.dataDir(), origin, adoptsEtcd);
      new NodeFilesCheck(loaded, occasion, problems).check(files);
    }
    new CertificateCheck(loaded, Instant.now(), adoptsEtcd, problems).check();
    new PortRulesCheck(loaded, occasion, adoptsEtcd, problems).check();
    backupFolder(Keys.SNAPSHOT_FILE);
    backupFolder(Keys.SNAPSHOT_SECONDARY);
    secondBucket();
    keyFile();
    // If nothing runs in the current directory, use the processes of the configured one, because a
    // start adopts an etcd that was left running there.
    RecordedProcesses holders = own.equals(RecordedProcesses.NONE) ? there : own;
    new ListenerCheck(loaded, occasion, holders, hosts, problems).check();
  }

  private boolean starts() {
    return occasion instanceof Occasion.Start;
  }

  private void etcd(NodeFiles files) {
    Optional<Path> binary = loaded.configuration().get(Keys.ETCD_BINARY);
    Optional<Path> untrusted = starts() ? Optional.empty() : chosenByOthers();
    if (untrusted.isPresent()) {
      binary.ifPresent(
          file -> EtcdBinaryCheck.checkFile(file, loaded.origin(Keys.ETCD_BINARY), problems));
      problems.warn(
          loaded.origin(binary.isPresent() ? Keys.ETCD_BINARY : Keys.ETCD_FLAGS),
          "is not checked, because root would run etcd, and another user can change "
              + untrusted.get()
              + "; make root its owner, or run this command as the user that e2d runs as");
      return;
    }
    binaries.check(binary, loaded.origin(Keys.ETCD_BINARY), problems);
    if (!starts()) {
      new AdoptionCheck(loaded, binaries, problems).check(files);
    }
    FlagCheck flags = new FlagCheck(loaded, binaries, problems);
    boolean affectsFlags =
        Keys.all().stream()
            .filter(occasion::sets)
            .anyMatch(key -> key.fullName().matches("tls\\..*|etcd\\.(binary|flags)"));
    if (affectsFlags || occasion instanceof Occasion.Validation) {
      flags.validate();
    } else {
      flags.beforeStart();
    }
  }

  /**
   * Returns a path that another user can change, and so control what root would run during this
   * check. etcd.flags is a risk too, because etcd writes to the files that flags specify.
   */
  private Optional<Path> chosenByOthers() {
    Configuration configuration = loaded.configuration();
    if (configuration.get(Keys.ETCD_BINARY).isEmpty()
        && configuration.get(Keys.ETCD_FLAGS).isEmpty()) {
      return Optional.empty();
    }
    return OtherWriters.of(Path.of(loaded.label()))
        .or(() -> configuration.get(Keys.ETCD_BINARY).flatMap(OtherWriters::of));
  }

  /**
   * Checks the quota against the database size. A quota that is too small is an error only if it is
   * being lowered, because a database that is already full must not block changes of other keys.
   */
  private void quota() {
    Configuration now = loaded.configuration();
    boolean lowered =
        occasion.before().filter(old -> now.quotaBytes() < old.quotaBytes()).isPresent();
    DatabaseQuota.problem(now)
        .ifPresent(problem -> problems.add(lowered, loaded.origin(Keys.ETCD_FLAGS), problem));
  }

  /**
   * Refuses a key file that is being set or validated, although a node with data starts without it.
   */
  private void keyFile() {
    Optional<Path> file = loaded.configuration().get(Keys.SNAPSHOT_KEY_FILE);
    if (file.isPresent()
        && (occasion instanceof Occasion.Validation
            || occasion.changes(Keys.SNAPSHOT_KEY_FILE, loaded.configuration()))) {
      try {
        BackupKeyFile.read(file.get());
      } catch (IOException e) {
        problems.error(loaded.origin(Keys.SNAPSHOT_KEY_FILE), e.getMessage());
      }
    }
  }

  /**
   * Checks a backup folder. This is skipped if only other configuration keys change, because the
   * folder's file server may hang.
   */
  private void backupFolder(Key<Optional<String>> key) {
    Configuration now = loaded.configuration();
    boolean set = occasion.sets(key);
    boolean unchanged =
        occasion.before().filter(old -> old.get(key).equals(now.get(key))).isPresent();
    if ((set && !unchanged) || !(occasion instanceof Occasion.Change)) {
      now.get(key)
          .ifPresent(url ->
              new BackupFolderCheck(problems).check(url, now.dataDir(), loaded.origin(key), set));
    }
  }

  /** Refuses a second store that cannot work only while it is being set. */
  private void secondBucket() {
    Key<Optional<String>> key = Keys.SNAPSHOT_SECONDARY;
    loaded
        .configuration()
        .get(key)
        .flatMap(BucketUrlCheck::problem)
        .ifPresent(problem -> problems.add(occasion.sets(key), loaded.origin(key), problem));
  }
}
