package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.schema.TableState;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;

/** Chooses the indexes and key ranges from which a query reads its rows. */
final class Planner {
  private final OpenTable table;
  private final TableState state;
  private final List<FieldPath> order;

  /**
   * Creates a planner.
   *
   * @param state the state of the table for this read
   * @param order the fields to sort by; empty if any order will do
   */
  Planner(OpenTable table, TableState state, List<FieldPath> order) {
    this.table = table;
    this.state = state;
    this.order = order;
  }

  Plan plan(BoundFilter condition) {
    List<BoundFilter> terms = terms(condition);
    Candidate best = best(terms);
    if (best.score(List.of()) == 0) {
      Optional<Plan> union = union(terms);
      if (union.isPresent()) {
        return union.get();
      }
    }
    return plan(terms, best);
  }

  /** Returns a plan that reads the rows directly, without using an index. */
  Plan withoutIndexes(BoundFilter condition) {
    List<BoundFilter> terms = terms(condition);
    return plan(terms, candidate(Optional.empty(), terms));
  }

  /**
   * Returns the plan that continues after the position where a page ended. An application with
   * other indexes may have read that page. The position is the key of a row or of an index entry,
   * unless the rows were sorted in memory.
   */
  Plan resume(BoundFilter condition, ByteString place) {
    List<BoundFilter> terms = terms(condition);
    Optional<IndexModel> index =
        table.indexes(state).stream()
            .filter(one -> !state.building().contains(one.name()))
            .filter(one -> place.startsWith(table.index(one)))
            .findFirst();
    Plan scan = plan(terms, candidate(index, terms));
    List<KeyRange> ranges = scan.accesses().get(0).ranges();
    if (scan.sort() || ranges.stream().noneMatch(range -> range.holds(place))) {
      return plan(condition).sorted();
    }
    return scan;
  }

  private Plan plan(List<BoundFilter> terms, Candidate best) {
    List<BoundFilter> left = new ArrayList<>(terms);
    left.removeAll(best.used());
    return new Plan(
        List.of(best.access(order)),
        List.copyOf(best.used()),
        new BoundFilter.And(left),
        !best.ordered(order));
  }

  private static List<BoundFilter> terms(BoundFilter condition) {
    if (!(condition instanceof BoundFilter.And and)) {
      return List.of(condition);
    }
    List<BoundFilter> terms = new ArrayList<>();
    and.of().forEach(one -> terms.addAll(terms(one)));
    return List.copyOf(terms);
  }

  private Candidate candidate(Optional<IndexModel> index, List<BoundFilter> terms) {
    return new Candidate(table, state.reading(), index, terms);
  }

  private Candidate best(List<BoundFilter> terms) {
    Candidate best = candidate(Optional.empty(), terms);
    for (IndexModel index : table.model().indexes()) {
      if (!state.building().contains(index.name())) {
        Candidate candidate = candidate(Optional.of(index), terms);
        if (candidate.complete() && candidate.score(order) > best.score(order)) {
          best = candidate;
        }
      }
    }
    return best;
  }

  /** Plans an OR as a union of scans, in which each operand may use its own index. */
  private Optional<Plan> union(List<BoundFilter> terms) {
    for (BoundFilter term : terms) {
      if (term instanceof BoundFilter.Or or && !or.of().isEmpty()) {
        List<Candidate> sides = or.of().stream().map(side -> best(terms(side))).toList();
        if (sides.stream().allMatch(side -> side.score(List.of()) > 0)) {
          return Optional.of(
              new Plan(
                  sides.stream().map(side -> side.access(List.of())).toList(),
                  List.of(or),
                  new BoundFilter.And(terms),
                  true));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * A plan for a query.
   *
   * @param accesses the access paths to read; if there are several, their rows are merged without
   *     duplicates
   * @param used the comparisons that the key ranges already enforce
   * @param left the remaining comparisons, which are evaluated for each row
   * @param sort whether the rows must be sorted in memory
   */
  record Plan(
      List<AccessPath> accesses, List<BoundFilter> used, BoundFilter.And left, boolean sort) {
    Plan sorted() {
      return new Plan(accesses, used, left, true);
    }

    /** Whether the key ranges contain only matching rows, and each of them only once. */
    boolean exact() {
      return left.of().isEmpty() && accesses.size() == 1;
    }
  }
}
