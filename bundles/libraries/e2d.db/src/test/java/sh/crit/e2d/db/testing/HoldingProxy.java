package sh.crit.e2d.db.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** A proxy between a client and a member that drops answers or delays requests. */
public final class HoldingProxy implements AutoCloseable {
  private final ServerSocket server;
  private final URI target;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private volatile List<Socket> stalled = List.of();
  private volatile boolean losing;
  private volatile boolean cut;
  private volatile CountDownLatch held = new CountDownLatch(0);

  /** Starts the proxy for a client URL. */
  public HoldingProxy(String targetUrl) throws IOException {
    this.target = URI.create(targetUrl);
    this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    run(this::accept, server);
  }

  /** Returns the client URL of the proxy. */
  public String url() {
    return "http://127.0.0.1:" + server.getLocalPort();
  }

  /** Drops all answers from now on. */
  public void loseAnswers() {
    losing = true;
  }

  /** Drops the answers on the connections that are open now. */
  public void stall() {
    stalled = List.copyOf(sockets);
  }

  /** Holds all requests from now on, and drops the answers. */
  public void holdRequests() {
    losing = true;
    held = new CountDownLatch(1);
  }

  /** Closes all connections, and each new one until {@link #mend}. */
  public void cut() {
    cut = true;
    closeAll(sockets);
    sockets.clear();
  }

  /** Accepts new connections again. */
  public void mend() {
    cut = false;
  }

  /** Forwards the delayed requests. */
  public void release() {
    held.countDown();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = server.accept();
      if (cut) {
        client.close();
        continue;
      }
      Socket member = new Socket(target.getHost(), target.getPort());
      sockets.add(client);
      sockets.add(member);
      run(() -> requests(client.getInputStream(), member.getOutputStream()), client, member);
      run(() -> answers(member, client.getOutputStream()), client, member);
    }
  }

  private void requests(InputStream from, OutputStream to)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[8192];
    for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
      boolean late = held.getCount() > 0;
      held.await();
      to.write(buffer, 0, read);
      to.flush();
      if (late) {
        // The client has given up, and its cancellation could overtake the request's work.
        from.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  private void answers(Socket member, OutputStream to) throws IOException {
    InputStream from = member.getInputStream();
    byte[] buffer = new byte[8192];
    for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
      if (!losing && !stalled.contains(member)) {
        to.write(buffer, 0, read);
        to.flush();
      }
    }
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private static void run(Work work, Closeable... ends) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException | InterruptedException e) {
                closeAll(List.of(ends));
              }
            },
            "proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private static void closeAll(List<? extends Closeable> ends) {
    try {
      for (Closeable end : ends) {
        end.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    release();
    closeAll(List.of(server));
    closeAll(sockets);
  }
}
