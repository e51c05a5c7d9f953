package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KubeletTest {
  @TempDir Path proc;

  @BeforeEach
  void createOwnProcess() throws IOException {
    Files.createDirectory(proc.resolve("self"));
  }

  private void run(String command) throws IOException {
    Path process = Files.createDirectory(proc.resolve("7"));
    Files.writeString(process.resolve("comm"), command.replaceAll(" .*", "") + "\n");
    Files.writeString(process.resolve("cmdline"), command.replace(' ', '\0') + '\0');
  }

  private long threshold(boolean inPod) {
    return Kubelet.find(proc, inPod).stream()
        .mapToLong(kubelet -> kubelet.threshold(100_000))
        .sum();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vi kubelet | 0",
        "kubelet --config=/missing | 15000",
        "k3s-server | 5000",
        "k3s-agent | 5000",
        "k3s-server --disable-agent | 0",
        "kubelet --kubeconfig=/var/lib/rancher/rke2/agent/kubelet.kubeconfig | 5000",
        "kubelet --eviction-hard=memory.available<1Gi,nodefs.available<7.5%,imagefs.available<2% | 7500",
        "kubelet --eviction-hard nodefs.available<2Ki --eviction-minimum-reclaim=nodefs.available=10% | 2048",
        "kubelet --eviction-hard=nodefs.available<100% | 0",
        "kubelet --eviction-hard=memory.available<500Mi | 0",
        "kubelet --eviction-hard=nodefs.available<much | 15000"
      })
  void readsTheCommandLine(String command, long expected) throws IOException {
    run(command);
    assertEquals(expected, threshold(false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "evictionHard:\n  # imagefs.available: 30%\n  nodefs.inodesFree: 20%\n  nodefs.available: '10%'\n",
        "{\"evictionHard\": {\"nodefs.available\": \"10%\"}, \"other\": {\"nodefs.available\": \"30%\"}}"
      })
  void readsTheConfigurationFile(String content) throws IOException {
    run("kubelet --config " + Files.writeString(proc.resolve("config"), content));
    assertEquals(10_000, threshold(false));
  }

  @Test
  void mergesTheDefaultsIfTheKubeletDoes() throws IOException {
    String content = "evictionHard:\n  nodefs.available: 5%\nmergeDefaultEvictionSettings: true\n";
    run("kubelet --config " + Files.writeString(proc.resolve("config"), content));

    assertEquals(15_000, threshold(false));
  }

  @Test
  void aPodRecognizesK3sByItsMounts() throws IOException {
    assertEquals(15_000, threshold(true));
    Files.writeString(
        proc.resolve("self/mountinfo"), "lowerdir=/var/lib/rancher/k3s/agent/containerd");
    assertEquals(5_000, threshold(true));
  }

  @Test
  void watchesOnlyItsOwnDisks() throws IOException {
    run("kubelet --root-dir=" + proc);
    Kubelet kubelet = Kubelet.find(proc, false).get(0);
    assertTrue(kubelet.watches(proc.resolve("store")));
    assertFalse(kubelet.watches(Path.of("/dev")));
  }
}
