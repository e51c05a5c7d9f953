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
 * A socket as two streams that can be used at the same time. The platform's streams of a Unix
 * socket share one lock, so a thread that waits to read would block all writers. The platform does
 * not recognise these wrappers as sockets and takes no lock.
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
