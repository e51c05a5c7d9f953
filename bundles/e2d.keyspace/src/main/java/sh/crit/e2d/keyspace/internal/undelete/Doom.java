package sh.crit.e2d.keyspace.internal.undelete;

/** Why Kubernetes would delete an object, or its data, once it is written. Causes come first. */
enum Doom {
  MARKED("Kubernetes was already deleting in that state", "name an earlier state with --at"),
  OWNERLESS(
      "Kubernetes would collect as garbage, because an owner is missing or goes",
      "select the owners too, or bring them back first"),
  EXPIRED(
      "Kubernetes would delete after ttlSecondsAfterFinished",
      "name a state with --at from before the job ended"),
  NODELESS("Kubernetes would delete, because the node is gone", "bring the node back first"),
  SURPLUS(
      "a controller would count as too many, so that it deletes pods or their claims",
      "keep what runs now, or delete that controller and bring it back too"),
  CONTAINED(
      "Kubernetes would delete with the namespace or definition",
      "name a state with --at from before that deletion"),
  UNCLAIMED(
      "Kubernetes would release and erase, because the claim is missing, is another one or goes",
      "select the claim and its owners too, with an --at at which they existed, or create the volume anew with the policy Retain"),
  ENCRYPTED(
      "Kubernetes may release and erase, because encryption hides whether the claim stays",
      "select all keys of the API server while the claims are absent, or create the volume anew with the policy Retain"),
  UNSETTLED(
      "Kubernetes would erase if its garbage collector still took the claim's owners for deleted",
      "repeat the order with the same state in a minute, when the claim has stayed"),
  DISK_IN_USE(
      "would let Kubernetes erase a disk that another volume has now",
      "keep that volume, or delete it with the policy Retain and repeat the order"),
  RETAINED(
      "would lose the policy Retain, which protects the data now",
      "set the former policy yourself, if you want it");

  private final String reason;
  private final String choices;

  Doom(String reason, String choices) {
    this.reason = reason;
    this.choices = choices;
  }

  /** Continues a sentence that has named the objects and ends with "that". */
  String reason() {
    return reason;
  }

  String choices() {
    return choices;
  }
}
