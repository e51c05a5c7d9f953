package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.txn.OpenTable.Sequence;

/** Builds the etcd transaction that commits an attempt, and interprets etcd's response. */
final class Commit {
  private final Attempt attempt;
  private final Limits limits;

  /** The compares. A set avoids duplicates when a table is in use with several models. */
  private final Set<Compare> compares = new LinkedHashSet<>();

  private final List<RequestOp> success = new ArrayList<>();
  private final List<RequestOp> failure = new ArrayList<>();

  /** One handler for each response of the transaction's failure branch, in the same order. */
  private final List<Consumer<RangeResponse>> verdicts = new ArrayList<>();

  private boolean changed;

  /** Whether an auto-increment number that was about to be assigned already belongs to a row. */
  private boolean numberTaken;

  /** The limits of one transaction. */
  record Limits(int operations, int bytes) {}

  Commit(Attempt attempt, Limits limits) {
    this.attempt = attempt;
    this.limits = limits;
    attempt.guards().forEach(this::guard);
    attempt.tables().forEach(this::table);
    attempt.written().forEach(this::writes);
  }

  /** Whether the commit needs no request to etcd. */
  boolean isEmpty() {
    return success.isEmpty() && attempt.guards().isEmpty();
  }

  private void guard(Attempt.Guard guard) {
    compares.add(Requests.createdAt(guard.key(), guard.born()));
    failure.add(Requests.getKeyOnly(guard.key()));
    verdicts.add(found -> {
      if (found.getKvsCount() == 0 || found.getKvs(0).getCreateRevision() != guard.born()) {
        throw guard.broken();
      }
    });
  }

  private void table(OpenTable table) {
    compares.add(Requests.changedAt(table.description(), attempt.state(table).revision()));
  }

  private void writes(WriteSet writes) {
    OpenTable table = writes.table();
    WriteSet.Effects effects = writes.effects(writes.claims(attempt));
    for (ByteString key : effects.absent()) {
      compares.add(Requests.changedAt(key, 0));
      failure.add(Requests.getKeyOnly(key));
      verdicts.add(found -> requireAbsent(table, writes, key, found));
    }
    success.addAll(writes.operations(effects));
    Sequence sequence = writes.sequence();
    if (sequence != null && writes.last() > sequence.last()) {
      compares.add(Requests.changedAt(table.sequenceKey(), sequence.revision()));
      failure.add(Requests.get(table.sequenceKey()));
      verdicts.add(found -> table.sequence(next(table, sequence, FieldNumbers.sequenceOf(found))));
    }
  }

  /**
   * Returns the auto-increment sequence for the next attempt. If a number was already in use
   * although the sequence is unchanged, some rows predate the sequence. Numbering then continues
   * after the greatest number of any row.
   */
  private Sequence next(OpenTable table, Sequence used, Sequence found) {
    if (found.revision() != used.revision()) {
      return found;
    }
    // Continue from the cached number, which may be higher than the sequence in etcd, so that the
    // rows are not searched for the greatest number twice.
    return numberTaken
        ? new Sequence(Math.max(used.last(), attempt.greatestNumber(table)), used.revision())
        : used;
  }

  /**
   * Checks a key that the commit required to be absent. If the key exists, the caller gets an error
   * only if all other reads of the transaction are current. Otherwise the transaction is retried,
   * because with current data it might not write the row.
   */
  private void requireAbsent(
      OpenTable table, WriteSet writes, ByteString key, RangeResponse found) {
    if (found.getKvsCount() == 0) {
      return;
    }
    boolean row = key.startsWith(table.rows());
    boolean known =
        attempt.read().isEmpty() || found.getKvs(0).getModRevision() <= attempt.revision();
    if (row && writes.numbered(key)) {
      numberTaken = true;
      changed = true;
    } else if (!known) {
      changed = true;
    } else if (row) {
      throw Attempt.duplicate(table, writes.get(key.substring(table.rows().size())).after());
    } else {
      throw new E2dbException(
          Reason.NOT_UNIQUE,
          table.subject(key),
          "another row has this value; choose another, or change that row first");
    }
  }

  /**
   * Builds the request.
   *
   * @throws E2dbException TOO_LARGE
   */
  TxnRequest request(IdempotencyTokens.Token mark, ByteString transaction) {
    TxnRequest request = request(mark, transaction, attempt.read().compares());
    if (mayFitWithFewerCompares(request)) {
      request =
          attempt
              .read()
              .widerCompares(limits.operations() - 1 - compares.size(), compares)
              .map(wider -> request(mark, transaction, wider))
              .orElse(request);
    }
    if (request.getCompareCount() > limits.operations()
        || request.getSuccessCount() > limits.operations()) {
      throw tooLarge(
          "would compare "
              + request.getCompareCount()
              + " keys and change "
              + request.getSuccessCount()
              + ", but etcd accepts "
              + limits.operations()
              + " of each");
    }
    if (request.getSerializedSize() > limits.bytes()) {
      throw tooLarge(
          "has "
              + request.getSerializedSize()
              + " bytes, but etcd accepts "
              + limits.bytes()
              + " (every index stores a copy of the row unless it is declared to store keys)");
    }
    return request;
  }

  private TxnRequest request(
      IdempotencyTokens.Token mark, ByteString transaction, List<Compare> reads) {
    Set<Compare> all = new LinkedHashSet<>(compares);
    all.addAll(reads);
    return TxnRequest.newBuilder()
        .addCompare(Requests.changedAt(mark.key(), mark.revision()))
        .addAllCompare(all)
        .addSuccess(Requests.put(mark.key(), transaction, mark.lease()))
        .addAllSuccess(success)
        .addFailure(Requests.getKeyOnly(mark.key()))
        .addAllFailure(failure)
        .build();
  }

  private boolean mayFitWithFewerCompares(TxnRequest request) {
    boolean tooLarge =
        request.getCompareCount() > limits.operations()
            || request.getSerializedSize() > limits.bytes();
    return tooLarge
        && request.getSuccessCount() <= limits.operations()
        && !attempt.read().isEmpty();
  }

  private E2dbException tooLarge(String what) {
    List<String> tables =
        attempt.tables().stream().map(table -> table.model().name()).distinct().sorted().toList();
    return new E2dbException(
        Reason.TOO_LARGE,
        String.join(", ", tables),
        "the transaction "
            + what
            + "; split it, use the bulk writer if it need not be atomic, or raise"
            + " the limit in etcd and in E2dbConfig.withLimits");
  }

  /** Updates the tables' cached revisions and sequences after a successful commit. */
  void applied(long revision) {
    attempt.tables().forEach(table -> table.seenAt(revision));
    for (WriteSet writes : attempt.written()) {
      if (writes.sequence() != null && writes.last() > writes.sequence().last()) {
        writes.table().sequence(new Sequence(writes.last(), revision));
      }
    }
  }

  /**
   * Finds out why the commit's compares failed. If the method returns normally, the transaction is
   * retried.
   *
   * @throws E2dbException DUPLICATE_KEY or NOT_UNIQUE if a key or a unique value already exists
   */
  void refused(TxnResponse response) {
    List<ResponseOp> answers = response.getResponsesList();
    E2dbException reason = null;
    for (int i = 0; i < verdicts.size(); i++) {
      try {
        verdicts.get(i).accept(answers.get(i + 1).getResponseRange());
      } catch (E2dbException e) {
        reason = reason == null ? e : reason;
      }
    }
    if (reason != null && !changed) {
      throw reason;
    }
  }
}
