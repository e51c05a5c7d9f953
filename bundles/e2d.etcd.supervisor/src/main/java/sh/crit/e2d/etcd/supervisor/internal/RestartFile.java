package sh.crit.e2d.etcd.supervisor.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.LastMachine;
import sh.crit.e2d.common.machine.StartConditions;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartRecord;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Maintains the restart file, which holds etcd's command line and the conditions for reusing it.
 * With it, the next e2d process can start etcd before it does anything else.
 */
final class RestartFile {
  private static final Logger LOGGER = LoggerFactory.getLogger(RestartFile.class);
  private static final String STATE = "--initial-cluster-state=";

  /** Flags that a restart omits, because they only bootstrap, join or force a new cluster. */
  private static final Set<String> OF_FIRST_START =
      Set.of("--initial-cluster", "--initial-cluster-token", "--force-new-cluster");

  private static final long TOUCH_MILLIS = 30_000;

  private final NodeFiles files;
  private final Path home;
  private final Supplier<Optional<byte[]>> configuration;

  /**
   * @param home the installation directory of e2d
   * @param configuration supplies the content of the configuration file; empty unless all of it has
   *     been applied
   */
  RestartFile(NodeFiles files, Path home, Supplier<Optional<byte[]>> configuration) {
    this.files = files;
    this.home = home;
    this.configuration = configuration;
  }

  /**
   * Returns a number that changes with the configuration. It includes this object's identity,
   * because a change of etcd's settings replaces this object.
   */
  int stamp() {
    return System.identityHashCode(this) ^ configuration.get().map(Arrays::hashCode).orElse(0);
  }

  /**
   * Writes the restart file, or deletes it if the next start cannot simply repeat this command
   * line. Also records that the data belongs to this machine.
   *
   * @param binary the binary of the running etcd
   * @param running the command line of the running etcd
   * @param host the address at which other machines reach this one
   */
  void write(RestartPermit permit, EtcdBinary binary, List<String> running, String host)
      throws E2dException {
    List<String> commandLine = again(binary.path(), running);
    try {
      LastMachine.record(files.machine());
      Optional<byte[]> content = configuration.get();
      if (content.isPresent() && binary.isUnchanged() && isRepeatable(commandLine)) {
        StartConditions now =
            StartConditions.of(
                content.get(),
                System.getenv(),
                RestartRecord.programs(binary.path(), home),
                files.member(),
                host);
        DurableFile.replace(
            files.etcdRestart(), new RestartRecord(permit, now.values(), commandLine).text());
      } else {
        delete();
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private boolean isRepeatable(List<String> commandLine) {
    String copies = files.home().resolve("tls").toString();
    return commandLine.stream().noneMatch(w -> w.contains(copies) || w.indexOf('\n') >= 0);
  }

  /** Converts the command line of the running process into one for a restart on its data. */
  private static List<String> again(Path binary, List<String> running) {
    List<String> line = new ArrayList<>(List.of(binary.toString()));
    for (String word : running) {
      if (word.startsWith(STATE)) {
        line.add(STATE + "existing");
      } else if (word.startsWith("--") && !OF_FIRST_START.contains(word.split("=", 2)[0])) {
        line.add(word);
      }
    }
    return line;
  }

  /**
   * Updates the modification time of the restart file, if it exists, to record that etcd is still
   * running. etcd's log cannot show that, because an idle etcd logs nothing.
   */
  void touch() {
    File file = files.etcdRestart().toFile();
    long dated = file.lastModified();
    long now = System.currentTimeMillis();
    if (dated != 0 && Math.abs(now - dated) > TOUCH_MILLIS && !file.setLastModified(now)) {
      LOGGER.debug("{} cannot be dated", file);
    }
  }

  /** Deletes the file, if there is one. */
  void delete() throws E2dException {
    try {
      if (Files.deleteIfExists(files.etcdRestart())) {
        DurableFile.sync(files.home());
        LOGGER.debug("the next start looks at everything before it starts etcd");
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private E2dException unusable(IOException e) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "etcd.permit",
        files.etcdRestart().toString(),
        files.etcdRestart() + " cannot be changed: " + FileErrors.reason(e),
        e);
  }
}
