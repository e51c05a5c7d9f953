package sh.crit.e2d.commands;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;

/**
 * Provides two streams of a socket that can be used concurrently. The JDK's own streams of a Unix
 * socket share one lock, so a thread that waits to read would block all writers. This class wraps
 * the channel, so that the JDK does not recognise it as a socket and takes no lock.
 */
public final class SocketStreams {
  private SocketStreams() {}

  public static DataInputStream in(SocketChannel socket) {
    return new DataInputStream(new BufferedInputStream(Channels.newInputStream(new Plain(socket))));
  }

  public static OutputStream out(SocketChannel socket) {
    return Channels.newOutputStream(new Plain(socket));
  }

  private record Plain(SocketChannel socket) implements ByteChannel {
    @Override
    public int read(ByteBuffer target) throws IOException {
      return socket.read(target);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      return socket.write(source);
    }

    @Override
    public boolean isOpen() {
      return socket.isOpen();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
