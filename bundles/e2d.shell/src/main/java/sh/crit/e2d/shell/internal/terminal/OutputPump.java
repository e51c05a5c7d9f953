package sh.crit.e2d.shell.internal.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import sh.crit.e2d.commands.Frame;
import sh.crit.e2d.shell.internal.control.FrameWriter;

/**
 * Sends the output of a terminal to the client, on its own thread. Ctrl-C interrupts the thread
 * that runs the command, and Java closes a socket channel if a thread is interrupted while writing
 * to it. Commands therefore only fill a queue, and the pump's thread writes to the socket.
 */
final class OutputPump extends OutputStream {
  private static final int QUEUED = 64;
  private static final int LARGEST_CHUNK = 16 * 1024;
  private static final byte[] END = new byte[0];

  private final FrameWriter frames;
  private final Thread thread = new Thread(this::pump, "e2d-shell-output");
  private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(QUEUED);
  private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private volatile IOException failure;
  private boolean closed;

  private OutputPump(FrameWriter frames) {
    this.frames = frames;
  }

  /** Creates a pump whose thread runs until {@link #close}. */
  static OutputPump start(FrameWriter frames) {
    OutputPump pump = new OutputPump(frames);
    pump.thread.setDaemon(true);
    pump.thread.start();
    return pump;
  }

  @Override
  public synchronized void write(int b) throws IOException {
    if (closed) {
      throw new IOException("the terminal is closed");
    }
    chunk.write(b);
    if (chunk.size() >= LARGEST_CHUNK) {
      flush();
    }
  }

  /** Queues the buffered bytes for sending. Blocks if the client reads too slowly. */
  @Override
  public synchronized void flush() throws IOException {
    if (failure != null) {
      throw new IOException("the client has disconnected", failure);
    }
    if (chunk.size() > 0) {
      byte[] bytes = chunk.toByteArray();
      chunk.reset();
      put(bytes);
    }
  }

  /** Makes the pump stop once it has sent everything. Does not wait for it to stop. */
  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      try {
        flush();
      } finally {
        put(END);
      }
    }
  }

  /** Waits until everything written before {@link #close} was sent or lost. */
  void awaitEnd() throws InterruptedException {
    thread.join();
  }

  /**
   * Queues a chunk. Tries the non-blocking {@code offer} first, so that an interrupted thread can
   * still add its last lines while the queue has space.
   */
  private void put(byte[] bytes) throws IOException {
    if (queue.offer(bytes)) {
      return;
    }
    try {
      queue.put(bytes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the client was slow");
    }
  }

  /**
   * Keeps emptying the queue after a failure, so that no command waits for a client that has
   * disconnected.
   */
  @SuppressWarnings("ReferenceEquality") // END is a marker that is compared by identity.
  private void pump() {
    try {
      for (byte[] bytes = queue.take(); bytes != END; bytes = queue.take()) {
        send(bytes);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(byte[] bytes) {
    if (failure == null) {
      try {
        frames.write(Frame.OUTPUT, bytes, 0, bytes.length);
      } catch (IOException e) {
        failure = e;
      }
    }
  }
}
