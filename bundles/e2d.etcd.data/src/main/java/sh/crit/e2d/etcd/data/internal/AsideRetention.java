package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;
import sh.crit.e2d.common.files.FileTree;

/**
 * Deletes the oldest of the directories into which member data was moved aside. It deletes only
 * directories with an {@link AsideName}, which includes the reason for the move. Each reason has
 * its own limit, so that the empty data of repeated failed starts never displaces real data.
 */
final class AsideRetention {
  private static final Logger LOG = LoggerFactory.getLogger(AsideRetention.class);

  /** How many directories are kept for each reason, including the newest. */
  static final int KEPT = 5;

  private final Path aside;
  private Path justMoved;

  AsideRetention(Path aside) {
    this.aside = aside;
  }

  /**
   * Deletes the oldest directories that have the same reason as {@code newest}. A failure is only
   * logged, because the move itself succeeded.
   *
   * @param newest the directory that was just created. It is kept whatever time its name shows,
   *     because the clock may have been set back
   */
  synchronized void prune(Path newest) {
    justMoved = newest;
    try {
      List<Path> old = new ArrayList<>(oldestFirst());
      old.removeIf(path -> !reason(path).equals(reason(newest)));
      old.remove(newest);
      for (Path victim : old.subList(0, Math.max(0, old.size() - (KEPT - 1)))) {
        FileTree.deleteGradually(victim);
        LOG.atInfo()
            .addKeyValue("path", victim)
            .addKeyValue("kept", KEPT)
            .log("deleted the oldest member data that had been moved aside");
      }
    } catch (IOException e) {
      LOG.warn("old member data below {} cannot be deleted: {}", aside, e.toString());
    }
  }

  /**
   * Deletes the oldest data to make space for {@code needed} bytes, on top of the space that is
   * reserved for etcd and the kubelet. Data is deleted only if enough can be freed to cover a
   * {@link DiskSpace#shortfall}. The newest directory of each reason is kept, because it may be the
   * only copy of its data.
   *
   * @return whether space is still short although old data remains
   */
  synchronized boolean evictForSpace(DiskReserve reserve, long needed) {
    try {
      long held = FileTree.size(aside);
      if (held == 0) {
        return false;
      }
      DiskSpace disk = reserve.measure(held).after(needed);
      List<Path> victims = new ArrayList<>();
      long freed = 0;
      for (Path oldest : expendable()) {
        if (disk.shortfall() == 0) {
          break;
        }
        victims.add(oldest);
        freed += FileTree.size(oldest);
        if (freed >= disk.shortfall()) {
          deleteEarly(victims);
          disk = disk.after(-freed);
          victims.clear();
          freed = 0;
        }
      }
      return disk.shortfall() > 0;
    } catch (IOException e) {
      LOG.debug("old member data below {} cannot make room", aside, e);
      return false;
    }
  }

  private List<Path> expendable() throws IOException {
    List<Path> all = oldestFirst();
    Map<Optional<String>, Path> newest = new HashMap<>();
    all.forEach(path -> newest.put(reason(path), path));
    return all.stream()
        .filter(path -> !path.equals(justMoved) && !newest.containsValue(path))
        .toList();
  }

  private static void deleteEarly(List<Path> victims) throws IOException {
    for (Path victim : victims) {
      FileTree.deleteGradually(victim);
      LOG.warn("{} is deleted early, because etcd needs the disk space", victim);
    }
  }

  private static Optional<String> reason(Path path) {
    return AsideName.parse(MemberFiles.name(path)).map(AsideName::reason);
  }

  private List<Path> oldestFirst() throws IOException {
    record Named(AsideName name, Path path) {}
    List<Named> ours = new ArrayList<>();
    for (Path path : MemberFiles.list(aside)) {
      Optional<AsideName> name = AsideName.parse(MemberFiles.name(path));
      boolean counts = Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !isEmpty(path);
      if (name.isPresent() && counts) {
        ours.add(new Named(name.get(), path));
      }
    }
    ours.sort(Comparator.comparing(Named::name));
    return ours.stream().map(Named::path).toList();
  }

  /**
   * Whether a directory is empty, as after a crash just before a move. Such a directory must not
   * count towards the limit, or it would displace real data.
   */
  private static boolean isEmpty(Path directory) throws IOException {
    return MemberFiles.list(directory).isEmpty();
  }
}
