package sh.crit.e2d.shell.internal.control;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.Frame;
import sh.crit.e2d.spi.command.Call;

/**
 * Asks the client to change the configuration file, because this process may lack permission to
 * write it. Thread-safe.
 */
public final class RemoteEditor implements Call.Editor {
  private static final long TIMEOUT_SECONDS = 30;

  private final FrameWriter frames;

  /**
   * The pending requests. The client answers them in order, including those whose caller has
   * stopped waiting.
   */
  private final Queue<CompletableFuture<List<String>>> open = new ConcurrentLinkedQueue<>();

  RemoteEditor(FrameWriter frames) {
    this.frames = frames;
  }

  @Override
  public void apply(List<String> request) throws E2dException {
    List<String> error;
    try {
      error = send(request).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (IOException | ExecutionException | TimeoutException e) {
      throw unknown("the e2d command has not answered, and may be older than this node", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unknown("the command was interrupted", e);
    }
    if (!error.isEmpty()) {
      ErrorCode code =
          Stream.of(ErrorCode.values())
              .filter(each -> each.name().equals(error.get(0)))
              .findFirst()
              .orElse(ErrorCode.FAILED);
      throw new E2dException(code, "config.change", "configuration", error.get(error.size() - 1));
    }
  }

  private synchronized CompletableFuture<List<String>> send(List<String> request)
      throws IOException {
    CompletableFuture<List<String>> answer = new CompletableFuture<>();
    open.add(answer);
    frames.send(Frame.edit(request));
    return answer;
  }

  void answered(List<String> words) {
    Optional.ofNullable(open.poll()).ifPresent(answer -> answer.complete(words));
  }

  private static E2dException unknown(String why, Exception cause) {
    return new E2dException(
        ErrorCode.UNREACHABLE,
        "config.change",
        "configuration",
        why + "; e2d config show reports whether the file was changed",
        cause);
  }
}
