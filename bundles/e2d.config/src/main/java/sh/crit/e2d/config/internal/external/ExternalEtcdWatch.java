package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Detects changes to the files that configure an external etcd. A change is reported only when two
 * consecutive polls agree, so that a half-written file is ignored. Not thread-safe.
 */
public final class ExternalEtcdWatch {
  private final String companionOf;
  private final Runnable changed;
  private final Supplier<ExternalEtcdFinder> finders;
  private List<Path> paths = List.of();
  private List<String> reported = List.of();
  private List<String> last = List.of();

  public ExternalEtcdWatch(String of, Supplier<ExternalEtcdFinder> finders, Runnable changed) {
    this.companionOf = of;
    this.finders = finders;
    this.changed = changed;
    search();
  }

  /**
   * Checks the files once. A missing file is not reported as a change, because etcd's static pod
   * manifest is moved away during a restore.
   */
  public void poll() {
    List<String> now = stamps();
    boolean settled = now.equals(last);
    last = now;
    if (settled && !now.equals(reported) && search()) {
      changed.run();
    }
  }

  /**
   * Searches for etcd's configuration files again, and updates the watched paths. Returns true if
   * there is a file to reload, even an invalid one.
   */
  private boolean search() {
    ExternalEtcdFinder finder = finders.get();
    try {
      return finder.find(companionOf).isPresent();
    } catch (IllegalArgumentException e) {
      return true;
    } finally {
      paths = finder.consulted();
      reported = stamps();
    }
  }

  private List<String> stamps() {
    return paths.stream()
        .map(Path::toFile)
        .map(file -> file.lastModified() + " " + file.length())
        .toList();
  }
}
