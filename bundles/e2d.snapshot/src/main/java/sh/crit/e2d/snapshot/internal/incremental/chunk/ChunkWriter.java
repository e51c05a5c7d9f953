package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.snapshot.internal.incremental.recorder.PendingRevisions;

/** Encodes a chunk, which is a stored batch of changes, before compression and encryption. */
public final class ChunkWriter {
  static final String MAGIC = "E2DELTA\n";
  static final int VERSION = 2;

  /** The first format version, whose header has no raft log position. */
  static final int FIRST_VERSION = 1;

  static final int DIGEST_BYTES = 32;
  static final int END = 0;
  static final int LEASE = 1;
  static final int REVISION = 2;
  static final int PUT = 1;
  static final int DELETE = 2;

  private ChunkWriter() {}

  /**
   * Writes a chunk.
   *
   * @param leases the TTL in seconds of each lease that the changes use, by lease ID; 0 if unknown
   * @return the chunk's SHA-256, hexadecimal
   */
  static String write(
      Chunk.Head head, Map<Long, Long> leases, PendingRevisions revisions, OutputStream to)
      throws IOException {
    MessageDigest sha256 = Sha256.begin();
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new DigestOutputStream(to, sha256)));
    head(head, out);
    for (Map.Entry<Long, Long> lease : leases.entrySet()) {
      out.writeByte(LEASE);
      out.writeLong(lease.getKey());
      out.writeLong(lease.getValue());
    }
    revisions.writeTo(out);
    out.writeByte(END);
    out.flush();
    byte[] digest = sha256.digest();
    to.write(digest, 0, digest.length);
    return Sha256.hex(digest);
  }

  private static void head(Chunk.Head head, DataOutputStream out) throws IOException {
    out.write(MAGIC.getBytes(StandardCharsets.US_ASCII));
    out.writeInt(VERSION);
    out.writeUTF(head.base());
    out.writeLong(head.clusterId());
    out.writeLong(head.number());
    out.writeLong(head.from());
    out.writeLong(head.to());
    out.writeLong(head.first().toEpochMilli());
    out.writeLong(head.last().toEpochMilli());
    out.writeLong(head.term());
    out.writeLong(head.index());
    out.write(HexFormat.of().parseHex(head.previous()));
  }

  public static void revision(Revision revision, DataOutputStream out) throws IOException {
    out.writeByte(REVISION);
    out.writeLong(revision.number());
    out.writeLong(revision.observed().toEpochMilli());
    out.writeInt(revision.changes().size());
    for (Change change : revision.changes()) {
      if (change instanceof Put put) {
        out.writeByte(PUT);
        bytes(put.key(), out);
        bytes(put.value(), out);
        out.writeLong(put.lease());
        out.writeLong(put.created());
        out.writeLong(put.version());
      } else {
        out.writeByte(DELETE);
        bytes(change.key(), out);
      }
    }
  }

  private static void bytes(Bytes bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.size());
    bytes.writeTo(out);
  }
}
