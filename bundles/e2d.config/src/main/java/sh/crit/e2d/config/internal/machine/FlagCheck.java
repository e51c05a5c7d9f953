package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.common.etcd.DefaultEtcd;
import sh.crit.e2d.common.etcd.EtcdTrial;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.files.NodeFiles;

/** Checks {@code etcd.flags} by a trial start of the etcd binary that this node would run. */
public final class FlagCheck {
  /**
   * The indexes of three lines in {@link NodeFiles#etcdLaunch}: the value of etcd.binary, the
   * binary that was started, and that binary's version.
   */
  private static final int CONFIGURED = 1;

  private static final int PROGRAM = 2;
  private static final int VERSION = 4;

  private final Configuration configuration;
  private final NodeFiles files;
  private final ValueOrigin origin;
  private final EtcdBinaryCheck binaries;
  private final Problems problems;

  public FlagCheck(LoadResult.Loaded loaded, EtcdBinaryCheck binaries, Problems problems) {
    this.configuration = loaded.configuration();
    this.files = new NodeFiles(configuration.dataDir());
    this.origin = loaded.origin(Keys.ETCD_FLAGS);
    this.binaries = binaries;
    this.problems = problems;
  }

  /**
   * Checks the flags only if the node has never started etcd. Bad flags must not block a later
   * start, because the node can then fall back to its previous flags.
   */
  public void beforeStart() {
    if (!Files.exists(files.etcdFlags()) && !Files.exists(files.etcdLaunch())) {
      check(false);
    }
  }

  /**
   * Checks the flags with every etcd binary that the node may run. At least one binary must accept
   * them; a refusal by the others is then only a warning.
   */
  public void validate() {
    check(true);
  }

  private void check(boolean askAll) {
    List<Path> candidates = candidates().stream().filter(EtcdBinaryCheck::usable).toList();
    List<String> complaints = new ArrayList<>();
    for (Path binary : candidates) {
      Optional<String> refusal = refusal(binary);
      if (refusal.isEmpty() && !askAll) {
        return;
      }
      refusal.ifPresent(why -> complaints.add(binary + " refuses a flag: " + why));
    }
    if (complaints.size() < candidates.size()) {
      complaints.forEach(each ->
          problems.warn(
              origin, each + "; remove it if the cluster or its backup has that version"));
    } else if (!complaints.isEmpty()) {
      problems.error(
          origin, complaints.get(DefaultEtcd.indexIn(candidates)) + "; correct or remove it");
    }
  }

  private List<Path> candidates() {
    Optional<Path> configured = configuration.get(Keys.ETCD_BINARY);
    List<Path> all = configured.map(List::of).orElseGet(binaries::found);
    try {
      List<String> last = Files.readAllLines(files.etcdLaunch());
      if (last.size() <= VERSION || !Files.exists(files.member())) {
        return all;
      }
      Path program = Path.of(last.get(PROGRAM));
      if (last.get(CONFIGURED).equals(configured.map(Path::toString).orElse(""))
          && mayRun(program)) {
        return List.of(program);
      }
      // Find the bundled binary of the version that last ran. Each binary but the oldest is in a
      // directory that is named after its version.
      return all.stream()
          .skip(1)
          .filter(etcd -> last.get(VERSION).contains(" " + etcd.getParent().getFileName() + "."))
          .findFirst()
          .or(() -> all.stream().findFirst())
          .stream()
          .toList();
    } catch (IOException | InvalidPathException e) {
      return all;
    }
  }

  /**
   * Whether it is safe to run the binary that the launch file lists. Another user must not be able
   * to get a binary run by writing its path into that file.
   */
  private boolean mayRun(Path program) throws IOException {
    return binaries.found().contains(program)
        || (EtcdBinaryCheck.usable(program)
            && Files.getOwner(files.etcdLaunch()).getName().equals(System.getProperty("user.name"))
            && OtherWriters.of(files.etcdLaunch()).or(() -> OtherWriters.of(program)).isEmpty());
  }

  private Optional<String> refusal(Path binary) {
    List<String> flags =
        configuration.get(Keys.ETCD_FLAGS).entrySet().stream()
            // On a companion, skip the listen flags, because a trial run would bind the ports of
            // the external etcd.
            .filter(flag -> !configuration.isCompanion() || !flag.getKey().startsWith("listen-"))
            .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
            .toList();
    Certificates tls = configuration.certificates();
    try {
      return new EtcdTrial(
              files.home(),
              both(tls.serverCert(), tls.serverKey()),
              both(tls.peerCert(), tls.peerKey()))
          .refusal(binary, flags);
    } catch (IOException e) {
      return Optional.of("does not run: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Optional<EtcdTrial.Certificate> both(Optional<Path> cert, Optional<Path> key) {
    return cert.flatMap(file -> key.map(its -> new EtcdTrial.Certificate(file, its)));
  }
}
