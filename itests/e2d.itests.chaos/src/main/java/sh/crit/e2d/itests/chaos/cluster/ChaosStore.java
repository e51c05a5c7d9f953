package sh.crit.e2d.itests.chaos.cluster;

/** One of the backup stores of a cluster. */
public enum ChaosStore {
  FIRST("snapshot.file", "store"),
  SECOND("snapshot.secondary", "second");

  private final String key;
  private final String folder;

  ChaosStore(String key, String folder) {
    this.key = key;
    this.folder = folder;
  }

  /** Returns the configuration key of its URL. */
  public String key() {
    return key;
  }

  /** Returns the name of its directory, and of each companion's link to that. */
  public String folder() {
    return folder;
  }

  /** Returns its name in reports. */
  public String label() {
    return this == FIRST ? "the first store" : "the second store";
  }
}
