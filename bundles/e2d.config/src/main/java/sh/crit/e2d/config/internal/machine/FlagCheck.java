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

/** Lets the etcd that this node would run check {@code etcd.flags}. */
public final class FlagCheck {
  /**
   * The indexes of the lines in {@link NodeFiles#etcdLaunch} that hold etcd.binary, the binary that
   * ran, and its version.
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
   * Checks the flags only before the first start. A node that has run etcd is never kept from
   * starting, because it can fall back to its previous flags.
   */
  public void beforeStart() {
    if (!Files.exists(files.etcdFlags()) && !Files.exists(files.etcdLaunch())) {
      check(false);
    }
  }

  /**
   * Checks the flags with every etcd that may run. At least one must accept them, and a refusal by
   * another is only a warning.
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
      // Each bundled etcd but the oldest has a directory that is named after its version.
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
   * Whether the recorded binary may be run. It must not be run merely because another user has
   * written its path.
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
