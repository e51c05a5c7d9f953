package sh.crit.e2d.keyspace.internal.undelete;

import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * The kinds of Kubernetes objects that represent data outside of etcd. Each constant is a pair of a
 * volume and its claim, such as a PV and its PVC. Unless the volume's policy is Retain, its data is
 * erased when the claim is missing, has another UID or refers to another volume.
 */
enum Storage {
  VOLUME(
      "persistentvolumes",
      "persistentvolumeclaims",
      "spec:2.claimRef:4",
      "spec:2.persistentVolumeReclaimPolicy:5",
      "spec:2.volumeName:3"),
  SNAPSHOT(
      "volumesnapshotcontents.snapshot.storage.k8s.io",
      "volumesnapshots.snapshot.storage.k8s.io",
      "spec.volumeSnapshotRef",
      "spec.deletionPolicy",
      "status.boundVolumeSnapshotContentName"),
  GROUP_SNAPSHOT(
      "volumegroupsnapshotcontents.groupsnapshot.storage.k8s.io",
      "volumegroupsnapshots.groupsnapshot.storage.k8s.io",
      "spec.volumeGroupSnapshotRef",
      "spec.deletionPolicy",
      "status.boundVolumeGroupSnapshotContentName");

  /** The claim that a volume is bound to. */
  record Binding(KubernetesKey claim, String uid) {}

  private final String volumes;
  private final String claims;
  private final String claimPath;
  private final String policyPath;
  private final String volumePath;

  Storage(String volumes, String claims, String claimPath, String policyPath, String volumePath) {
    this.volumes = volumes;
    this.claims = claims;
    this.claimPath = claimPath;
    this.policyPath = policyPath;
    this.volumePath = volumePath;
  }

  static boolean isVolume(KubernetesKey id) {
    return ofVolume(id).isPresent();
  }

  static boolean isClaim(KubernetesKey id) {
    return ofClaim(id).isPresent();
  }

  static boolean isEither(KubernetesKey id) {
    return isVolume(id) || isClaim(id);
  }

  /**
   * Returns the claim that a volume is bound to. Empty if the object is not a volume, is unbound,
   * is encrypted, or is only reserved for a claim by name.
   */
  static Optional<Binding> binding(ApiObject volume) {
    return ofVolume(volume.id())
        .map(kind -> {
          Fields claim = volume.fields().first(kind.claimPath);
          return new Binding(
              volume.id().other(kind.claims, claim.text("namespace:2"), claim.text("name:3")),
              claim.text("uid:4"));
        })
        .filter(binding -> !binding.uid().isEmpty());
  }

  /** The key of the volume that a claim refers to. */
  static Optional<Bytes> volumeOf(ApiObject claim) {
    return ofClaim(claim.id())
        .map(kind -> claim.id().other(kind.volumes, "", claim.fields().text(kind.volumePath)))
        .filter(volume -> !volume.name().isEmpty())
        .map(KubernetesKey::key);
  }

  /** Whether an object is a volume whose data may be erased when its claim is deleted. */
  static boolean erases(ApiObject volume) {
    return ofVolume(volume.id())
        .filter(kind -> !volume.fields().text(kind.policyPath).equals("Retain"))
        .isPresent();
  }

  static String phase(ApiObject volumeOrClaim) {
    return volumeOrClaim.fields().text("status:3.phase:1");
  }

  private static Optional<Storage> ofVolume(KubernetesKey id) {
    return Stream.of(values()).filter(kind -> kind.volumes.equals(id.resource())).findAny();
  }

  private static Optional<Storage> ofClaim(KubernetesKey id) {
    return Stream.of(values()).filter(kind -> kind.claims.equals(id.resource())).findAny();
  }
}
