package sh.crit.e2d.ownership.check;

/** A deliberate mistake in the code around the module, which the check must catch. */
enum Mistake {
  NONE,
  /** The launcher reads the owner's record, but does not compare it. */
  SKIPS_COMPARISON,
  /** A node does not report its machine, so the cluster ID alone identifies the owner. */
  TRUSTS_CLUSTER_ID,
  /** The owner does not write its answers. */
  NEVER_ANSWERS,
  /** Empty nodes restore as soon as the store is free, without claiming it. */
  RESTORES_WITHOUT_CLAIM,
  /** A node does not compare its data with the backups. */
  OVERLOOKS_ROLLBACK,
  /** A node does not note that it has started etcd without an answer from the store. */
  FORGETS_START,
  /** With two stores, the launcher compares only the first record. */
  STARTS_ON_ONE_RECORD,
  /** With two stores, the node acts on the answer of the first. */
  HEEDS_ONE_STORE,
  /** With two stores, empty nodes do not look for later data in the second. */
  RESTORES_FROM_FIRST_STORE,
  /** The protocols of two stores run without knowing of each other. */
  IGNORES_PARTNER;

  boolean needsTwoStores() {
    return compareTo(STARTS_ON_ONE_RECORD) >= 0;
  }
}
