package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.HardState;
import sh.crit.e2d.etcd.data.internal.wal.LogEnd;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.etcd.data.internal.wal.StateAppender;
import sh.crit.e2d.etcd.data.internal.wal.TornRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Preserves the last entries of a member's write-ahead log before etcd is restarted as a
 * single-member cluster.
 *
 * <p>With {@code --force-new-cluster} etcd drops all entries after the last commit index in its
 * log. Acknowledged writes can be among them: a leader acknowledges an entry before its followers
 * learn that it is committed, and etcd does not sync the commit index to disk. So this class
 * appends a commit record to the log, which marks all of its entries as committed.
 *
 * <p><b>Why this is correct.</b> This member was chosen because its log is the most recent one
 * left, so it would win an election. Entries that were never acknowledged may become committed this
 * way. Their clients got no answer, so both outcomes are allowed. Entries that were only in lost
 * logs are lost.
 *
 * <p><b>Why only before such a restart.</b> In a cluster that still has a quorum, the commit record
 * would be wrong. So it is written right before etcd is started, and if that start fails, the next
 * one must also force a new cluster. The record cannot be written at every start of a two-member
 * cluster either: whether there are two voters depends on entries that may not be committed.
 *
 * <p><b>Why a crash does no harm.</b> The last segment is backed up first, and without space for
 * the copy the start is refused. {@link StateAppender} writes the whole record or nothing, and
 * {@link TornRecord} removes a half-written record entirely or not at all. The result is read back
 * by the rules that etcd follows at startup, and undone if it is wrong. Repeating all this changes
 * nothing.
 *
 * <p>An entry that removes this member is not kept, nor are later entries, because etcd would
 * continue without a voter. A log with any other defect is left unchanged; etcd then drops its last
 * entries, or refuses to start.
 */
public final class TailKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(TailKeeper.class);
  private static final String REASON = "log-end";

  /**
   * The label for backup copies of a segment that ends with a half-written record. Retention is per
   * label, so these copies are not displaced by those of later attempts, which lack that record.
   */
  private static final String TORN_REASON = "torn-log-end";

  private final NodeFiles files;
  private final Path log;
  private final AsideStore aside;
  private final CopySpace space;

  /**
   * Creates a keeper without reading any file.
   *
   * @param files where the node keeps its files
   * @param clock provides the time in the names of backup copies
   * @param space checks that there is space for a backup copy
   */
  public TailKeeper(NodeFiles files, Clock clock, CopySpace space) {
    this.files = files;
    this.log = new MemberFiles(files.member()).logDirectory();
    this.aside = new AsideStore(files, clock);
    this.space = space;
  }

  /**
   * Marks the log's last entries as committed. Idempotent. A half-written record at the end is cut
   * off first, as etcd would do. A log with other defects is left unchanged, with a warning; etcd
   * then handles it by its own rules.
   *
   * <p>etcd must be stopped, and must next be started as the only member, because in a cluster with
   * a quorum it would be wrong to mark these entries as committed.
   *
   * @throws E2dException STORAGE_UNUSABLE when the log or the copy of its last segment cannot be
   *     written; no complete record was changed, and a later attempt may succeed
   */
  public void keep() throws E2dException {
    try {
      List<Segment> segments = MemberFiles.segments(log);
      if (!segments.isEmpty()) {
        keep(LogReader.read(segments, entry -> entry.type() != LogEntry.NORMAL));
      }
    } catch (CorruptDataException e) {
      leave(e.getMessage());
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "etcd.start",
          log.toString(),
          "dataDir: the end of etcd's log in " + log + " cannot be kept: " + e,
          e);
    }
  }

  private void keep(LogSummary found) throws IOException, CorruptDataException, E2dException {
    if (found.end().snapshotAhead()) {
      leave("it records a snapshot beyond its commit index");
    } else if (found.lastIndex() > Math.max(found.commit(), found.end().lastEntry())) {
      leave("its commit index is " + found.lastIndex() + ", but it does not contain that entry");
    } else if (found.lastIndex() > found.commit()) {
      HardState wanted = found.end().state().committedUpTo(lastWanted(found), found.lastTerm());
      StateAppender appender = new StateAppender(found.end(), wanted);
      if (wanted.commit() == found.commit()) {
        LOG.info("no entry at the end of the log can be kept");
      } else if (!found.end().torn() && !appender.isClear()) {
        leave("there are bytes after its last record that are not part of a record");
      } else {
        append(found, wanted, appender);
      }
    }
  }

  /**
   * Returns the last entry to mark as committed. Stops before an entry that removes this member,
   * because a removed member cannot continue as the only one.
   */
  private long lastWanted(LogSummary found) throws CorruptDataException {
    for (LogEntry entry : found.kept()) {
      if (entry.index() > found.commit() && removes(entry, found.memberId())) {
        LOG.atWarn()
            .addKeyValue("entry", entry.index())
            .addKeyValue("last", found.lastIndex())
            .log("an entry removes this member; it and all later entries are not kept");
        return entry.index() - 1;
      }
    }
    return found.lastIndex();
  }

  private boolean removes(LogEntry entry, long member) throws CorruptDataException {
    MembershipChange removal = new MembershipChange.Remove(member);
    try {
      return entry.type() == LogEntry.CONF_CHANGE
          ? ConfChangeDecoder.decode(entry.data()).contains(removal)
          : ConfChangeDecoder.decodeV2(entry.data()).contains(removal);
    } catch (MalformedMessageException e) {
      throw new CorruptDataException(log, "entry " + entry.index() + ": " + e.getMessage());
    }
  }

  private void append(LogSummary found, HardState wanted, StateAppender appender)
      throws IOException, E2dException {
    Path segment = found.end().segment().file();
    Path copy =
        found.end().torn() ? cut(found.end()) : copy(found.end(), found.end().offset(), REASON);
    Optional<String> problem = write(appender, found, wanted);
    if (problem.isPresent()) {
      leave(problem.get());
      return;
    }
    LOG.atInfo()
        .addKeyValue("from", found.commit() + 1)
        .addKeyValue("to", wanted.commit())
        .addKeyValue("log", segment)
        .addKeyValue("copy", copy)
        .log("the entries at the end of the log are kept: they are now marked as committed");
  }

  private Path copy(LogEnd end, long used, String reason) throws IOException, E2dException {
    space.mustSufficeFor(files.home(), used);
    return aside.copy(end.segment().file(), used, reason);
  }

  /**
   * Backs up the segment, then cuts off its half-written record as etcd would. Returns the path of
   * the copy.
   */
  private Path cut(LogEnd end) throws IOException, E2dException {
    TornRecord torn = new TornRecord(end);
    long used = torn.used();
    Path copy = copy(end, used, TORN_REASON);
    torn.cut();
    LOG.atWarn()
        .addKeyValue("log", end.segment().file())
        .addKeyValue("offset", end.offset())
        .addKeyValue("bytes", used - end.offset())
        .addKeyValue("copy", copy)
        .log("the last record is incomplete; it is cut off, as etcd would do");
    return copy;
  }

  /**
   * Writes the commit record and reads it back. If the result is wrong, undoes the change and
   * returns the problem.
   */
  private Optional<String> write(StateAppender appender, LogSummary found, HardState wanted)
      throws IOException {
    boolean good = false;
    try {
      appender.append();
      Optional<String> problem = problem(found, wanted);
      good = problem.isEmpty();
      return problem;
    } finally {
      if (!good) {
        appender.undo();
      }
    }
  }

  /** Reads the log back as etcd would at startup, and returns the problem, if there is one. */
  private Optional<String> problem(LogSummary before, HardState wanted) throws IOException {
    DataDescriptor all = new DirectoryInspector(files.member()).inspect();
    if (!all.isIntact()) {
      return Optional.of("it would be unusable with its last entries: " + all.detail());
    }
    try {
      LogSummary now = LogReader.read(MemberFiles.segments(log), entry -> false);
      boolean same =
          now.end().state().equals(wanted)
              && !now.end().torn()
              && now.memberId() == before.memberId()
              && now.clusterId() == before.clusterId()
              && now.lastTerm() == before.lastTerm()
              && now.lastIndex() == before.lastIndex();
      return same
          ? Optional.empty()
          : Optional.of("the record that was written to it reads back wrong");
    } catch (CorruptDataException e) {
      return Optional.of(e.getMessage());
    }
  }

  private void leave(String problem) {
    LOG.atWarn()
        .addKeyValue("log", log)
        .addKeyValue("problem", problem)
        .log("the log is unchanged; etcd drops uncommitted entries at its end");
  }
}
