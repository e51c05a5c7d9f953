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
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.gossip.internal.link.Security.Mode;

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

  /**
   * The application protocol that a caller offers if it uses its peer certificate. A node that also
   * has a CA key must know that before it presents a certificate.
   */
  private static final String PEER_CERT_PROTOCOL = "e2d-peer-cert";

  private final Security security;
  private final MismatchedPeers mismatches;
  private final WriteProgress progress = new WriteProgress();
  private volatile InputStream in;
  private volatile OutputStream out;
  private volatile Mode mode;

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
    mode = security.towards(to);
    if (mode == Mode.PLAIN) {
      in = new AlertDetector(super.getInputStream(), to);
      closeIfUnfit();
      return;
    }
    DeadlineInput raw = new DeadlineInput(super.getInputStream(), HANDSHAKE);
    in = raw;
    try {
      handshake(true);
    } catch (SecurityMismatch e) {
      throw mismatch(to, e);
    }
    raw.lift();
    in = new AlertDetector(in, to);
    if (mode == Mode.CA_KEY) {
      mismatches.reached(to);
    }
  }

  /** Records a security mismatch with a node, unless the next connection will adapt to it. */
  private SecurityMismatch mismatch(InetSocketAddress node, SecurityMismatch found) {
    if (!security.learn(node, mode, found.kind())) {
      mismatches.failed(node, found);
    }
    return found;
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
    mode = Preamble.isGossip(first) ? Mode.PLAIN : security.preferred();
    if (Preamble.isTls(first) && mode == Mode.PLAIN) {
      TlsAlert.NOT_SECURED.sendAndEnd(this, super.getOutputStream(), raw);
      throw new SecurityMismatch(SecurityMismatch.Kind.ONLY_OTHER_SECURED, null);
    }
    if (!security.accepts(mode)) {
      TlsAlert.SECURED.sendAndEnd(this, super.getOutputStream(), raw);
      throw new SecurityMismatch(SecurityMismatch.Kind.ONLY_THIS_SECURED, null);
    }
    if (Preamble.isTls(first) && mode == Mode.CA_KEY && security.accepts(Mode.PEER_CERT)) {
      first = Preamble.clientHello(first, raw);
      boolean offered = new String(first, StandardCharsets.ISO_8859_1).contains(PEER_CERT_PROTOCOL);
      mode = offered ? Mode.PEER_CERT : Mode.CA_KEY;
    }
    in = new SequenceInputStream(new ByteArrayInputStream(first), raw);
    if (mode != Mode.PLAIN) {
      handshake(false);
    }
    byte[] preamble = Preamble.read(in);
    in = new SequenceInputStream(new ByteArrayInputStream(preamble), in);
    raw.lift();
  }

  private void handshake(boolean client) throws IOException {
    SSLSocket layer =
        (SSLSocket)
            security
                .context(mode, getInetAddress())
                .getSocketFactory()
                .createSocket(this, getInetAddress().getHostAddress(), getPort(), true);
    layer.setUseClientMode(client);
    layer.setEnabledProtocols(PROTOCOLS);
    layer.setNeedClientAuth(true);
    if (client && mode == Mode.PEER_CERT) {
      SSLParameters parameters = layer.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {PEER_CERT_PROTOCOL});
      layer.setSSLParameters(parameters);
    }
    try {
      layer.startHandshake();
    } catch (SSLException e) {
      throw SecurityMismatch.of(e, mode).map(IOException.class::cast).orElse(e);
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

  /** Closes the link if a write has stalled, or if its mode is no longer accepted. */
  void closeIfUnfit() {
    if (mode != null && !security.accepts(mode)) {
      discard();
    }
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
   * Checks whether the first answer on an outgoing connection is a TLS alert. Without TLS, it means
   * that the other node requires TLS. With TLS 1.3, it is how a caller learns that its certificate
   * was rejected. If no bytes arrive, the other node has just stopped, which is not a mismatch.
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
      byte[] first;
      try {
        first = in.readNBytes(2);
      } catch (SSLException e) {
        throw SecurityMismatch.of(e, mode)
            .<IOException>map(found -> mismatch(from, found))
            .orElse(e);
      }
      if (TlsAlert.begins(first, 0, first.length)) {
        throw mismatch(from, new SecurityMismatch(SecurityMismatch.Kind.ONLY_OTHER_SECURED, null));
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
