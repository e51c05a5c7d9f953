package sh.crit.e2d.launcher.internal.framework;

/** The modes in which e2d runs. Each mode has a feature file of the same name in features/modes. */
public enum Mode {
  /** Runs its own etcd. */
  NODE,
  /** Runs alongside an externally managed etcd. */
  COMPANION,
  /** Runs one command that reads a file or a backup store, without a node. */
  STANDALONE
}
