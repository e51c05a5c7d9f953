package sh.crit.e2d.keyspace.internal.undelete;

/**
 * Why Kubernetes would delete an object, or its data, after an undelete has restored it. Among the
 * constants, root causes come before their consequences.
 */
enum DeletionRisk {
  MARKED("Kubernetes was already deleting in that state", "specify an earlier state with --at"),
  OWNERLESS(
      "Kubernetes would garbage-collect, because an owner is missing or being deleted",
      "select the owners too, or restore them first"),
  EXPIRED(
      "Kubernetes would delete after ttlSecondsAfterFinished",
      "set --at to a time before the job finished"),
  NODELESS("Kubernetes would delete, because the node is gone", "restore the node first"),
  SURPLUS(
      "a controller would count as surplus, so it would delete pods or their PVCs",
      "keep what runs now, or delete that controller and restore it too"),
  CONTAINED(
      "Kubernetes would delete with the namespace or definition",
      "set --at to a time before that deletion"),
  UNCLAIMED(
      "Kubernetes would release and erase, because the PVC is missing, was recreated or is being deleted",
      "select the PVC and its owners too, with an --at at which they existed, or recreate the volume with the policy Retain"),
  ENCRYPTED(
      "Kubernetes may release and erase, because encryption hides whether the PVC remains",
      "select all keys of the API server while the PVCs are absent, or recreate the volume with the policy Retain"),
  UNSETTLED(
      "Kubernetes would erase if its garbage collector still considered the PVC's owners deleted",
      "repeat the command with the same state in a minute, if the PVC still exists"),
  DISK_IN_USE(
      "would let Kubernetes erase a disk that another volume uses now",
      "keep that volume, or delete it with the policy Retain and repeat the command"),
  RETAINED(
      "would lose the policy Retain, which protects the data now",
      "set the previous policy yourself, if you want it");

  private final String reason;
  private final String choices;

  DeletionRisk(String reason, String choices) {
    this.reason = reason;
    this.choices = choices;
  }

  /** Returns the reason as a clause that follows "the objects that". */
  String reason() {
    return reason;
  }

  String choices() {
    return choices;
  }
}
