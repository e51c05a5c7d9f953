package sh.crit.e2d.ownership.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.ownership.record.OwnerProtocol;
import sh.crit.e2d.ownership.record.OwnerRecord;

/** A backup store. It keeps the history's last backup, and the last diverged one of each node. */
final class Store {
  String url;
  Optional<OwnerRecord> record = Optional.empty();
  Optional<Backup> head = Optional.empty();
  Map<String, Backup> diverged = Map.of();
  boolean conditional = true;

  boolean lostRecord;

  /** Whether the record was lost while it was the only trace of its owner. */
  boolean lostUnbackedOwner;

  /**
   * @param writes one letter per write
   */
  record Backup(OwnerRecord.History history, String writes, DivergedSource source, long millis) {}

  Optional<OwnerRecord.History> history() {
    return head.map(Backup::history);
  }

  long timeline() {
    return history().map(OwnerRecord.History::timeline).orElse(1L);
  }

  boolean has(String writes) {
    return Stream.concat(head.stream(), diverged.values().stream())
        .anyMatch(backup -> backup.writes().equals(writes));
  }

  boolean hasLaterData() {
    Backup last = head.orElseThrow();
    return diverged.values().stream()
        .anyMatch(backup ->
            backup.millis() >= last.millis()
                && backup
                    .source()
                    .hasOwnersWrites(
                        backup.history().cluster(), backup.history().timeline(), last.history()));
  }

  void addDiverged(Backup backup) {
    Map<String, Backup> all = new HashMap<>(diverged);
    all.put(backup.source().address(), backup);
    diverged = Map.copyOf(all);
  }

  void loseRecord() {
    lostRecord = true;
    lostUnbackedOwner |=
        history().filter(h -> h.cluster().isSame(record.orElseThrow().owner())).isEmpty();
    record = Optional.empty();
  }

  /** Opens the record for a node whose first read returns {@code first}, which may be stale. */
  OwnerProtocol.Ledger open(Optional<OwnerRecord> first, boolean dropsWrites, boolean reachable) {
    return new OwnerProtocol.Ledger() {
      private Optional<OwnerRecord> read = first;
      private boolean stale = true;

      @Override
      public Optional<OwnerRecord> read() throws E2dException {
        if (!reachable) {
          throw new E2dException(ErrorCode.UNREACHABLE, "check", url, "is down");
        }
        read = stale ? first : record;
        stale = false;
        return read;
      }

      @Override
      public Optional<OwnerRecord.History> history() {
        return Store.this.history();
      }

      @Override
      public void write(OwnerRecord next) throws E2dException {
        if (conditional && !read.equals(record)) {
          throw new E2dException(ErrorCode.PRECONDITION_FAILED, "check", url, "changed");
        }
        record = dropsWrites ? record : Optional.of(next);
      }
    };
  }
}
