package sh.crit.e2d.snapshot.internal.osgi;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.store.NodeParts;

/** The backups in one store. Each store has its own threads, which a hanging store may use up. */
final class RunningStore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningStore.class);
  private static final Duration KEY_INTERVAL = Duration.ofSeconds(3);

  final BackupNode node;
  final PeerQuestions traffic;
  final ThreadTiming timing = new ThreadTiming();
  private final Loop rotation =
      new Loop("the rotation of the backup key", Loop.LASTING, LOG::error);

  RunningStore(BackupSettings settings, NodeParts parts) {
    node =
        new BackupNode(
            settings,
            parts,
            Runtime.getRuntime().availableProcessors(),
            timing,
            new SecureRandom());
    traffic = new PeerQuestions(settings.slot().isSecond() ? "secondary-traffic" : "store-traffic");
  }

  /**
   * Starts to follow changes of the backup key.
   *
   * @param ask asks the other nodes for their keys
   */
  void rotate(Supplier<Map<String, String>> ask) {
    rotation.repeatOn(
        timing::after,
        Duration.ZERO,
        () -> {
          node.rotation().turn(ask);
          return KEY_INTERVAL;
        },
        KEY_INTERVAL);
  }

  @Override
  public void close() {
    rotation.close();
    timing.close();
    node.close();
  }
}
