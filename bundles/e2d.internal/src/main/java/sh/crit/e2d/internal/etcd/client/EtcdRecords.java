package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Reads what is needed to compare the data of members, without holding up their writes. A record is
 * one change of one key, as etcd keeps it in its database file.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}, except that reading
 * the file takes as long as the disk does.
 */
public interface EtcdRecords {
  /**
   * Computes a digest of a range of records in the database file of this node's etcd, which may be
   * running.
   *
   * @param to the end of the range, exclusive
   * @param mostRecords the slice ends early when it has this many records
   * @param mostBytes the slice ends early when it has at least this many bytes
   */
  Slice slice(Position from, Position to, long mostRecords, long mostBytes) throws E2dException;

  /**
   * Returns a digest of what one member serves for a key. Needs no quorum. All undamaged members of
   * a cluster return the same digest, regardless of their etcd versions.
   *
   * @throws E2dException NOT_FOUND if the revision was compacted, REFUSED_FOR_NOW if the member has
   *     not reached it, PRECONDITION_FAILED if another member or cluster has answered
   */
  String served(String endpoint, long clusterId, long memberId, KeyAt key, Duration deadline)
      throws E2dException;

  /**
   * Returns the first few keys that were last changed within these revisions, both included. The
   * member loads all its keys and values for this, so it suits only small databases.
   */
  List<KeyAt> changed(String endpoint, long first, long last, Duration deadline)
      throws E2dException;

  /** A key at a revision. */
  record KeyAt(Bytes name, long revision) {}

  /**
   * The position of a record, which is the same on all members.
   *
   * @param change the record's number within the revision
   */
  record Position(long revision, long change) {
    public static final Position FIRST = new Position(0, 0);

    public boolean isBefore(Position other) {
      return revision < other.revision || (revision == other.revision && change < other.change);
    }
  }

  /**
   * A digest of consecutive records. Different digests do not prove that members serve different
   * data.
   *
   * @param end where the next slice begins
   * @param firstKeys the keys of the first few records
   * @param revision the file's last revision when the read began
   * @param compacted the revision of the last compaction that has begun; 0 for none
   * @param settled whether no compaction was running during the read
   * @param damage why the rest of the slice is not valid etcd data; empty if all is valid
   */
  record Slice(
      Position end,
      long records,
      String digest,
      List<KeyAt> firstKeys,
      long revision,
      long compacted,
      boolean settled,
      String damage) {
    /** The maximum number of keys that a slice lists. */
    public static final int MOST_KEYS = 4;

    public Slice {
      firstKeys = List.copyOf(firstKeys);
    }
  }
}
