package sh.crit.e2d.snapshot.internal.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.ownership.record.Partner;
import sh.crit.e2d.snapshot.internal.schedule.SnapshotTurn;

/**
 * Whether a store is a node's first or second, and all that the backups in the two share.
 * Thread-safe.
 */
public final class StoreSlot {
  private final boolean second;
  private final String partnerUrl;
  private final SnapshotTurn turn;
  private volatile Optional<StoreSlot> other = Optional.empty();
  private volatile Supplier<Optional<Partner.Sighting>> sighting = Optional::empty;
  private volatile BooleanSupplier encrypted = () -> false;

  private StoreSlot(boolean second, String partnerUrl, SnapshotTurn turn) {
    this.second = second;
    this.partnerUrl = partnerUrl;
    this.turn = turn;
  }

  /** Returns the slot of a node's only store. */
  public static StoreSlot only() {
    return new StoreSlot(false, "", new SnapshotTurn());
  }

  /** Returns the slots of two stores, the first one first. */
  public static List<StoreSlot> pair(String firstUrl, String secondUrl) {
    SnapshotTurn turn = new SnapshotTurn();
    StoreSlot first = new StoreSlot(false, secondUrl, turn);
    StoreSlot second = new StoreSlot(true, firstUrl, turn);
    first.other = Optional.of(second);
    second.other = Optional.of(first);
    return List.of(first, second);
  }

  public boolean isSecond() {
    return second;
  }

  /** The URL of the other store; empty if there is none. */
  public String partnerUrl() {
    return partnerUrl;
  }

  /** The configuration key that names the store. */
  public String key() {
    return second ? "snapshot.secondary" : "snapshot.file";
  }

  /** Returns this store's instance of a local file that each store needs. */
  public Path own(Path file) {
    return second ? NodeFiles.ofSecondStore(file) : file;
  }

  public SnapshotTurn turn() {
    return turn;
  }

  /** Sets the source of what the other store's protocol gets to know of this store's owner. */
  public void showOwner(Supplier<Optional<Partner.Sighting>> source) {
    sighting = source;
  }

  /** Sets the source of whether this store's newest backup is encrypted. */
  public void showEncryption(BooleanSupplier source) {
    encrypted = source;
  }

  /** Returns the other store, as it was last seen. */
  public Partner partner() {
    return new Partner(
        Partner.nameOf(partnerUrl), second, other.flatMap(slot -> slot.sighting.get()));
  }

  public boolean isPartnerEncrypted() {
    return other.filter(slot -> slot.encrypted.getAsBoolean()).isPresent();
  }
}
