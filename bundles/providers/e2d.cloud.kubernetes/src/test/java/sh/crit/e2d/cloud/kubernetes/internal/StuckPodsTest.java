package sh.crit.e2d.cloud.kubernetes.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.Pod;

class StuckPodsTest {
  private static final String PENDING =
      """
      {metadata: {name: etcd-2, namespace: shop},
       spec: {volumes: [
         {name: tmp},
         {name: backups, persistentVolumeClaim: {claimName: backups-of-etcd-2}},
         {name: data, persistentVolumeClaim: {claimName: data-etcd-2}}]},
       status: {conditions: [
         {type: PodScheduled, status: 'False', lastTransitionTime: '1970-01-01T00:00:00Z',
          message: '2 node(s) had volume node affinity conflict. preemption: not helpful.'}]}}
      """;
  private static final String TERMINATING =
      """
      {metadata: {name: etcd-2, deletionTimestamp: '1970-01-01T00:00:00Z'},
       spec: {nodeName: worker-7}, status: {}}
      """;

  private static List<String> warnings(String pod, int seconds) {
    return StuckPods.warnings(
        List.of(new Gson().fromJson(pod, Pod.class)), Instant.ofEpochSecond(seconds));
  }

  @Test
  void theRemedyForAPendingPodDeletesOnlyItsOwnPvc() {
    String problem = "pod etcd-2 cannot be scheduled (2 node(s) had volume node affinity conflict)";
    assertEquals(
        List.of(
            problem
                + "; only if its volume is permanently lost,"
                + " run kubectl -n shop delete pvc/data-etcd-2 pod/etcd-2"),
        warnings(PENDING, 31));
    assertEquals(List.of(problem), warnings(PENDING.replace("data-etcd-2", "shared"), 31));
  }

  @Test
  void aLackOfCpuIsNoReasonToDeleteAVolume() {
    assertEquals(
        List.of("pod etcd-2 cannot be scheduled (2 Insufficient cpu)"),
        warnings(
            PENDING.replace("node(s) had volume node affinity conflict", "Insufficient cpu"), 31));
  }

  @Test
  void theRemedyForATerminatingPodNamesItsMachine() {
    assertEquals(
        List.of(
            "pod etcd-2 is stuck in Terminating; if its machine is permanently lost,"
                + " run kubectl delete node worker-7"),
        warnings(TERMINATING, 31));
  }

  @Test
  void normalOperationCausesNoWarning() {
    assertEquals(List.of(), warnings(PENDING, 30));
    assertEquals(List.of(), warnings(TERMINATING, 30));
    assertEquals(List.of(), warnings(TERMINATING.replace("deletion", "creation"), 31));
    assertEquals(List.of(), warnings("{metadata: {}, spec: {}, status: {}}", 31));
  }

  @Test
  void anUnreadableTimestampIsIgnored() {
    assertEquals(List.of(), warnings(TERMINATING.replace("1970", "soon"), 31));
  }
}
