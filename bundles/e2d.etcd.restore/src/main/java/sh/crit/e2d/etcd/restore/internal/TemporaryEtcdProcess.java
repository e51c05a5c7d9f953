package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.process.ChildEnvironment;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.transport.http.EtcdPage;

/**
 * A single-member etcd on loopback that accepts connections only from this e2d process, and not
 * from other users of the machine. It stops on {@link #end}, or when e2d gets a Ctrl-C.
 */
final class TemporaryEtcdProcess {
  static final String NAME = "scratch";
  private static final Duration ANSWER = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 50;

  /**
   * The pause between health checks grows to the elapsed time divided by this number. With frequent
   * checks, the watchdog would mistake etcd's responses for progress.
   */
  private static final long POLL_GROWTH = 20;

  private static final int MAX_CHANGES = 100_000_000;
  private static final int LARGEST_REQUEST = 1 << 30;
  private static final byte[] LOOPBACK = {127, 0, 0, 1};

  private final Process process;
  private final Watchdog watchdog;
  private final String endpoint;

  private final SSLSocketFactory tls;

  private TemporaryEtcdProcess(Process process, String endpoint, SSLSocketFactory tls) {
    this.process = process;
    this.watchdog = Watchdog.of(process, Watchdog.PATIENCE);
    this.endpoint = endpoint;
    this.tls = tls;
  }

  /**
   * Starts etcd on existing data.
   *
   * @param etcd the binary, followed by additional flags
   * @param peerUrl the member's peer URL that is stored in the data
   * @param pem the certificate that etcd presents, and the only one that it trusts
   * @param quota the maximum size of the database in bytes
   */
  static TemporaryEtcdProcess start(
      List<String> etcd, TemporaryFiles files, String peerUrl, PemFiles pem, long quota)
      throws E2dException, IOException {
    SSLSocketFactory tls = tls(pem);
    String endpoint = "https://127.0.0.1:" + freePort();
    List<String> line = new ArrayList<>(etcd);
    line.add(RestoreTool.dataDirArgument(files.data()));
    line.add("--name=" + NAME);
    line.add("--listen-client-urls=" + endpoint);
    line.add("--advertise-client-urls=" + endpoint);
    // This etcd has no peers, so it need not listen at the peer URL in its data.
    line.add("--listen-peer-urls=https://127.0.0.1:" + freePort());
    line.add("--initial-advertise-peer-urls=" + peerUrl);
    line.add("--initial-cluster=" + NAME + "=" + peerUrl);
    line.add("--quota-backend-bytes=" + quota);
    // Raise the limits, because a range deletion is replayed as one operation per key.
    line.add("--max-txn-ops=" + MAX_CHANGES);
    line.add("--max-request-bytes=" + LARGEST_REQUEST);
    for (String port : List.of("", "peer-")) {
      line.add("--" + port + "cert-file=" + pem.cert());
      line.add("--" + port + "key-file=" + pem.key());
      line.add("--" + port + "trusted-ca-file=" + pem.caCert());
      line.add("--" + port + "client-cert-auth=true");
    }

    line.add("--logger=zap");
    line.add("--log-outputs=stderr");
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .directory(files.workDir().toFile())
            .redirectErrorStream(true)
            .redirectOutput(files.log().toFile());
    ChildEnvironment.isolate(builder);
    TemporaryEtcdProcess started = new TemporaryEtcdProcess(builder.start(), endpoint, tls);
    OwnEtcds.add(endpoint, pem);
    started.record(files.pid());
    return started;
  }

  private static SSLSocketFactory tls(PemFiles pem) throws E2dException, IOException {
    try {
      return pem.context().getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be used: " + e.getMessage(), e);
    }
  }

  /** Returns a port that is free now; another process may take it before etcd does. */
  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByAddress(LOOPBACK))) {
      return socket.getLocalPort();
    }
  }

  private void record(Path file) throws IOException {
    try {
      Optional<ProcessRecord> record = ProcessRecord.of(process.pid());
      if (record.isPresent()) {
        record.get().write(file);
      }
    } catch (IOException e) {
      end();
      throw e;
    }
  }

  String endpoint() {
    return endpoint;
  }

  long pid() {
    return process.pid();
  }

  /** Waits until etcd serves clients; false if it has exited instead. */
  boolean awaitServing() throws InterruptedException {
    long begin = System.nanoTime();
    long pause = POLL_MILLIS;
    while (!process.waitFor(pause, TimeUnit.MILLISECONDS)) {
      if (healthy()) {
        return true;
      }
      long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      pause = Math.max(POLL_MILLIS, waited / POLL_GROWTH);
    }
    return false;
  }

  /** Waits a moment, and returns whether etcd has exited. */
  boolean exitsWithinPoll() throws InterruptedException {
    return process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns why the watchdog killed a stalled etcd; empty if it did not kill etcd. */
  Optional<String> stalled() {
    return watchdog.verdict();
  }

  /** Checks /health, which has the status 200 only after a linearizable read. */
  private boolean healthy() {
    try (EtcdPage health = new EtcdPage(endpoint + "/health", ANSWER)) {
      health.useTls(tls);
      return health.isOk();
    } catch (IOException e) {
      // etcd is not listening yet, or has no leader yet. The caller retries.
      return false;
    }
  }

  /** Returns the exit code, once etcd has exited. */
  int exitCode() {
    return process.exitValue();
  }

  /**
   * Sends SIGTERM, after which etcd writes everything to its database, and waits until it has
   * exited.
   */
  void finish() {
    process.destroy();
    process.onExit().join();
  }

  /** Kills etcd, because its data is not needed, and waits until it has exited. */
  void end() {
    process.destroyForcibly();
    process.onExit().join();
    OwnEtcds.remove(endpoint);
  }
}
