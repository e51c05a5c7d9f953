package sh.crit.e2d.gossip.internal.link;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection between two nodes, with mutual TLS if gossip is secured.
 *
 * <p>This class is not an {@link SSLSocket}, whose close may wait for the other side and whose
 * handshake has no total timeout. Here the handshake is part of connecting and has a deadline,
 * however slowly the other side sends, and closing only closes the plain socket.
 */
final class Link extends Socket {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  /** The timeout for the TLS handshake of an outgoing connection. */
  private static final Duration HANDSHAKE = Duration.ofSeconds(2);

  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final Security security;
  private final MismatchedPeers mismatches;
  private final WriteProgress progress = new WriteProgress();
  private volatile InputStream in;
  private volatile OutputStream out;

  /**
   * @param security how the connection is secured
   * @param mismatches records nodes that are secured differently
   */
  Link(Security security, MismatchedPeers mismatches) {
    this.security = security;
    this.mismatches = mismatches;
  }

  @Override
  public void connect(SocketAddress endpoint) throws IOException {
    connect(endpoint, 0);
  }

  @Override
  public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
    super.connect(endpoint, timeoutMillis);
    InetSocketAddress to = new InetSocketAddress(getInetAddress(), getPort());
    Optional<SSLContext> tls = security.towards(to);
    if (tls.isEmpty()) {
      in = new AlertDetector(super.getInputStream(), to);
      return;
    }
    DeadlineInput raw = new DeadlineInput(super.getInputStream(), HANDSHAKE);
    in = raw;
    try {
      handshake(tls.get(), true);
    } catch (SecurityMismatch e) {
      mismatch(to, e.kind());
      throw e;
    }
    raw.lift();
    mismatches.reached(to);
  }

  /** Records a security mismatch with a node, unless the next connection will adapt to it. */
  private void mismatch(InetSocketAddress node, SecurityMismatch.Kind kind) {
    if (!security.learn(node, kind)) {
      mismatches.failed(node, kind);
    }
  }

  /**
   * Completes an accepted connection up to the point where JGroups takes over: performs the TLS
   * handshake, then reads the JGroups preamble.
   *
   * @param timeout the total time for both steps
   * @throws SecurityMismatch if the other side is a node that is secured differently
   * @throws IOException if the other side is not a trusted node; the caller closes the link
   */
  void accept(Duration timeout) throws IOException {
    DeadlineInput raw = new DeadlineInput(super.getInputStream(), timeout);
    byte[] first = raw.readNBytes(Preamble.OPENING);
    boolean plain = Preamble.isGossip(first);
    if (Preamble.isTls(first) && security.tls().isEmpty()) {
      TlsAlert.NOT_SECURED.sendAndEnd(this, super.getOutputStream(), raw);
      throw new SecurityMismatch(SecurityMismatch.Kind.ONLY_OTHER_SECURED, null);
    }
    if (plain && !security.acceptsPlain()) {
      TlsAlert.SECURED.sendAndEnd(this, super.getOutputStream(), raw);
      throw new SecurityMismatch(SecurityMismatch.Kind.ONLY_THIS_SECURED, null);
    }
    in = new SequenceInputStream(new ByteArrayInputStream(first), raw);
    if (security.tls().isPresent() && !plain) {
      handshake(security.tls().get(), false);
    }
    byte[] preamble = Preamble.read(in);
    in = new SequenceInputStream(new ByteArrayInputStream(preamble), in);
    raw.lift();
  }

  private void handshake(SSLContext context, boolean client) throws IOException {
    SSLSocket layer =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(this, getInetAddress().getHostAddress(), getPort(), true);
    layer.setUseClientMode(client);
    layer.setEnabledProtocols(PROTOCOLS);
    layer.setNeedClientAuth(true);
    try {
      layer.startHandshake();
    } catch (SSLException e) {
      throw SecurityMismatch.of(e).map(IOException.class::cast).orElse(e);
    }
    in = layer.getInputStream();
    out = layer.getOutputStream();
  }

  @Override
  public InputStream getInputStream() throws IOException {
    InputStream current = in;
    return current != null ? current : super.getInputStream();
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    OutputStream current = out;
    return current != null ? current : progress.track(super.getOutputStream());
  }

  void closeIfStalled() {
    if (progress.isStalled()) {
      LOG.debug("connection to {} closed: a write has stalled", getRemoteSocketAddress());
      discard();
    }
  }

  /** Closes the link. A failure to close is logged, not thrown. */
  void discard() {
    try {
      close();
    } catch (IOException e) {
      LOG.debug("cannot close a connection: {}", e.toString());
    }
  }

  /**
   * Checks whether an outgoing connection without TLS is answered with a TLS alert, which means
   * that the other node requires TLS. If no bytes arrive, that node has just stopped, which is not
   * a mismatch.
   */
  private final class AlertDetector extends FilterInputStream {
    private final InetSocketAddress from;
    private boolean checked;

    AlertDetector(InputStream in, InetSocketAddress from) {
      super(new PushbackInputStream(in, 2));
      this.from = from;
    }

    @Override
    public int read() throws IOException {
      check();
      return in.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      check();
      return in.read(bytes, offset, length);
    }

    private void check() throws IOException {
      if (checked) {
        return;
      }
      checked = true;
      byte[] first = in.readNBytes(2);
      if (TlsAlert.begins(first, 0, first.length)) {
        mismatch(from, SecurityMismatch.Kind.ONLY_OTHER_SECURED);
        throw new SecurityMismatch(SecurityMismatch.Kind.ONLY_OTHER_SECURED, null);
      }
      if (first.length > 0) {
        mismatches.reached(from);
      }
      ((PushbackInputStream) in).unread(first);
    }
  }

  /** Reads from the socket, with one overall deadline until {@code lift} is called. */
  private final class DeadlineInput extends FilterInputStream {
    private final long deadlineNanos;
    private volatile boolean lifted;

    DeadlineInput(InputStream in, Duration timeout) {
      super(in);
      this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    void lift() throws IOException {
      lifted = true;
      setSoTimeout(0);
    }

    @Override
    public int read() throws IOException {
      limit();
      return in.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      limit();
      return in.read(bytes, offset, length);
    }

    private void limit() throws IOException {
      if (lifted) {
        return;
      }
      long millis = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
      if (millis <= 0) {
        throw new SocketTimeoutException("the other side took too long to identify itself");
      }
      setSoTimeout((int) millis);
    }
  }
}
