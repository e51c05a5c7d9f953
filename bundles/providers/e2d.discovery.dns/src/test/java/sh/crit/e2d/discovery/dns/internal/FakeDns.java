package sh.crit.e2d.discovery.dns.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A DNS server on loopback, over UDP and TCP at one port; long answers are truncated over UDP. */
final class FakeDns implements AutoCloseable {
  private static final int UDP_SIZE = 512;

  private final DatagramSocket udp;
  private final ServerSocket tcp;
  private final Thread udpThread;
  private final Thread tcpThread;
  final List<Record> records = new CopyOnWriteArrayList<>();
  volatile int code = Rcode.NOERROR;

  /** Whether answers over TCP are incomplete. */
  volatile boolean cutOff;

  /** A record type that always fails; 0 for none. */
  volatile int failingType;

  /** Whether UDP requests get no answer. */
  volatile boolean unresponsive;

  /**
   * The maximum number of records over UDP; like Consul, it does not mark the answer as truncated.
   */
  volatile int mostByUdp = Integer.MAX_VALUE;

  /** A type for which names without such records are unknown; 0 for none. */
  volatile int unknownType;

  /** The number of requests. */
  final AtomicInteger asked = new AtomicInteger();

  FakeDns() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ServerSocket listening = null;
    DatagramSocket datagrams = null;
    while (datagrams == null) {
      listening = new ServerSocket(0, 50, loopback);
      try {
        datagrams = new DatagramSocket(new InetSocketAddress(loopback, listening.getLocalPort()));
      } catch (SocketException taken) {
        listening.close();
      }
    }
    tcp = listening;
    udp = datagrams;
    udpThread = run(this::serveUdp);
    tcpThread = run(this::serveTcp);
  }

  /** Returns its address for the configuration. */
  String address() {
    return "127.0.0.1:" + tcp.getLocalPort();
  }

  private interface Loop {
    void run() throws IOException;
  }

  private Thread run(Loop loop) {
    Thread thread =
        new Thread(() -> {
          try {
            loop.run();
          } catch (IOException closed) {
            if (!udp.isClosed() && !tcp.isClosed()) {
              throw new IllegalStateException(closed);
            }
          }
        });
    thread.start();
    return thread;
  }

  private void serveUdp() throws IOException {
    byte[] buffer = new byte[4096];
    while (true) {
      DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
      udp.receive(packet);
      asked.incrementAndGet();
      if (unresponsive) {
        continue;
      }
      Message question = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
      byte[] answer = answer(question, mostByUdp).toWire(UDP_SIZE);
      udp.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
    }
  }

  private void serveTcp() throws IOException {
    while (true) {
      try (Socket socket = tcp.accept()) {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        Message question = new Message(in.readNBytes(in.readUnsignedShort()));
        byte[] answer = answer(question, Integer.MAX_VALUE).toWire();
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeShort(answer.length);
        out.write(answer, 0, cutOff ? answer.length / 2 : answer.length);
        out.flush();
      }
    }
  }

  private Message answer(Message from, int most) {
    Record question = from.getQuestion();
    Message answer = new Message(from.getHeader().getID());
    Header header = answer.getHeader();
    header.setFlag(Flags.QR);
    header.setFlag(Flags.RA);
    answer.addRecord(question, Section.QUESTION);
    boolean known = records.stream().anyMatch(r -> r.getName().equals(question.getName()));
    header.setRcode(code == Rcode.NOERROR && !known ? Rcode.NXDOMAIN : code);
    if (question.getType() == failingType) {
      header.setRcode(Rcode.SERVFAIL);
    }
    if (question.getType() == unknownType) {
      header.setRcode(Rcode.NXDOMAIN);
    }
    if (header.getRcode() == Rcode.NOERROR) {
      records.stream()
          .filter(r -> r.getName().equals(question.getName()))
          .filter(r -> r.getType() == question.getType() || r.getType() == Type.CNAME)
          .limit(most)
          .forEach(r -> answer.addRecord(r, Section.ANSWER));
    }
    return answer;
  }

  /** A closed socket takes connections until the thread that waits on it has run. */
  void closeTcp() throws IOException {
    tcp.close();
    join(tcpThread);
  }

  @Override
  public void close() throws IOException {
    udp.close();
    closeTcp();
    join(udpThread);
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
