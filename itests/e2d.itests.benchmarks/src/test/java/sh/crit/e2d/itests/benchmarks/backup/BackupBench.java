package sh.crit.e2d.itests.benchmarks.backup;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.crypto.internal.BouncyClusterKeys;
import sh.crit.e2d.crypto.internal.StreamingSnapshotCipher;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.restore.internal.EtcdRestorer;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.pipeline.BackupEncoder;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.ByteListener;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.snapshot.internal.pipeline.Restore;
import sh.crit.e2d.snapshot.internal.pipeline.Stored;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.storage.file.internal.FileStorage;

/**
 * What {@code itests/benchmarks/backup} and {@code itests/checks/backup-memory} run, with the jars
 * and the JVM's flags of the packaged appliance: fills an etcd, makes one backup, reads one.
 */
final class BackupBench {
  private static final String OBJECT = "etcd.snapshot";
  private static final int VALUE_BYTES = 6 << 10;
  private static final int PUTS = 100;
  private static final long MEBI = 1L << 20;

  private final Path store;
  private final KeyRing key;
  private final SnapshotCipher cipher;
  private final PrintStream out;

  private BackupBench(Path store, Path key, PrintStream out) {
    this.store = store;
    this.cipher = new StreamingSnapshotCipher(new BouncyClusterKeys());
    this.key =
        key.endsWith("backup.key")
            ? new KeyRing(cipher, Optional.of(key), Optional.empty(), SealFormat.SEALED)
            : KeyRing.of(cipher, Optional.of(key));
    this.out = out;
  }

  /**
   * {@code fill URL MEBIBYTES}, {@code backup URL STORE KEY FORM [ROUNDS]}, {@code read STORE KEY
   * [FILE [ROUNDS [DATA]]]}, where DATA is a data directory to make of the file, with the etcd of
   * {@code -Dbench.binary}. Prints milliseconds, bytes, the peak memory in MB and the CPU time in
   * milliseconds; for several rounds, those of the last one. For TLS: {@code -Dbench.caCert},
   * {@code serverCert}, {@code serverKey}. KEY is a CA's key, or a key file named backup.key.
   */
  public static void main(String[] args) throws Exception {
    PrintStream out = System.out;
    switch (args[0]) {
      case "fill" -> fill(args[1], Long.parseLong(args[2]) * MEBI);
      case "backup" ->
          new BackupBench(Path.of(args[2]), Path.of(args[3]), out)
              .backup(args[1], form(args[4]), args.length > 5 ? Integer.parseInt(args[5]) : 1);
      case "read" ->
          new BackupBench(Path.of(args[1]), Path.of(args[2]), out)
              .read(
                  args.length > 3 ? Optional.of(Path.of(args[3])) : Optional.empty(),
                  args.length > 4 ? Integer.parseInt(args[4]) : 1,
                  args.length > 5 ? Optional.of(Path.of(args[5])) : Optional.empty());
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  /** Creates the services like the appliance does. */
  static BackupFormat form(String name) {
    return switch (name) {
      case "plain" ->
          BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE);
      case "gzip" ->
          BackupFormat.unpadded(
              BackupFormat.Family.OWN, false, new CompressionSettings(Compression.GZIP, 1));
      case "zstd" ->
          BackupFormat.unpadded(
              BackupFormat.Family.OWN, false, new CompressionSettings(Compression.ZSTD, 1));
      case "encrypted" ->
          BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static EtcdClient client() {
    return new EtcdClient(properties(EtcdConfig.class));
  }

  /** Answers each method with the system property of its name, or with its default. */
  private static <T> T properties(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              String given = System.getProperty("bench." + method.getName());
              return given == null ? method.getDefaultValue() : given;
            }));
  }

  private void backup(String url, BackupFormat form, int rounds) throws Exception {
    EtcdClient client = client();
    // An appliance has called its etcd many times before it makes a backup.
    client.cluster().status(url, Duration.ofSeconds(60));
    for (int round = 1; round < rounds; round++) {
      backup(client, url, form);
      Files.delete(store.resolve(OBJECT));
    }
    settle();
    long start = System.nanoTime();
    long spent = spent();
    long bytes = backup(client, url, form);
    told(start, spent, bytes);
  }

  private long backup(EtcdClient client, String url, BackupFormat form) throws Exception {
    try (Store files = new FileStorage().open(url(store));
        EtcdContent.Snapshot snapshot = client.content().snapshot(url, Duration.ofSeconds(60));
        Upload upload = files.write(OBJECT)) {
      BackupEncoder.Request order = new BackupEncoder.Request(OBJECT, form, key, snapshot.bytes());
      Report report =
          new BackupEncoder(cipher, Runtime.getRuntime().availableProcessors())
              .run(order, snapshot.stream(), upload.stream(), ByteListener.NONE);
      upload.complete(Condition.NONE);
      return report.stored().bytes();
    }
  }

  /** With a file it reads like a restore, otherwise like a check. */
  private void read(Optional<Path> to, int rounds, Optional<Path> data) throws Exception {
    Path object = store.resolve(OBJECT);
    Stored described = new Stored(Files.size(object), Sha256.of(object));
    Restore.Request order =
        new Restore.Request(
            OBJECT, key, OptionalLong.empty(), Optional.of(described), to.isPresent());
    for (int round = 1; round < rounds; round++) {
      read(order, to);
      if (to.isPresent()) {
        Files.delete(to.get());
      }
    }
    settle();
    long start = System.nanoTime();
    long spent = spent();
    long bytes = read(order, to);
    if (data.isPresent()) {
      restore(to.orElseThrow(), data.get());
    }
    told(start, spent, bytes);
  }

  /** Frees the files of the rounds before, as the script does before each run of etcd's tools. */
  private static void settle() throws IOException, InterruptedException {
    var _ = new ProcessBuilder("sync").inheritIO().start().waitFor();
  }

  /** Does what {@code snapshot unpack} does with a file that it has proven. */
  private static void restore(Path database, Path data) throws Exception {
    List<Ballot.InitialMember> alone =
        List.of(new Ballot.InitialMember("default", "http://localhost:2380"));
    try (EtcdRestorer restorer =
        new EtcdRestorer(properties(BundleContext.class), properties(EtcdConfig.class))) {
      restorer.restore(
          EtcdRestore.Request.keepingLeases(database, false, data, "default", alone, "bench", 0));
    }
  }

  private long read(Restore.Request order, Optional<Path> to) throws Exception {
    try (Store files = new FileStorage().open(url(store));
        InputStream stored = files.read(OBJECT, 0);
        OutputStream sink =
            to.isPresent() ? Files.newOutputStream(to.get()) : OutputStream.nullOutputStream()) {
      return new Restore(cipher).run(order, stored, sink, ByteListener.NONE).database().bytes();
    }
  }

  private static String url(Path store) {
    return store.resolve(OBJECT).toUri().toString();
  }

  private void told(long start, long spent, long bytes) throws IOException {
    long millis = (System.nanoTime() - start) / 1_000_000;
    long cpus = (spent() - spent) / 1_000_000;
    out.println(millis + " " + bytes + " " + mostResident() + " " + cpus);
    out.flush();
  }

  /** Returns the CPU time of this process in nanoseconds, including the compilers. */
  private static long spent() {
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }

  /** Returns the peak memory of this process in MB. */
  private static long mostResident() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
        .findFirst()
        .orElseThrow();
  }

  /** Writes enough keys for a database of about that size, a hundred at a time. */
  private static void fill(String url, long bytes) throws Exception {
    Random random = new Random(1);
    long number = 0;
    try (Replay replay = client().changes().replay(url, Duration.ofSeconds(60))) {
      for (long done = 0; done < bytes; done += (long) PUTS * VALUE_BYTES) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < PUTS; i++, number++) {
          Bytes name = Bytes.of("/registry/pods/team-" + number % 40 + "/worker-" + number);
          changes.add(new Put(name, Bytes.of(value(random, number, VALUE_BYTES)), 0, 0, 1));
        }
        replay.apply(new Revision(number, Instant.EPOCH, changes));
      }
    }
  }

  /**
   * Returns data like that of clusters: many repeated names, and a third that cannot be compressed.
   */
  static byte[] value(Random random, long number, int leastBytes) {
    StringBuilder text = new StringBuilder(leastBytes + 512);
    text.append("{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"worker-")
        .append(number);
    while (text.length() < leastBytes) {
      byte[] secret = new byte[72];
      random.nextBytes(secret);
      text.append("\",\"labels\":{\"app.kubernetes.io/name\":\"worker\",\"pod-template-hash\":\"")
          .append(Integer.toHexString(random.nextInt()))
          .append(
              "\"},\"status\":{\"phase\":\"Running\",\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\",")
          .append("\"lastTransitionTime\":\"2026-03-")
          .append(10 + random.nextInt(20))
          .append("T")
          .append(10 + random.nextInt(14))
          .append(":00:00Z\"}]},\"token\":\"")
          .append(Base64.getEncoder().encodeToString(secret));
    }
    return text.append("\"}").toString().getBytes(StandardCharsets.UTF_8);
  }
}
