package sh.crit.e2d.report.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Collects diagnostics for support. An OSGi service, registered while e2d.report is active.
 *
 * <p>May be called from any thread.
 */
public interface Reports {
  /**
   * One node's contribution to a report.
   *
   * @param folder the node's folder in the archive; empty if it has contributed nothing
   * @param problems what is missing and why, one line each
   */
  record Share(String node, String folder, List<String> problems) {
    public Share {
      problems = List.copyOf(problems);
    }
  }

  /**
   * Collects diagnostics from all nodes, and writes a zip archive that contains no secrets and no
   * etcd keys or values. Needs no quorum. Blocks until the nodes have answered or timed out, or
   * until the calling thread is interrupted.
   *
   * @param archive the stream to write to; it is closed at the end
   * @return each node's contribution: this node's first, then the others sorted by node name
   */
  List<Share> write(OutputStream archive) throws IOException;
}
