package sh.crit.e2d.common.machine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Compares the disks that a machine should have with those that are mounted, so that a mount point
 * without its disk is not mistaken for an empty disk. Every call reads the tables again.
 * Thread-safe.
 *
 * @param table the fstab file
 * @param units the directories of the administrator's systemd units
 * @param mounted the kernel's mount table, in the format of /proc/self/mountinfo
 * @param usual directories below which disks are usually mounted by hand or by scripts
 */
public record Mounts(Path table, List<Path> units, Path mounted, List<Path> usual) {
  public static final Mounts OF_MACHINE =
      new Mounts(
          Path.of("/etc/fstab"),
          List.of(Path.of("/etc/systemd/system"), Path.of("/run/systemd/system")),
          Path.of("/proc/self/mountinfo"),
          List.of(Path.of("/mnt"), Path.of("/media")));

  private static final Path ROOT = Path.of("/");

  /** The maximum number of symbolic links to follow, as in the kernel. */
  private static final int MAX_LINKS = 40;

  /** Returns a disk along the path that should be mounted and is not. */
  public Optional<ListedDisk> missingAbove(Path path) {
    return missingAbove(List.of(path), List.of());
  }

  /**
   * Returns a missing disk along any of several paths.
   *
   * @param further disks that are expected although the machine does not list them
   */
  public Optional<ListedDisk> missingAbove(List<Path> paths, List<ListedDisk> further) {
    List<ListedDisk> listed = listed();
    listed.addAll(further);
    return paths.stream().flatMap(path -> missing(path, listed).stream()).findFirst();
  }

  /** Whether the machine's tables list a disk at a mount point. */
  public boolean lists(Path place) {
    return listed().stream().anyMatch(disk -> disk.place().equals(place));
  }

  private List<ListedDisk> listed() {
    List<ListedDisk> listed = new ArrayList<>(ListedDisk.inTable(table));
    units.forEach(directory -> listed.addAll(ListedDisk.inUnits(directory)));
    return listed;
  }

  private Optional<ListedDisk> missing(Path path, List<ListedDisk> listed) {
    // Walk the path first, because that mounts the disks that are mounted on demand.
    List<Path> way = way(path);
    List<MountPoint> all = MountPoint.read(mounted);
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Path holder = holder(end(way), all);
    for (ListedDisk disk : listed) {
      // Resolve links only if the kernel does not list the mount point as it is written, because
      // resolving them all would need an answer from every mounted file server.
      boolean known = all.stream().anyMatch(m -> m.place().equals(disk.place()));
      Path place = known ? disk.place() : end(way(disk.place()));
      boolean covered = holder.startsWith(place) && !holder.equals(place);
      if (!place.equals(ROOT) && way.contains(place) && !covered) {
        Optional<ListedDisk> missing =
            missingSource(disk, listed)
                .or(() -> Optional.of(disk).filter(d -> !isMounted(d, place, all)));
        if (missing.isPresent()) {
          return missing;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<ListedDisk> missingSource(ListedDisk disk, List<ListedDisk> listed) {
    List<ListedDisk> others = listed.stream().filter(other -> !other.equals(disk)).toList();
    return disk.boundFrom().flatMap(source -> missing(source, others));
  }

  private static boolean isMounted(ListedDisk disk, Path place, List<MountPoint> all) {
    boolean there =
        all.stream()
            .filter(m -> m.place().equals(place) && !m.isTrigger())
            .anyMatch(m -> disk.mayShowItsOwnPlace() || !m.showsItsOwnPlace(all));
    try {
      // For a bind mount, compare the directories themselves. If it was made before the source's
      // disk was mounted, it still shows the empty mount point.
      return disk.boundFrom().isPresent() ? Files.isSameFile(disk.boundFrom().get(), place) : there;
    } catch (IOException e) {
      return there;
    }
  }

  /** Returns the mount point of the disk that a path is on; empty for the root file system. */
  public Optional<Path> holding(Path path) {
    return Optional.of(holder(end(way(path)), MountPoint.read(mounted)))
        .filter(place -> !place.equals(ROOT));
  }

  private static Path holder(Path real, List<MountPoint> all) {
    return all.stream()
        .filter(m -> real.startsWith(m.place()) && !m.isTrigger() && !m.showsItsOwnPlace(all))
        .map(MountPoint::place)
        .max(Comparator.comparingInt(Path::getNameCount))
        .orElse(ROOT);
  }

  /**
   * Whether a directory looks like an unlisted mount point without its disk: it is empty, below one
   * of the usual directories, and on the root file system.
   */
  public boolean looksUnmounted(Path directory) {
    Path real = end(way(directory));
    return usual.stream().anyMatch(real::startsWith) && holding(real).isEmpty() && isEmpty(real);
  }

  private static boolean isEmpty(Path directory) {
    // Ignore hidden files, because e2d itself writes such files there.
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "[!.]*")) {
      return !entries.iterator().hasNext();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns every directory that is traversed to resolve a path, ending with the path without
   * links. Also follows links whose targets do not exist, since those may be on the missing disk.
   */
  private static List<Path> way(Path path) {
    Deque<Path> names = new ArrayDeque<>();
    path.toAbsolutePath().forEach(names::add);
    List<Path> way = new ArrayList<>(List.of(ROOT));
    for (int links = 0; !names.isEmpty(); ) {
      Path next = end(way).resolve(names.remove()).normalize();
      Optional<Path> target = links < MAX_LINKS ? target(next) : Optional.empty();
      if (target.isEmpty()) {
        way.add(next);
        continue;
      }
      links++;
      for (int i = target.get().getNameCount() - 1; i >= 0; i--) {
        names.addFirst(target.get().getName(i));
      }
      if (target.get().isAbsolute()) {
        way.add(ROOT);
      }
    }
    return way;
  }

  private static Path end(List<Path> way) {
    return way.get(way.size() - 1);
  }

  private static Optional<Path> target(Path link) {
    try {
      return Optional.of(Files.readSymbolicLink(link));
    } catch (IOException e) {
      // It is not a link, or does not exist.
      return Optional.empty();
    }
  }
}
