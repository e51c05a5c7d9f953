package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FileTree;

/**
 * Deletes the oldest member data that was moved aside. It deletes only directories whose names have
 * the form of {@link AsideName}. Each reason is counted separately, so that the empty remains of
 * repeated failed starts never displace real data.
 */
final class AsideRetention {
  private static final Logger LOG = LoggerFactory.getLogger(AsideRetention.class);

  /** How many directories of a reason are kept, including the one that was just moved. */
  static final int KEPT = 5;

  private final Path aside;

  AsideRetention(Path aside) {
    this.aside = aside;
  }

  /**
   * A failure to delete is only logged, because the move itself succeeded.
   *
   * @param newest is kept whatever its name says, because a clock may have been set back
   */
  void prune(Path newest) {
    try {
      List<Path> old = new ArrayList<>(oldestFirst(reason(newest)));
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

  private static Optional<String> reason(Path path) {
    return AsideName.parse(MemberFiles.name(path)).map(AsideName::reason);
  }

  private List<Path> oldestFirst(Optional<String> reason) throws IOException {
    record Named(AsideName name, Path path) {}
    List<Named> ours = new ArrayList<>();
    for (Path path : MemberFiles.list(aside)) {
      Optional<AsideName> name = AsideName.parse(MemberFiles.name(path));
      boolean counts = Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !isEmpty(path);
      if (name.isPresent() && name.map(AsideName::reason).equals(reason) && counts) {
        ours.add(new Named(name.get(), path));
      }
    }
    ours.sort(Comparator.comparing(Named::name));
    return ours.stream().map(Named::path).toList();
  }

  /** A crash just before a move leaves an empty directory; it must not displace data. */
  private static boolean isEmpty(Path directory) throws IOException {
    return MemberFiles.list(directory).isEmpty();
  }
}
