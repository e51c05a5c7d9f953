package sh.crit.e2d.core.internal.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Saves what the node knows about the cluster that owns its backup store, in a file with one value
 * per line. The file exists only while a store is configured. A file written by e2d 1.0.0 has only
 * the first five lines.
 */
public record FileOwnerMemory(NodeFiles files) implements OwnerMemory {
  private static final Logger LOG = LoggerFactory.getLogger(FileOwnerMemory.class);

  @Override
  public OwnerMemory.Content load() {
    try {
      List<String> lines = new ArrayList<>(Files.readAllLines(files.storeOwner()));
      lines.addAll(List.of("", "", "", ""));
      return new OwnerMemory.Content(
          lines.get(0),
          HexId.parse(lines.get(1)),
          Long.parseLong(lines.get(2)),
          Long.parseLong(lines.get(3)),
          lines.get(4),
          Boolean.parseBoolean(lines.get(5)),
          lines.get(6),
          Stream.of(lines.get(7).split(",", -1))
              .filter(id -> !id.isEmpty())
              .map(HexId::parse)
              .collect(Collectors.toUnmodifiableSet()),
          lines.get(8).isEmpty() ? 0 : Long.parseLong(lines.get(8)));
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.trace("nothing is known of the store's owner", e);
      return OwnerMemory.Content.NONE;
    }
  }

  @Override
  public boolean isStartedFirst() {
    return Files.exists(files.etcdFirst());
  }

  @Override
  public void save(OwnerMemory.Content content, boolean startedFirst) {
    Path file = files.storeOwner();
    try {
      if (content.store().isEmpty()) {
        Files.deleteIfExists(file);
        Files.deleteIfExists(files.ownerBookmark());
      } else if (Files.isDirectory(files.home())) {
        if (!content.equals(load())) {
          DurableFile.replace(
              file,
              String.join(
                  "\n",
                  content.store(),
                  HexId.format(content.cluster()),
                  Long.toString(content.servedMillis()),
                  Long.toString(content.startedMillis()),
                  content.replacedBy(),
                  Boolean.toString(content.stopped()),
                  content.home(),
                  content.outranked().stream().map(HexId::format).collect(Collectors.joining(",")),
                  Long.toString(content.coldStartMillis()),
                  ""));
        }
      }
      if (!startedFirst) {
        Files.deleteIfExists(files.etcdFirst());
      }
    } catch (IOException e) {
      LOG.debug("what is known of the store's owner cannot be saved", e);
    }
  }
}
