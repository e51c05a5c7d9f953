package sh.crit.e2d.core.internal.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.ownership.node.EtcdStart;
import sh.crit.e2d.ownership.node.HomeMachine;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.OwnerState;

/**
 * Saves what the node knows about the cluster that owns its backup store, in a file with one value
 * per line. The file exists only while a store is configured. A file written by e2d 1.0.0 has only
 * the first five lines, and one of 1.1.0 the first nine.
 */
public record FileOwnerMemory(NodeFiles files) implements OwnerMemory {
  private static final Logger LOG = LoggerFactory.getLogger(FileOwnerMemory.class);

  /** Stands for ServedThrough in the third line, and for an undated start in the fourth. */
  private static final long ALWAYS = Long.MAX_VALUE;

  private static final String JOINED = "joined";
  private static final String NEIGHBOUR = "neighbour";
  private static final String OUTSIDER = "outsider";

  @Override
  public NodeOwnership load() {
    try {
      List<String> lines = new ArrayList<>(Files.readAllLines(files.storeOwner()));
      lines.addAll(Collections.nCopies(5, ""));
      return parse(lines);
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.trace("nothing is known of the store's owner", e);
      return NodeOwnership.NONE;
    }
  }

  private static NodeOwnership parse(List<String> lines) {
    long started = Long.parseLong(lines.get(3));
    EtcdStart unchecked =
        started == ALWAYS ? new EtcdStart.Undated() : new EtcdStart.Unchecked(started);
    long onDirectory = lines.get(8).isEmpty() ? 0 : Long.parseLong(lines.get(8));
    return new NodeOwnership(
        lines.get(0),
        HexId.parse(lines.get(1)),
        state(lines),
        started == 0 ? new EtcdStart.Confirmed() : unchecked,
        false,
        onDirectory == 0 ? OptionalLong.empty() : OptionalLong.of(onDirectory),
        switch (lines.get(6)) {
          case "" -> HomeMachine.UNKNOWN;
          case JOINED -> new HomeMachine.Joined();
          default -> new HomeMachine.At(lines.get(6));
        },
        Stream.of(lines.get(7).split(",", -1))
            .filter(id -> !id.isEmpty())
            .map(HexId::parse)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static OwnerState state(List<String> lines) {
    String successor = lines.get(4);
    if (!successor.isEmpty()) {
      return Boolean.parseBoolean(lines.get(5))
          ? new OwnerState.Stopped(successor)
          : new OwnerState.Replaced(successor, false);
    }
    String[] contact = lines.get(9).split(" ", 2);
    return switch (contact[0]) {
      case NEIGHBOUR -> new OwnerState.Neighbour(contact[1]);
      case OUTSIDER -> new OwnerState.Outsider(contact[1]);
      default ->
          Long.parseLong(lines.get(2)) == ALWAYS
              ? new OwnerState.ServedThrough()
              : new OwnerState.Current();
    };
  }

  private static String format(NodeOwnership known) {
    OwnerState state = known.state();
    long started =
        known.start() instanceof EtcdStart.Unchecked(long millis) ? Math.max(1, millis) : 0;
    return String.join(
        "\n",
        known.store(),
        HexId.format(known.cluster()),
        Long.toString(state instanceof OwnerState.ServedThrough ? ALWAYS : 0),
        Long.toString(known.start() instanceof EtcdStart.Undated ? ALWAYS : started),
        state.replacedBy().orElse(""),
        Boolean.toString(state instanceof OwnerState.Stopped),
        switch (known.home()) {
          case HomeMachine.Unknown _ -> "";
          case HomeMachine.Joined _ -> JOINED;
          case HomeMachine.At at -> at.machine();
        },
        known.servedBeside().stream().map(HexId::format).collect(Collectors.joining(",")),
        Long.toString(known.directoryStart().orElse(0)),
        switch (state) {
          case OwnerState.Neighbour(String cluster) -> NEIGHBOUR + " " + cluster;
          case OwnerState.Outsider(String cluster) -> OUTSIDER + " " + cluster;
          default -> "";
        },
        "");
  }

  @Override
  public boolean isStartedFirst() {
    return Files.exists(files.etcdFirst());
  }

  @Override
  public void save(NodeOwnership known, boolean startedFirst) {
    Path file = files.storeOwner();
    try {
      if (known.store().isEmpty()) {
        Files.deleteIfExists(file);
        Files.deleteIfExists(files.ownerBookmark());
        Files.deleteIfExists(NodeFiles.ofSecondStore(files.ownerBookmark()));
      } else if (Files.isDirectory(files.home()) && !known.equals(load())) {
        DurableFile.replace(file, format(known));
      }
      if (!startedFirst) {
        Files.deleteIfExists(files.etcdFirst());
      }
    } catch (IOException e) {
      LOG.debug("what is known of the store's owner cannot be saved", e);
    }
  }
}
