package sh.crit.e2d.testkit.sim.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A node's data directory, which only a wipe destroys. */
public final class EtcdDisk {
  private final List<MemberData> aside = new ArrayList<>();
  private final List<MemberData> lost = new ArrayList<>();
  private MemberData data;
  private MemberData hidden;
  private boolean corrupt;
  private boolean full;
  private boolean misreads;

  public Optional<MemberData> data() {
    return Optional.ofNullable(data);
  }

  void write(MemberData created) {
    data = created;
  }

  /** Copies the data of another disk to this one, which has none. */
  public void copy(EtcdDisk other) {
    data = other.data().map(MemberData::new).orElse(null);
  }

  /** Moves the data aside, where it is kept. */
  public void moveAside() {
    data().ifPresent(aside::add);
    delete();
  }

  /** Loses the data by a hardware fault. */
  public void lose() {
    data().ifPresent(lost::add);
    delete();
  }

  /** Shows an empty mount point instead of the data, which still exists. */
  public void hide() {
    hidden = hidden == null ? data : hidden;
    lose();
  }

  /** Whether data of a cluster exists, even if it is not mounted. */
  public boolean has(long clusterId) {
    return Stream.of(data, hidden).anyMatch(d -> d != null && d.clusterId() == clusterId);
  }

  /** Deletes the data, which is always a violation. */
  public void delete() {
    data = null;
    corrupt = false;
  }

  /** Whether this data is here; for null, whether there is none. */
  @SuppressWarnings("ReferenceEquality")
  public boolean holds(MemberData one) {
    return data == one;
  }

  /** Whether this data is still here, was moved aside, or was lost by a fault. */
  public boolean accountsFor(MemberData one) {
    return data == one || aside.contains(one) || lost.contains(one);
  }

  /** Damages the data, if there is any. */
  public void corrupt() {
    corrupt = data != null;
  }

  public boolean isCorrupt() {
    return corrupt;
  }

  /** Whether the next etcd reads something else than what is there. */
  public void misread(boolean next) {
    misreads = next;
  }

  /** Whether this etcd does; the next one will not. */
  boolean takeMisread() {
    boolean now = misreads && data != null;
    misreads = false;
    return now;
  }

  /** Fills the disk, or frees space. */
  public void fill(boolean all) {
    full = all;
  }

  boolean isFull() {
    return full;
  }
}
