package sh.crit.e2d.core.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.ownership.node.EtcdStart;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.OwnerState;

class FileOwnerMemoryTest {
  @TempDir Path dir;

  static Stream<Arguments> files() {
    EtcdStart confirmed = new EtcdStart.Confirmed();
    return Stream.of(
        Arguments.of(
            "0\n7\ncluster c2\n",
            new OwnerState.Replaced("cluster c2", false),
            new EtcdStart.Unchecked(7)),
        Arguments.of(Long.MAX_VALUE + "\n0\n\n", new OwnerState.ServedThrough(), confirmed),
        Arguments.of(
            "5\n" + Long.MAX_VALUE + "\n\nfalse\njoined\n\n0\n",
            new OwnerState.Current(),
            new EtcdStart.Undated()),
        Arguments.of(
            "0\n0\ncluster c2\ntrue\na f\nffffffffffffffff,2\n9\n",
            new OwnerState.Stopped("cluster c2"),
            new EtcdStart.OnDirectory(9)),
        Arguments.of(
            "0\n0\n\nfalse\na f\n\n0\noutsider c2\n", new OwnerState.Outsider("c2"), confirmed),
        Arguments.of(
            "0\n0\n\nfalse\na f\n\n0\nneighbour c2\n", new OwnerState.Neighbour("c2"), confirmed));
  }

  /** The first two files are from 1.0.0, and the next two from 1.1.0. */
  @ParameterizedTest
  @MethodSource("files")
  void readsAndRewritesTheFilesOfAllReleases(String lines, OwnerState state, EtcdStart start)
      throws IOException {
    NodeFiles files = new NodeFiles(dir);
    Files.createDirectories(files.home());
    Files.writeString(files.storeOwner(), "store\nc1\n" + lines);
    FileOwnerMemory memory = new FileOwnerMemory(files);
    NodeOwnership old = memory.load();
    assertEquals(
        List.of("store", 0xc1L, state, start),
        List.of(old.store(), old.cluster(), old.state(), old.lastStart()));
    Files.writeString(files.storeOwner(), "damaged");
    assertEquals(NodeOwnership.NONE, memory.load());
    memory.save(old, false);
    assertEquals(old, memory.load());
  }
}
