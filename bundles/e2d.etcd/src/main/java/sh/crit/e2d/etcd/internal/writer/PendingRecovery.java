package sh.crit.e2d.etcd.internal.writer;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.internal.data.CorruptDataException;
import sh.crit.e2d.etcd.internal.data.IndexRaiser;
import sh.crit.e2d.etcd.internal.data.bbolt.BoltFile;
import sh.crit.e2d.etcd.internal.data.wal.MessageBuilder;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.KnownLeases;
import sh.crit.e2d.spi.etcd.LastSessions;
import sh.crit.e2d.spi.snapshot.RestoreTime;

/**
 * What a recovery changes in a member's data. It is kept in a file, so that it outlasts a crash.
 */
public record PendingRecovery(LastSessions sessions, Optional<Bytes> login) {
  /** Fields of etcd's message InternalRaftRequest. */
  private static final int GRANT = 8;

  private static final int REVOKE = 9;
  private static final int HEADER = 100;

  public void save(NodeFiles files) throws IOException {
    HexFormat hex = HexFormat.of();
    Files.deleteIfExists(files.recoveredRevision());
    // The launcher must not start etcd on data that is half changed.
    if (Files.deleteIfExists(files.etcdRestart())) {
      DurableFile.sync(files.home());
    }
    DurableFile.replace(
        files.pendingRecovery(),
        String.join(
            "\n",
            Long.toString(sessions.revision()),
            hex.formatHex(new KnownLeases(sessions.leases(), false).toBytes()),
            login.map(user -> hex.formatHex(user.toArray())).orElse(""),
            ""));
  }

  public static PendingRecovery read(NodeFiles files) throws IOException {
    HexFormat hex = HexFormat.of();
    List<String> lines = Files.readAllLines(files.pendingRecovery());
    try {
      return new PendingRecovery(
          new LastSessions(
              Long.parseLong(lines.get(0)), KnownLeases.of(hex.parseHex(lines.get(1))).leases()),
          Optional.of(lines.get(2))
              .filter(user -> !user.isEmpty())
              .map(hex::parseHex)
              .map(Bytes::of));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
      throw new IOException(files.pendingRecovery() + " is damaged", e);
    }
  }

  /**
   * Changes the data of a sole member that has applied its log. It may be repeated after a crash.
   *
   * @param readOnly keeps the revision, by which a standby tells that nobody else has written
   */
  public void apply(NodeFiles files, RestoreTime time, boolean readOnly)
      throws IOException, CorruptDataException {
    IndexRaiser member = new IndexRaiser(files.member());
    long target =
        time.recoveredRevision(
            Math.max(sessions.revision(), Math.max(member.revision(), member.index())));
    if (Files.notExists(files.recoveredRevision())) {
      DurableFile.replace(files.recoveredRevision(), member.revision() + "\n" + target + "\n");
    }
    long reached = Long.parseLong(Files.readAllLines(files.recoveredRevision()).get(0));
    List<byte[]> requests = List.of();
    if (!readOnly) {
      requests = releases(files.database(), sessions.after(reached));
      RevisionRaiser.raise(files.database(), target, 1);
      if (login.isPresent()) {
        UserRecords.admit(files.database(), login.get());
      }
    }
    member.raise(target, member.term() + RestoreTime.TERM_BUMP, requests);
  }

  private static List<byte[]> releases(Path database, List<KnownLeases.Lease> leases)
      throws IOException, CorruptDataException {
    Map<Long, Long> found = leases.isEmpty() ? Map.of() : fingerprints(database, leases);
    List<byte[]> requests = new ArrayList<>();
    for (KnownLeases.Lease lease : leases) {
      if (!lease.fits(found.getOrDefault(lease.id(), 0L))) {
        requests.add(asRoot(REVOKE, new MessageBuilder().number(1, lease.id())));
        if (lease.livesWithoutKeys()) {
          requests.add(
              asRoot(
                  GRANT, new MessageBuilder().number(1, lease.ttlSeconds()).number(2, lease.id())));
        }
      }
    }
    return requests;
  }

  /** The header is {@code RequestHeader{2: user, 3: revision of the users}}. */
  private static byte[] asRoot(int field, MessageBuilder request) throws IOException {
    byte[] header =
        new MessageBuilder()
            .bytes(2, "root".getBytes(StandardCharsets.UTF_8))
            .number(3, Long.MAX_VALUE)
            .build();
    return new MessageBuilder().bytes(field, request.build()).bytes(HEADER, header).build();
  }

  private static Map<Long, Long> fingerprints(Path database, List<KnownLeases.Lease> leases)
      throws IOException, CorruptDataException {
    Set<Long> ids = leases.stream().map(KnownLeases.Lease::id).collect(Collectors.toSet());
    Map<Bytes, Long> holders = new HashMap<>();
    try (BoltFile file = BoltFile.open(database)) {
      file.root()
          .bucket(BaseDatabase.KEY)
          .orElseThrow()
          .passTo(
              (bytes, at, place, message) ->
                  KeyRecords.parse(bytes, at, place, message)
                      .ifPresent(
                          head ->
                              holders.compute(
                                  Bytes.of(head.key()),
                                  (key, former) ->
                                      ids.contains(head.lease()) ? head.lease() : null)));
    }
    MessageDigest sha256 = Sha256.begin();
    Map<Long, Long> sums = new HashMap<>();
    holders.forEach(
        (key, lease) -> sums.merge(lease, KnownLeases.share(sha256, key.toArray()), Long::sum));
    return sums;
  }
}
