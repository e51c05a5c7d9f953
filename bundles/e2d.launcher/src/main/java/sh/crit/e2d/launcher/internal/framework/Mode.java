package sh.crit.e2d.launcher.internal.framework;

/** What e2d runs as. Each mode has a feature file of its name in features/modes. */
public enum Mode {
  /** Runs its own etcd. */
  NODE,
  /** Looks after an etcd that somebody else runs. */
  COMPANION,
  /** Runs one command that reads a file or a store. */
  STANDALONE
}
