package sh.crit.e2d.etcd.restore.internal.writer;

import java.util.function.DoubleConsumer;

/** Tells a listener of each further hundredth of some work. It never goes back. */
final class ShareDone {
  private final DoubleConsumer listener;
  private double told;

  ShareDone(DoubleConsumer listener) {
    this.listener = listener;
  }

  void reach(long done, long all) {
    double share = (double) done / all;
    if (share >= told + 0.01) {
      told = share;
      listener.accept(share);
    }
  }
}
