package sh.crit.e2d.db.internal.lock;

import com.google.protobuf.ByteString;
import java.util.Set;
import java.util.function.Consumer;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.lock.Leadership;

/**
 * A lock or leadership that this client holds. Clients queue for it with tickets, which are keys
 * with a lease, and this class wraps the ticket that is first in the queue.
 */
public final class HeldTicket implements Leadership {
  private final String name;
  private final LockTicket ticket;
  private final Set<HeldTicket> all;

  HeldTicket(String name, LockTicket ticket, Set<HeldTicket> all) {
    this.name = name;
    this.ticket = ticket;
    this.all = all;
    all.add(this);
  }

  /** Returns the key that exists as long as the lock is held. */
  public ByteString key() {
    return ticket.key();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long token() {
    return ticket.token();
  }

  @Override
  public boolean isHeld() {
    return ticket.isKept();
  }

  @Override
  public void onLoss(Consumer<String> notice) {
    ticket.onLoss(notice);
  }

  @Override
  public void proclaim(String value) {
    if (!ticket.write(LockService.utf8(name, "the value", value))) {
      throw lost(name);
    }
  }

  /** Returns the exception to throw when a lock is used after it was lost. */
  public static E2dbException lost(String name) {
    return new E2dbException(
        Reason.LOCK_LOST, name, "the lock is no longer held; acquire it again");
  }

  boolean evict(String cause, boolean ask) {
    all.remove(this);
    return ticket.evict(cause, ask);
  }

  @Override
  public void close() {
    all.remove(this);
    ticket.close();
  }
}
