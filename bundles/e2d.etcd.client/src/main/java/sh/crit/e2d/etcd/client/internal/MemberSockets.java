package sh.crit.e2d.etcd.client.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/** Resolves the host names of members, and opens sockets for calls that bypass the gRPC library. */
final class MemberSockets {
  private static final int CONNECT_MILLIS = 3000;

  private MemberSockets() {}

  /** Resolves a host name on another thread, because the JDK's lookup accepts no timeout. */
  static InetAddress[] lookUp(String host, Deadline deadline) throws IOException {
    if (host.contains(":") || host.chars().allMatch(c -> c == '.' || Character.isDigit(c))) {
      return InetAddress.getAllByName(host);
    }
    FutureTask<InetAddress[]> lookup = new FutureTask<>(() -> InetAddress.getAllByName(host));
    DaemonThreads.named("e2d-etcd-name").newThread(lookup).start();
    try {
      return lookup.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("cannot resolve " + host, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Returns the timeout for one connection attempt, when this many addresses are left to try. */
  static int connectMillis(Deadline deadline, int addresses) {
    long share = TimeUnit.NANOSECONDS.toMillis(deadline.share(addresses).leftNanos());
    return (int) Math.max(1, Math.min(share, CONNECT_MILLIS));
  }

  /** Tries the host's addresses in order, and returns the first successful connection. */
  static SocketChannel connect(HostPort target, Deadline deadline) throws IOException {
    IOException refusal = new UnknownHostException(target.host());
    InetAddress[] addresses = lookUp(target.host(), deadline);
    for (int i = 0; i < addresses.length; i++) {
      int millis = connectMillis(deadline, addresses.length - i);
      // Use a SocketChannel, because an ordinary socket would ignore interrupts.
      SocketChannel channel = SocketChannel.open();
      try {
        channel.socket().setTcpNoDelay(true);
        channel.socket().connect(new InetSocketAddress(addresses[i], target.port()), millis);
        return channel;
      } catch (IOException e) {
        channel.close();
        refusal = e;
      }
    }
    throw refusal;
  }
}
