package sh.crit.e2d.keyspace.internal.undelete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.ENCRYPTED;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.claim;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.object;
import static sh.crit.e2d.keyspace.internal.undelete.KubernetesBench.ownedBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;

/** No operation makes a controller delete what exists, and the plan names other harm. */
@Tag("long")
class ObjectSafetyTest {
  private static final String SETTINGS = "configmaps/n/settings";
  private static final String MARKED = "'deletionTimestamp':'2026'";
  private static final String OVERWRITE = "--prefix=~ @ --overwrite";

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

  private static void createAgain(String key) {
    k.put(key, object("old", "", ""));
    k.mark();
    k.delete(key);
    k.put(key, object("new", "", ""));
  }

  private static String workload(String spec) {
    return object("w", "", "'spec':{" + spec + "}");
  }

  @Test
  void thePlanNamesEachNewUid() throws E2dException {
    List<String> names = List.of("a", "b", "c", "d", "e");
    names.forEach(name -> k.put("configmaps/n/" + name, object("old" + name, "", "")));
    k.mark();
    names.forEach(name -> k.put("configmaps/n/" + name, object("new" + name, "", "")));
    String plan = k.plan(OVERWRITE);
    names.forEach(name -> k.assertSays(plan, "changes the UID of «~configmaps/n/" + name + "»"));
    assertFalse(plan.contains("no other key is changed"), plan);
  }

  @Test
  void anOwnerKeepsItsUidAlsoIfItsDependentCameAfterThePlan() throws E2dException {
    createAgain(SETTINGS);
    k.plan(OVERWRITE);
    k.put("x.io/widgets/n/w", object("w", ownedBy("ConfigMap", "settings", "new"), ""));
    k.assertSays(
        assertThrows(E2dException.class, () -> k.prepare(OVERWRITE, true)).getMessage(),
        "would delete «~x.io/widgets/n/w»");
  }

  @Test
  void anOwnerOfTheWholeClusterIsFollowedIntoAllNamespaces() {
    createAgain("x.io/tenants/t");
    k.put("pods/far/p", object("p", ownedBy("Tenant", "t", "new"), ""));
    k.assertRefused(OVERWRITE, "would delete «~pods/far/p»");
  }

  @Test
  void anOwnerIsFollowedIntoTheRootOfAnotherApiServer() {
    createAgain(SETTINGS);
    String root = k.root;
    k.root = "/aggregated/";
    k.put("pods/n/p", object("p", ownedBy("ConfigMap", "settings", "new"), ""));
    k.root = root;
    k.assertRefused(OVERWRITE, "would delete «/aggregated/pods/n/p»");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "pods|'priority':1|'nodeName':'m'|remove it from its node",
        "services/specs|'type':'ClusterIP'|'type':'LoadBalancer'|delete its load balancer",
        "jobs|'ttlSecondsAfterFinished':5|'parallelism':1|time to live"
      })
  void noPreviousSpecEndsWhatRuns(String resource, String previous, String present, String words) {
    k.put(resource + "/n/w", workload(previous));
    k.mark();
    k.put(resource + "/n/w", workload(present));
    k.assertRefused(OVERWRITE, words);
  }

  @Test
  void aPodAndAnAccountWithATokenKeepTheirUids() {
    createAgain("pods/n/p");
    k.assertRefused(OVERWRITE, "would be killed");
    createAgain("serviceaccounts/n/a");
    k.put(
        "secrets/n/t",
        object("t", "'annotations':{'kubernetes.io/service-account.uid':'new'}", ""));
    k.assertRefused(OVERWRITE, "would delete «~secrets/n/t»");
  }

  @Test
  void anEncryptedObjectMayBelongToAnOwnerThatIsOlder() throws E2dException {
    k.put("secrets/n/before", ENCRYPTED);
    createAgain(SETTINGS);
    k.put("secrets/other/after", ENCRYPTED);
    k.assertSays(k.plan(OVERWRITE), "overwrites 1 key");
    k.put("secrets/n/after", ENCRYPTED);
    k.assertRefused(OVERWRITE, "may delete «~secrets/n/after»");
  }

  @Test
  void anEncryptedOwnerIsKnownByItsKey() throws E2dException {
    k.put("secrets/n/s", ENCRYPTED + 1);
    k.mark();
    k.put("secrets/n/s", ENCRYPTED + 2);
    assertFalse(k.plan(OVERWRITE).contains("UID"));
    k.delete("secrets/n/s");
    k.put("secrets/n/s", ENCRYPTED + 3);
    k.assertSays(k.plan(OVERWRITE), "probably changes the UID of «~secrets/n/s»");
    k.put(SETTINGS, object("c", ownedBy("Secret", "s", "unknown"), ""));
    k.assertRefused(OVERWRITE, "would delete «~" + SETTINGS + "»");
  }

  @Test
  void aLivingObjectGetsNeitherAMarkNorAMissingOwner() {
    for (String meta : List.of(MARKED, ownedBy("Deployment", "gone", "d"))) {
      k.put(SETTINGS, object("c", meta, ""));
      k.mark();
      k.put(SETTINGS, object("c", "", ""));
      k.assertRefused(OVERWRITE, "with a version that Kubernetes");
    }
  }

  @Test
  void noFinalizerIsSetOffAndNoDeletionOfANamespaceIsResumed() throws E2dException {
    String finalizer = "'finalizers':['x.io/drop-database'],";
    k.put("x.io/databases/n/d", object("d", finalizer + ownedBy("Stack", "gone", "s"), ""));
    k.put("namespaces/going", object("g", MARKED, ""), "pods/going/p", object("p", "", ""));
    k.put(SETTINGS, object("c", "", ""));
    k.mark();
    k.delete("x.io/databases/n/d", "namespaces/going", "pods/going/p", SETTINGS);
    k.assertSays(k.plan("--prefix=~ @"), "restores 1 key", "already deleting", "garbage-collect");
    String result = k.run("--prefix=~ @");
    assertEquals(0, k.modified("namespaces/going") + k.modified("x.io/databases/n/d"));
    assertFalse(result.contains("other clients have deleted"), result);
  }

  @Test
  void aDefinitionDoesNotReturnWithoutTheOwnersOfLivingObjects() throws E2dException {
    String definition = "apiextensions.k8s.io/customresourcedefinitions/widgets.x.io";
    k.put(definition, workload("'group':'x.io','names':{'kind':'Widget'}"));
    k.put("x.io/widgets/far/w", object("x", "", ""));
    k.put("pods/far/p", object("p", ownedBy("Widget", "w", "x").replace("v1", "x.io/v1"), ""));
    k.mark();
    k.delete(definition, "x.io/widgets/far/w");
    k.assertRefused("--key=~" + definition + " @", "would delete «~pods/far/p»");
    k.assertSays(k.plan("--prefix=~ --resource=widgets.x.io @"), "restores 2 keys");
  }

  @Test
  void anOwnerWithAnIrregularPluralIsFound() throws E2dException {
    k.put("x.io/redis/n/r", object("r", "", "'apiVersion':'x.io/v1','kind':'Redis'"));
    k.put("statefulsets/n/r", object("s", ownedBy("Redis", "r", "r").replace("v1", "x.io/v1"), ""));
    k.delete("statefulsets/n/r");
    k.assertSays(k.plan("--prefix=~"), "restores 1 key");
  }

  @ParameterizedTest
  @CsvSource({
    "statefulsets,replicas",
    "deployments,revisionHistoryLimit",
    "cronjobs,failedJobsHistoryLimit"
  })
  void noLimitIsLowered(String resource, String limit) throws E2dException {
    k.put(resource + "/n/w", workload("'" + limit + "':2"));
    k.mark();
    k.put(resource + "/n/w", workload("'" + limit + "':1"));
    k.assertSays(k.plan(OVERWRITE), "controllers will act on the previous spec");
    k.put(resource + "/n/w", workload("'" + limit + "':3"));
    k.assertRefused(OVERWRITE, limit + " from 3 to 2");
  }

  @Test
  void aRolloutDoesNotCostTheVolumeOfAPod() {
    k.put("daemonsets/n/w", workload("'template':1"));
    k.mark();
    k.put("daemonsets/n/w", workload("'template':2"));
    k.put("pods/n/p", object("p", ownedBy("DaemonSet", "w", "w"), ""));
    k.put("persistentvolumeclaims/n/c", claim("c", "v", ownedBy("Pod", "p", "p")));
    k.assertRefused(OVERWRITE, "delete «~persistentvolumeclaims/n/c»");
  }

  @Test
  void aSetAndAPodOutsideItsOrdinalsNeverMeet() {
    k.put("statefulsets/n/db", workload("'replicas':2,'ordinals':{'start':1}"));
    k.mark();
    k.delete("statefulsets/n/db");
    k.put("pods/n/db-2", object("p2", "", ""), "pods/n/db-3", object("p3", "", ""));
    k.assertRefused("--prefix=~ @", "would delete «~pods/n/db-3»");
    k.put("statefulsets/n/db", workload("'replicas':3"));
    k.delete("pods/n/db-3");
    k.assertRefused("--key=~pods/n/db-3", "surplus");
  }

  @Test
  void aPodThatWasReplacedDoesNotOustItsSuccessor() throws E2dException {
    String owner = ownedBy("ReplicaSet", "w", "w");
    k.put("replicasets/n/w", workload("'replicas':2"));
    k.put("pods/n/a", object("a", owner, ""), "pods/n/b", object("b", owner, ""));
    k.mark();
    k.delete("pods/n/a", "pods/n/b");
    k.put("pods/n/a", object("a", owner, ""));
    k.assertSays(k.plan("--prefix=~ @"), "restores 1 key");
    k.put("pods/n/c", object("c", owner, ""));
    k.assertRefused("--prefix=~ @", "surplus", "«~pods/n/b»");
    k.put("pods/n/a", object("a", owner, "'status':{}"));
    k.assertSays(k.plan(OVERWRITE), "overwrites 1 key", "skips 1 key");
  }

  @Test
  void aControllerAdoptsOnlyWhatItWillKeep() throws E2dException {
    String selector =
        "'selector':{'matchExpressions':[{'key':'app','operator':'In','values':['a']}]}";
    k.put("replicasets/n/w", workload("'replicas':1," + selector));
    k.put("pods/n/own", object("p", "'labels':{'app':'a'}", ""));
    k.mark();
    k.delete("replicasets/n/w");
    k.put("pods/n/new", object("q", "'labels':{'app':'b'}", ""));
    k.assertSays(k.plan("--prefix=~ @"), "restores 1 key");
    k.put("pods/n/new", object("q", "'labels':{'app':'a'}", ""));
    k.assertRefused("--prefix=~ @", "would adopt «~pods/n/new»");
  }

  @Test
  void anAutoscalerATaintAndASchemaDoNotComeBackAtTheCostOfOthers() {
    String definition = "apiextensions.k8s.io/customresourcedefinitions/widgets.x.io";
    String scaler = "horizontalpodautoscalers/n/h";
    k.put(scaler, workload("'maxReplicas':2,'scaleTargetRef':{'kind':'StatefulSet','name':'db'}"));
    k.put("minions/m", workload("'taints':[{'key':'k','effect':'NoExecute'}]"));
    k.put(definition, workload("'versions':1"));
    k.mark();
    k.delete(scaler);
    k.put("statefulsets/n/db", workload("'replicas':3"), "minions/m", workload(""));
    k.put(definition, workload("'versions':2"), "x.io/widgets/far/w", object("x", "", ""));
    k.assertRefused("--key=~" + scaler, "down to 2");
    k.assertRefused("--key=~minions/m @ --overwrite", "evicts pods");
    k.assertRefused(
        "--key=~" + definition + " @ --overwrite", "drop fields of «~x.io/widgets/far/w»");
  }

  @Test
  void anObjectThatIsCreatedAgainAfterThePlanChangesThePlanOrIsLeft() throws E2dException {
    k.put(SETTINGS, object("old", "", "'data':1"));
    k.mark();
    k.put(SETTINGS, object("old", "", "'data':2"));
    var planned = k.prepare(OVERWRITE, false);
    k.put(SETTINGS, object("old", "", "'data':3"));
    assertEquals(planned.basis(), k.prepare(OVERWRITE, true).basis());
    k.put(SETTINGS, object("new", "", ""));
    assertNotEquals(planned.basis(), k.prepare(OVERWRITE, true).basis());
    k.assertSays(planned.action().run().toString(), "restored 0 keys", "have made unsafe");
  }

  @Test
  void thePlanNamesAddressesPortsAndRetiredKeys() throws E2dException {
    String service =
        workload("'clusterIPs':['10.0.0.1'],'ports':[{'nodePort':0},{'nodePort':30001}]");
    k.put("services/specs/n/a", service, "secrets/n/s", ENCRYPTED);
    k.mark();
    k.delete("services/specs/n/a", "secrets/n/s");
    assertFalse(k.plan("--prefix=~ @").contains("retired"));
    k.put("services/specs/far/b", service, "secrets/far/t", "k8s:enc:kms:v2:vault:abc:def");
    String plan = k.plan("--prefix=~ @");
    k.assertSays(plan, "address «10.0.0.1», which «~services/specs/far/b»", "node port «30001»");
    k.assertSays(plan, "«aesgcm:v1:key1»", "«kms:v2:vault»", "every list of «secrets»");
    assertFalse(plan.contains("«0»"), plan);
  }

  @Test
  void theSafeguardsHoldBelowAnyPrefix() throws E2dException {
    k.put("ranges/serviceips", "k8s\0a", "ipaddresses/10.0.0.1", object("a", "", ""));
    k.put(SETTINGS, object("c", "", ""));
    k.mark();
    k.put("ranges/serviceips", "k8s\0b", "ipaddresses/10.0.0.1", object("b", "", ""));
    k.assertSays(k.plan(OVERWRITE), "writes nothing");
    k.put("namespaces/n", object("ns", MARKED, ""));
    k.delete(SETTINGS);
    k.assertRefused("--key=~" + SETTINGS, "e2d undelete --prefix ~ --namespace n --overwrite");
    k.nextRoot();
    k.assertRefused("--namespace=n", "several API servers");
  }

  @Test
  void keysOfOtherProgramsAreNotJudged() throws E2dException {
    k.put("pods/n/p", "1");
    k.mark();
    k.delete("pods/n/p");
    k.put("pods/n/p", "2");
    k.assertSays(k.run(OVERWRITE), "restored 1 key");
  }
}
