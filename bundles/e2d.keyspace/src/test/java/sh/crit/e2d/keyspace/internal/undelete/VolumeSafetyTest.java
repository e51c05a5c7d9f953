package sh.crit.e2d.keyspace.internal.undelete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.ENCRYPTED;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.claim;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.object;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.ownedBy;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.volume;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;

/** No operation makes Kubernetes erase a volume. */
@Tag("long")
class VolumeSafetyTest {
  private static final String CLAIM = "persistentvolumeclaims/n/c";
  private static final String VOLUME = "persistentvolumes/v";
  private static final String SET = "statefulsets/n/db";
  private static final String BOUND = volume("c1", "Delete", "Bound");

  @TempDir static Path dir;
  private static KubernetesBench k;

  @BeforeAll
  static void start() throws IOException {
    k = new KubernetesBench(dir);
  }

  @AfterAll
  static void stop() {
    k.close();
  }

  @BeforeEach
  void nextRoot() {
    k.nextRoot();
  }

  private static void putPair(String claimMeta) {
    k.put(VOLUME, BOUND, CLAIM, claim("c1", "v", claimMeta));
    k.mark();
  }

  @Test
  void aClaimThatWasCreatedAgainIsNotReplaced() {
    putPair("");
    k.delete(CLAIM, VOLUME);
    k.put(CLAIM, claim("c2", "v", ""));
    k.assertRefused(
        "--prefix=~ --namespace=n @ --overwrite", "«~" + CLAIM + "»", "omit --overwrite");
    k.assertRefused("--prefix=~ @", "«~" + VOLUME + "»", "release and erase");
  }

  @Test
  void aBindingIsNotTakenBack() {
    k.put(VOLUME, volume("", "Delete", "Available"), CLAIM, claim("c1", "", ""));
    k.mark();
    k.put(VOLUME, BOUND, CLAIM, claim("c1", "v", ""));
    k.assertRefused("--key=~" + CLAIM + " @ --overwrite", "since been bound");
    k.assertRefused("--key=~" + VOLUME + " @ --overwrite", "since been bound");
  }

  @Test
  void aClaimDoesNotReturnToAnOwnerThatItHasLeft() {
    k.put(SET, object("s", "", ""));
    putPair(ownedBy("StatefulSet", "db", "s"));
    k.put(CLAIM, claim("c1", "v", ""));
    k.assertRefused("--prefix=~ @ --overwrite", "lost an owner");
  }

  @Test
  void thePolicyRetainStays() {
    putPair("");
    k.put(VOLUME, volume("c1", "Retain", "Bound"));
    k.assertRefused("--prefix=~ @ --overwrite", "would lose the policy Retain");
  }

  @Test
  void aVolumeAndItsClaimReturnInOneRevisionWhicheverIsSelected() throws E2dException {
    for (String selected : new String[] {VOLUME, CLAIM}) {
      String other = selected.equals(VOLUME) ? CLAIM : VOLUME;
      putPair("");
      k.delete(other, selected);
      k.assertSays(k.plan("--key=~" + selected), "did not select: «~" + other + "»");
      k.assertSays(k.run("--key=~" + selected), "restored 2 keys");
      assertEquals(k.modified(CLAIM), k.modified(VOLUME));
    }
  }

  @Test
  void aClaimThatIsBackAlreadyGetsItsVolume() throws E2dException {
    putPair("");
    k.delete(VOLUME, CLAIM);
    k.put(CLAIM, claim("c1", "v", ""));
    k.assertSays(k.plan("--prefix=~ --namespace=n @"), "restores 1 key: «~" + VOLUME + "»");
  }

  @Test
  void aVolumeThatKubernetesHasErasedDoesNotComeAlong() throws E2dException {
    putPair("");
    k.delete(CLAIM);
    k.put(VOLUME, volume("c1", "Delete", "Released"));
    k.delete(VOLUME);
    k.assertSays(k.plan("--key=~" + CLAIM), "restores 1 key", "has erased the data of 1 key");
  }

  @Test
  void aVolumeWaitsForItsOwnedClaimAndStaysAwayIfThatIsCollected() throws E2dException {
    k.put(SET, object("s", "", ""));
    putPair(ownedBy("StatefulSet", "db", "s"));
    k.delete(VOLUME, CLAIM, SET);
    k.assertRefused("--prefix=~persistentvolume @", "an owner is missing", "select the owners");
    k.progress = line -> k.delete(SET);
    k.assertSays(k.run("--prefix=~ @"), "have made unsafe", "«~" + VOLUME + "»");
    assertEquals(0, k.modified(VOLUME));
  }

  @Test
  void aVolumeBelowTwoGenerationsOfOwnersFollowsInASecondRun() throws E2dException {
    k.put(
        "configmaps/n/top",
        object("top", "", ""),
        SET,
        object("s", ownedBy("ConfigMap", "top", "top"), ""));
    putPair(ownedBy("StatefulSet", "db", "s"));
    k.delete(VOLUME, CLAIM, SET, "configmaps/n/top");
    String flags = "--prefix=~ --namespace=n @";
    k.assertSays(k.plan(flags), "restores 3 keys", "repeat the command");
    k.assertSays(k.run(flags), "restored 3 keys");
    k.assertSays(k.plan(flags), "restores 1 key: «~" + VOLUME + "»");
  }

  @Test
  void aClaimGoesWithAJobThatHasATimeToLiveAndWithAPodWithoutANode() throws E2dException {
    String ended = "'status':{'conditions':[{'type':'Complete','status':'True'}]}";
    k.put("jobs/n/j", object("j", "", "'spec':{'ttlSecondsAfterFinished':0}," + ended));
    k.put("pods/n/p", object("p", ownedBy("Job", "j", "j"), ""));
    putPair(ownedBy("Pod", "p", "p"));
    k.delete(VOLUME, CLAIM, "pods/n/p", "jobs/n/j");
    String left = "skips 1 key that Kubernetes would release";
    k.assertSays(k.plan("--prefix=~ @"), "ttlSecondsAfterFinished", left);
    k.put("pods/n/p", object("p", "", "'spec':{'nodeName':'gone'}"));
    k.assertSays(k.plan("--prefix=~ @"), left);
    k.put("minions/gone", object("node", "", ""));
    k.assertSays(k.plan("--prefix=~ @"), "restores 3 keys");
  }

  @Test
  void aSuccessorOfTheClaimBetweenConfirmationAndWriteKeepsTheVolumeAway() throws E2dException {
    putPair("");
    k.delete(VOLUME, CLAIM);
    var confirmed = k.prepare("--prefix=~ @", false);
    k.put(CLAIM, claim("c2", "other", ""));
    k.assertSays(confirmed.action().run().toString(), "restored 0 keys", "have made unsafe");
    assertEquals(0, k.modified(VOLUME));
  }

  @Test
  void aDiskThatAnotherVolumeHasNowIsNotClaimedTwice() throws E2dException {
    putPair("");
    k.delete(VOLUME, CLAIM);
    k.put("persistentvolumes/imported", volume("", "Retain", "Available"));
    k.assertSays(k.plan("--prefix=~ @"), "a disk that another volume uses now: «~" + VOLUME + "»");
  }

  @Test
  void aSnapshotIsTreatedLikeAVolume() throws E2dException {
    String snapshot = "snapshot.storage.k8s.io/volumesnapshots/n/s";
    String content = "snapshot.storage.k8s.io/volumesnapshotcontents/x";
    String bound = "'status':{'boundVolumeSnapshotContentName':'x'}";
    String reference = "'volumeSnapshotRef':{'namespace':'n','name':'s','uid':'s1'}";
    k.put(snapshot, object("s1", "", bound));
    k.put(content, object("x", "", "'spec':{'deletionPolicy':'Delete'," + reference + "}"));
    k.mark();
    k.delete(snapshot, content);
    k.assertSays(k.plan("--key=~" + content), "restores 2 keys");
    k.put(snapshot, object("s2", "", ""));
    k.assertRefused("--key=~" + content, "release and erase");
    k.assertRefused("--key=~" + snapshot + " @ --overwrite", "recreated");
  }

  @Test
  void anEncryptedVolumeReturnsOnlyWithTheClaimThatNamesIt() throws E2dException {
    k.put(VOLUME, ENCRYPTED, CLAIM, claim("c1", "v", ""));
    k.mark();
    k.delete(VOLUME, CLAIM);
    k.assertRefused("--key=~" + VOLUME + " @", "encryption hides");
    k.assertSays(k.plan("--key=~" + CLAIM + " @"), "restores 2 keys");
    k.put(CLAIM, claim("c2", "v", ""));
    k.assertRefused("--prefix=~ @", "encryption hides");
  }

  @Test
  void encryptedPairsReturnOnlyAllTogetherAndAreNeverReplaced() throws E2dException {
    k.put(VOLUME, ENCRYPTED, CLAIM, ENCRYPTED);
    k.mark();
    k.put(CLAIM, ENCRYPTED + "changed");
    k.assertRefused("--prefix=~ @ --overwrite", "is encrypted");
    k.delete(VOLUME, CLAIM);
    k.assertSays(k.plan("--prefix=~persistentvolume @"), "skips 1 key", "encryption hides");
    k.assertSays(k.run("--prefix=~ @"), "restored 2 keys");
    assertTrue(k.modified(CLAIM) < k.modified(VOLUME));
    k.delete(VOLUME);
    k.assertRefused("--prefix=~ @", "encryption hides");
  }
}
