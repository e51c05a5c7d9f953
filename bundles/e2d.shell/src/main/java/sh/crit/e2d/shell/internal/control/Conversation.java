package sh.crit.e2d.shell.internal.control;

import java.io.IOException;
import java.util.function.Supplier;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.internal.audit.Caller;

/**
 * Serves one client.
 *
 * <p>Threading: {@link #run} has its own thread; the other methods are called by the thread that
 * reads from the client, one at a time, before, during or after {@code run}. Cancellation: when the
 * client disconnects or the server closes, {@link #hangUp} is called, and then the thread of {@code
 * run} is interrupted.
 */
public interface Conversation {
  /**
   * Serves the client.
   *
   * @return the exit code
   * @throws IOException if the client has disconnected
   */
  int run() throws IOException, InterruptedException;

  /** Receives the client's keystrokes. */
  default void keyboard(byte[] bytes) throws IOException {}

  /** Called when the size of the client's terminal has changed. */
  default void resize(int columns, int rows) {}

  /** Called when the client has disconnected. */
  default void hangUp() {}

  /** Creates conversations. */
  @FunctionalInterface
  interface Opener {
    /** Creates the conversation for a request. Must not block, unlike {@link Conversation#run}. */
    Conversation open(Request request, FrameWriter frames, Supplier<Caller> caller)
        throws IOException;
  }
}
