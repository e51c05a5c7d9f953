package sh.crit.e2d.common.machine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A line of the kernel's mount table.
 *
 * @param root the directory of the file system that appears at the mount point
 * @param options the options of the file system
 */
record MountPoint(
    String id,
    String parent,
    String device,
    Path root,
    Path place,
    String type,
    List<String> options) {
  /** Reads a file in the form of /proc/self/mountinfo. */
  static List<MountPoint> read(Path file) {
    List<MountPoint> all = new ArrayList<>();
    for (String line : ListedDisk.lines(file)) {
      List<String> words = List.of(line.split(" ", -1));
      int type = words.indexOf("-") + 1;
      if (type > 5 && type < words.size()) {
        List<String> options = List.of(words.get(words.size() - 1).split(",", -1));
        Path root = ListedDisk.path(ListedDisk.unescape(words.get(3))).orElse(Path.of("/"));
        ListedDisk.path(ListedDisk.unescape(words.get(4)))
            .map(at ->
                new MountPoint(
                    words.get(0), words.get(1), words.get(2), root, at, words.get(type), options))
            .ifPresent(all::add);
      }
    }
    return all;
  }

  /** Whether this is only an autofs placeholder for a disk that is mounted at the first access. */
  boolean isTrigger() {
    return type.equals("autofs");
  }

  /**
   * Whether the mount shows the same directory that would be there without it. systemd bind-mounts
   * a service's writable directories onto themselves, even if their disks are not mounted.
   */
  boolean showsItsOwnPlace(List<MountPoint> all) {
    return all.stream()
        .filter(below -> below.id.equals(parent) && !parent.equals(id))
        .filter(below -> below.device.equals(device))
        .anyMatch(below -> below.root.resolve(below.place.relativize(place)).equals(root));
  }
}
