package sh.crit.e2d.core.internal.state;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Detects that files of the running node were deleted, or that the disk is nearly full. A deleted
 * state file is written again. Deleted etcd data causes a warning, because etcd keeps serving as if
 * nothing had happened, and loses everything when it stops.
 *
 * <p>{@link #check} blocks on the disk and is called by one thread at a time; {@link #warnings} may
 * be called from any thread.
 */
public final class LostFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LostFiles.class);

  private final NodeFiles files;
  private final FileStateStore store;
  private final BooleanSupplier etcdRuns;
  private final Supplier<Optional<String>> space;
  private volatile List<String> warnings = List.of();

  /**
   * Whether etcd's data directory was missing at the last check. It counts as lost only after two
   * such checks, because an etcd that bootstraps or joins a cluster first has to create it.
   */
  private boolean missing;

  /**
   * Creates the detector, which does nothing until {@link #check} is called.
   *
   * @param etcdRuns whether the local etcd is running
   * @param space frees disk space for etcd, and returns a warning if too little is left
   */
  public LostFiles(
      NodeFiles files,
      FileStateStore store,
      BooleanSupplier etcdRuns,
      Supplier<Optional<String>> space) {
    this.space = space;
    this.files = files;
    this.store = store;
    this.etcdRuns = etcdRuns;
  }

  /** Runs all checks once, and rewrites the node's state file if it is missing. */
  public void check() {
    List<String> found = new ArrayList<>();
    restoreState(found);
    boolean before = missing;
    boolean ran = etcdRuns.getAsBoolean();
    missing = ran && Files.notExists(files.member()) && etcdRuns.getAsBoolean();
    if (missing && before) {
      found.add(
          files.member()
              + " was deleted while etcd runs; its data is lost when etcd stops: save it now"
              + " with 'etcdctl snapshot save'");
    }
    space.get().ifPresent(found::add);
    found.stream().filter(w -> !warnings.contains(w)).forEach(LOG::error);
    warnings = List.copyOf(found);
  }

  private void restoreState(List<String> found) {
    try {
      if (store.restoreIfLost()) {
        LOG.error("{} was deleted while the node runs; writing it again", files.state());
      }
    } catch (E2dException e) {
      found.add(e.getMessage());
    }
  }

  /** The current warnings for the operator, valid until the next check. */
  public List<String> warnings() {
    return warnings;
  }
}
