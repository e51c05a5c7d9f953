package sh.crit.e2d.shell.internal.terminal;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;

/**
 * The shell's prompt with the node's name and state, for example {@code a:running> }. The state is
 * queried in the background, and the prompt waits for it only briefly, so that a failing etcd does
 * not slow down the shell. Used by one thread.
 */
final class PromptText {
  private static final long TIMEOUT_MILLIS = 250;

  private final Supplier<Optional<NodeService>> nodeService;
  private final Executor executor;
  private CompletableFuture<String> asked;
  private String last = "e2d";

  /**
   * Creates a prompt that has no state yet.
   *
   * @param executor queries the state, one request at a time
   */
  PromptText(Supplier<Optional<NodeService>> nodeService, Executor executor) {
    this.nodeService = nodeService;
    this.executor = executor;
  }

  /**
   * Returns the current prompt, or the previous one followed by "..." if the state query times out.
   */
  String next() throws InterruptedException {
    if (asked == null || asked.isDone()) {
      asked = CompletableFuture.supplyAsync(this::ask, executor);
    }
    try {
      last = asked.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return last + "...> ";
    } catch (ExecutionException e) {
      last = "e2d:failed";
    }
    return last + "> ";
  }

  private String ask() {
    return nodeService
        .get()
        .map(NodeService::nodeStatus)
        .map(PromptText::text)
        .orElse("e2d:starting");
  }

  /** Formats the name and state, replacing any character that Gogo or JLine might expand. */
  private static String text(NodeStatusView status) {
    String node = status.node().replaceAll("[^A-Za-z0-9._-]", "_");
    return node + ":" + status.state().name().toLowerCase(Locale.ROOT);
  }
}
