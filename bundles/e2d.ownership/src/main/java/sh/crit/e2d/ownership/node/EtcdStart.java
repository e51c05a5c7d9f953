package sh.crit.e2d.ownership.node;

/**
 * How etcd was last started without a running quorum. If the store later shows a successor, the
 * time tells whether the cluster had been replaced before it started.
 */
public sealed interface EtcdStart {

  /** The store allowed the start, or has named the cluster as its owner since. */
  record Confirmed() implements EtcdStart {}

  /** A directory allowed the start, but it may have been only an empty mount point. */
  record OnDirectory(long millis) implements EtcdStart {}

  /** The store had not answered. */
  record Unchecked(long millis) implements EtcdStart {}

  /**
   * The launcher or the other members started the cluster unchecked, at an unknown time. The start
   * counts as later than any replacement.
   */
  record Undated() implements EtcdStart {}

  default boolean isUnchecked() {
    return this instanceof Unchecked || this instanceof Undated;
  }

  /** Whether etcd may have been started after the given time of this node's wall clock. */
  default boolean isAfter(long time) {
    return switch (this) {
      case Confirmed _ -> false;
      case OnDirectory start -> start.millis() > time;
      case Unchecked start -> start.millis() > time;
      case Undated _ -> true;
    };
  }
}
