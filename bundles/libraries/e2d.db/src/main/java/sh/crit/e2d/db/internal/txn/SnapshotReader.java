package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.schema.TableState;

/**
 * A reader for read-only work. The first read uses the newest revision. The same request checks
 * that the table's description (its schema in etcd) is unchanged, so that no outdated index is
 * read.
 */
public final class SnapshotReader implements Reader {
  private final Etcd etcd;
  private final int operationLimit;
  private final Function<OpenTable, TableState> known;
  private final Map<OpenTable, TableState> states = new HashMap<>();

  /** The tables whose known state has been checked against etcd. */
  private final Set<OpenTable> checked = new HashSet<>();

  /**
   * The removals key of each table whose ranges were read; empty if that key does not exist. Every
   * deletion in a table writes its removals key.
   */
  private final Map<OpenTable, Optional<KeyValue>> removals = new HashMap<>();

  private final ReadLog log;
  private final boolean pinned;
  private long revision;
  private long cluster;

  /**
   * Creates a reader.
   *
   * @param revision the revision to read at; 0 for the newest
   * @param known returns a table's state at that revision; if the revision is 0, the state is
   *     checked against etcd
   */
  public SnapshotReader(
      Etcd etcd, int operationLimit, long revision, Function<OpenTable, TableState> known) {
    this.known = known;
    this.etcd = etcd;
    this.log = new ReadLog(etcd, () -> checked.stream().allMatch(this::hasSameDescription));
    this.operationLimit = operationLimit;
    this.revision = revision;
    this.pinned = revision != 0;
  }

  @Override
  public List<RangeResponse> ranges(OpenTable table, List<RangeRequest.Builder> requests) {
    List<RangeResponse> found = new ArrayList<>(requests.size());
    for (int from = 0; from < requests.size(); from += operationLimit) {
      int to = Math.min(requests.size(), from + operationLimit);
      List<RangeRequest> batch =
          requests.subList(from, to).stream()
              .map(one -> one.setRevision(revision).build())
              .toList();
      List<RangeResponse> answers = together(table, batch);
      log.add(revision, batch, answers);
      found.addAll(answers);
    }
    return found;
  }

  private List<RangeResponse> together(OpenTable table, List<RangeRequest> requests) {
    boolean check = !pinned && !checked.contains(table);
    if (!check && requests.size() == 1) {
      return List.of(etcd.range(requests.get(0)));
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    if (check) {
      txn.addCompare(Requests.changedAt(table.description(), state(table).revision()));
    }
    requests.forEach(request -> txn.addSuccess(Requests.range(request)));
    LastSeen seen = table.seen();
    TxnResponse response = etcd.repeatable(txn.build());
    // The known description must not be newer than the revision being read, because an index may
    // still have been incomplete at that revision.
    boolean later = revision != 0 && state(table).revision() > revision;
    boolean outdated = later || seen.showsRestore(response.getHeader());
    if (!response.getSucceeded() || (check && outdated)) {
      throw new Conflict("the description of " + table.model().name());
    }
    checked.add(table);
    cluster = response.getHeader().getClusterId();
    if (revision == 0) {
      revision = response.getHeader().getRevision();
      table.seenAt(revision);
    }
    return response.getResponsesList().stream().map(ResponseOp::getResponseRange).toList();
  }

  private boolean hasSameDescription(OpenTable table) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(table.description()).setRevision(revision).build();
    return pinned
        || etcd.range(request).getKvsList().stream()
            .anyMatch(found -> found.getModRevision() == state(table).revision());
  }

  /** Reads ranges. The first read of a table also fetches its {@link #removals} key. */
  List<RangeResponse> rangesWithRemovals(OpenTable table, List<RangeRequest.Builder> requests) {
    if (requests.isEmpty() || removals.containsKey(table)) {
      return ranges(table, requests);
    }
    List<RangeRequest.Builder> all = new ArrayList<>(requests);
    all.add(RangeRequest.newBuilder().setKey(table.removals()));
    List<RangeResponse> answers = ranges(table, all);
    removals.put(table, answers.get(requests.size()).getKvsList().stream().findFirst());
    return answers.subList(0, requests.size());
  }

  /** Returns the table's removals key as {@link #rangesWithRemovals} has read it. */
  Optional<KeyValue> removals(OpenTable table) {
    return removals.get(table);
  }

  /** Does nothing, because a read-only reader has no commit. */
  @Override
  public void rely(OpenTable table, RangeRequest.Builder request, RangeResponse answer) {}

  @Override
  public List<RangeResponse> keys(OpenTable table, List<ByteString> keys) {
    return ranges(table, keys.stream().map(key -> RangeRequest.newBuilder().setKey(key)).toList());
  }

  /** Counts the keys in some ranges. */
  long count(List<KeyRange> ranges) {
    return query(ranges, KeyRange::counted).stream().mapToLong(RangeResponse::getCount).sum();
  }

  /** Returns the most recently changed key of each range that is not empty. */
  List<KeyValue> newestKeys(List<KeyRange> ranges) {
    return query(ranges, SnapshotReader::newestKey).stream()
        .flatMap(answer -> answer.getKvsList().stream())
        .toList();
  }

  private static RangeRequest.Builder newestKey(KeyRange range) {
    return RangeRequest.newBuilder()
        .setKey(range.from())
        .setRangeEnd(range.to())
        .setKeysOnly(true)
        .setSortTarget(SortTarget.MOD)
        .setSortOrder(SortOrder.DESCEND)
        .setLimit(1);
  }

  /**
   * Sends a request for each range, at the revision of the earlier reads. A range may span tables.
   */
  private List<RangeResponse> query(
      List<KeyRange> ranges, Function<KeyRange, RangeRequest.Builder> request) {
    List<RangeResponse> answers = new ArrayList<>();
    for (int from = 0; from < ranges.size(); from += operationLimit) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (KeyRange range : ranges.subList(from, Math.min(ranges.size(), from + operationLimit))) {
        txn.addSuccess(Requests.range(request.apply(range).setRevision(revision).build()));
      }
      etcd.repeatable(txn.build())
          .getResponsesList()
          .forEach(answer -> answers.add(answer.getResponseRange()));
    }
    return answers;
  }

  @Override
  public TableState state(OpenTable table) {
    return states.computeIfAbsent(table, known);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long cluster() {
    return cluster;
  }

  @Override
  public Map<ByteString, Map<String, Object>> pending(OpenTable table) {
    return Map.of();
  }
}
