package sh.crit.e2d.etcd.restore.internal.writer;

import java.util.function.DoubleConsumer;

/** Reports progress to a listener in steps of one percent. The reported share never decreases. */
final class ProgressReporter {
  private final DoubleConsumer listener;
  private double reportedShare;

  ProgressReporter(DoubleConsumer listener) {
    this.listener = listener;
  }

  void reach(long done, long all) {
    double share = (double) done / all;
    if (share >= reportedShare + 0.01) {
      reportedShare = share;
      listener.accept(share);
    }
  }
}
