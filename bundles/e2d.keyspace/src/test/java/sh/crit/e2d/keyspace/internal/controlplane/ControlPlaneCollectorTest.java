package sh.crit.e2d.keyspace.internal.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;

class ControlPlaneCollectorTest {
  private SampleMachine machine;

  @BeforeEach
  void create(@TempDir Path root) {
    machine = new SampleMachine(root);
  }

  @Test
  void followsTheManifestAndOmitsLogsAndBackups() throws IOException {
    machine.installKubeadm("/opt/pki");
    machine.write("/etc/kubernetes/manifests/etcd-backup.yaml", "a static pod");
    ControlPlaneFiles before = machine.collect("kubeadm");
    assertSaved(
        before,
        "opt/pki/sa.key",
        "srv/keys/encryption.yaml",
        "etc/kubernetes/manifests/etcd-backup.yaml");
    for (String name :
        List.of(
            "tmp/a/db",
            "a.log",
            "a.log.1",
            "pki.bak/ca.key",
            "etcd-backups/a",
            "admin.conf.12.2026-01-01@10:00:00~",
            "audit/events.json",
            "audit/events-2026-01-01T10-00-00.000.json")) {
      machine.write("/etc/kubernetes/" + name, "x");
    }
    assertEquals(before, machine.collect("/etc/kubernetes/manifests/etcd.yaml"));
  }

  @Test
  void keepsManifestsThatWereMovedAway() throws IOException {
    machine.installKubeadm("/opt/pki");
    ControlPlaneFiles before = machine.collect("systemd");
    Files.move(machine.at(KubeadmLayout.MANIFESTS), machine.at("/stopped"));
    assertEquals(before, machine.collect("systemd"));
  }

  @Test
  void recognizesKubesprayAndFollowsItsLink() throws IOException {
    machine.installKubeadm("/etc/kubernetes/ssl");
    machine.write("/etc/ssl/etcd/ssl/ca.pem", "x");
    Files.createSymbolicLink(machine.at(SampleMachine.PKI), Path.of("ssl"));
    Files.createSymbolicLink(machine.at("/etc/kubernetes/loop"), Path.of("."));
    Files.createSymbolicLink(machine.at("/etc/kubernetes/dangling"), Path.of("none"));
    ControlPlaneFiles saved = machine.collect("/etc/etcd.env");
    assertEquals("kubespray", saved.system());
    assertSaved(
        saved, "etc/kubernetes/pki/ca.key", "etc/kubernetes/ssl/ca.key", "etc/ssl/etcd/ssl/ca.pem");
  }

  @Test
  void omitsTheAddOnsOfKubesprayUnlessTheyAreListed() throws IOException {
    machine.installKubeadm("/etc/kubernetes/ssl");
    String large = "x".repeat(2 << 20);
    machine.write("/etc/kubernetes/addons/gateway_api/experimental-install.yaml", large);
    machine.write("/etc/kubernetes/kdd-crds.yml", large);
    assertEquals(List.of(), machine.collect("kubespray").problems());
    assertEquals(1, machine.collect("kubespray", "/etc/kubernetes/addons").problems().size());
  }

  @Test
  void readsTheTokenFromTheLastDataDir() throws IOException {
    machine.write(
        "/etc/rancher/rke2/config.yaml",
        "data-dir: /first\nkube-apiserver-arg: encryption-provider-config=/enc");
    machine.write(
        "/etc/rancher/rke2/config.yaml.d/50.yaml",
        "{\n\t\"data-dir\":\t\"/data/\",\n\t\"kube-apiserver-arg+\":[\"v=2\"]}");
    machine.write("/data/server/token", "x");
    machine.write("/enc", "x");
    assertSaved(machine.collect("RKE2"), "data/server/token", "enc");
    assertEquals("rke2", machine.collect("systemd").system());
  }

  @Test
  void savesOnlyTheExtraPathsOfAPlainEtcd() throws IOException, InterruptedException {
    machine.write("/app/a.log", "x");
    machine.write("/app/line\nbreak", "x");
    assertEquals(
        0,
        new ProcessBuilder(
                "mkfifo", machine.at("/app/fifo").toString(), machine.at("/fifo").toString())
            .start()
            .waitFor());
    ControlPlaneFiles saved = machine.collect("systemd", "/app", "/fifo", "/none");
    assertEquals("", saved.system());
    assertEquals(Set.of("app/a.log"), saved.files().keySet());
    assertEquals(
        List.of(
            "/app/line?break was not saved: its name has an unsupported character",
            "/fifo was not saved: it is not a regular file",
            "/none was not saved: it does not exist, is a broken link, or is not mounted"),
        saved.problems());
  }

  @Test
  void refusesLargeFilesByNameAndStillSavesTheKeys() throws IOException {
    machine.installKubeadm(SampleMachine.PKI);
    for (int i = 10; i <= 26; i++) {
      machine.write("/etc/kubernetes/" + i, "x".repeat((1 << 20) + (i == 10 ? 1 : 0)));
    }
    assertEquals(
        List.of(
            "/etc/kubernetes/10 was not saved: it is larger than 1 MiB",
            "/etc/kubernetes/26 was not saved: the files are larger than 16 MiB in total"),
        machine.collect("kubeadm").problems());
  }

  @Test
  void refusesTooManyFiles() throws IOException {
    for (int i = 1000; i <= 3000; i++) {
      machine.write("/app/" + i, "");
    }
    assertEquals(
        List.of("/app/3000 was not saved: there are more than 2,000 files"),
        machine.collect("", "/app").problems());
  }

  @Test
  void returnsNoPartialResultAfterAnInterrupt() {
    Thread.currentThread().interrupt();
    assertThrows(CancellationException.class, () -> machine.collect("kubeadm"));
    assertTrue(Thread.interrupted());
  }

  private static void assertSaved(ControlPlaneFiles saved, String... names) {
    assertEquals(List.of(), saved.problems());
    assertTrue(
        saved.files().keySet().containsAll(List.of(names)), saved.files().keySet().toString());
  }
}
