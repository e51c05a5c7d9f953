package sh.crit.e2d.snapshot.internal.command;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.spi.command.Call;

/** Finds the store of this node that {@code --url} means. */
final class StoreChoice {
  private static final String SECONDARY = "secondary";

  private StoreChoice() {}

  /** Returns the stores that a URL may mean: as it is configured, or else without its query. */
  static List<Snapshots> candidates(Snapshots first, String typed) {
    if (typed.equals(SECONDARY)) {
      return first.secondary().stream().toList();
    }
    String url = typed.startsWith("/") ? "file://" + typed : typed;
    List<Snapshots> exact = all(first).filter(its -> its.state().url().equals(url)).toList();
    return exact.isEmpty()
        ? all(first).filter(its -> its.state().withoutQuery().equals(url)).toList()
        : exact;
  }

  /** Returns the store that a call specifies, or else the first one. */
  static Snapshots of(Snapshots first, Call call) throws E2dException {
    if (!call.has("--url")) {
      return first;
    }
    List<Snapshots> found = candidates(first, call.value("--url"));
    if (found.size() == 1) {
      return found.getFirst();
    }
    // The typed URL is not repeated, because it may hold credentials.
    String stores = all(first).map(its -> its.state().url()).collect(Collectors.joining(" and "));
    String hint =
        switch (call.name()) {
          case "snapshot prune" -> "";
          case "snapshot status" -> "; e2d snapshot list --url reads any store";
          default -> "; for another store, run the command outside of this shell";
        };
    throw call.wrong(
        found.isEmpty()
            ? "--url is not a store of this node, which has " + stores + hint
            : "--url matches both " + stores + "; add the query");
  }

  private static Stream<Snapshots> all(Snapshots first) {
    return Stream.concat(Stream.of(first), first.secondary().stream());
  }
}
