package sh.crit.e2d.config.internal.external;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExternalEtcdFinderTest {
  private static final String UNIT = "/lib/systemd/system/etcd.service";
  private static final String DROP_INS = "/etc/systemd/system/etcd.service.d/";
  private static final String DEBIAN =
      """
      [Service]
      EnvironmentFile=-/etc/default/%p
      Environment=ETCD_NAME=%H "ETCD_DATA_DIR=/var/lib/etcd/default"
      ExecStart=/usr/bin/etcd $DAEMON_ARGS
      """;

  @TempDir Path root;

  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name.substring(1));
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private ExternalEtcd find(String of) {
    return new ExternalEtcdFinder(root).find(of).orElseThrow();
  }

  private void assertFinds(String of, String endpoint, String dataDir) {
    assertEquals(List.of(endpoint), find(of).endpoints());
    assertEquals(Optional.of(Path.of(dataDir)), find(of).dataDir());
  }

  @Test
  void debiansEnvironmentFileOverridesItsUnit() throws IOException {
    write(UNIT, DEBIAN);
    assertFinds("systemd", "http://127.0.0.1:2379", "/var/lib/etcd/default");
    write(
        "/etc/default/etcd",
        "\ufeffETCD_DATA_DIR='/srv/a b'\r\nDAEMON_ARGS=\"--listen-client-urls unix://s:0,http://0.0.0.0:1\"\r\n");
    assertFinds("systemd", "http://127.0.0.1:1", "/srv/a b");
    assertFinds("/etc/default/etcd", "http://127.0.0.1:1", "/srv/a b");
  }

  @Test
  void aShellMayStartEtcd() throws IOException {
    write(
        UNIT,
        """
        [Service]
        WorkingDirectory=/srv
        EnvironmentFile=/etc/etcd/*.conf
        ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) ETCD_KEY_FILE=$N.key /bin/etcd --name=\\"${N}\\""
        """);
    write(
        "/etc/etcd/etcd.conf",
        "N=db\nETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:1\nETCD_ADVERTISE_CLIENT_URLS=\"https://db:1\"");
    assertFinds("systemd", "https://db:1", "/srv/db.etcd");
    assertEquals(Optional.of(Path.of("/srv/db.key")), find("systemd").hostPath("key-file"));
  }

  @Test
  void aConfigurationFileReplacesFlagsAndVariables() throws IOException {
    write(UNIT, DEBIAN.replace("$DAEMON_ARGS", "--max-txn-ops=9 --config-file /etc/etcd.conf"));
    write("/etc/etcd.env", "ETCD_CONFIG_FILE=/etc/etcd.conf\nETCD_MAX_TXN_OPS=9");
    write(
        "/etc/etcd.conf",
        """
        data-dir: /data/etcd
        wal-dir:
        listen-client-urls: "https://192.0.2.1:1,https://127.0.0.1:1"
        quota-backend-bytes: 17179869184
        client-transport-security: {cert-file: /server.crt}
        peer-transport-security: {cert-file: /peer.crt}
        """);
    for (String of : List.of("systemd", "kubespray", UNIT, "/etc/etcd.conf")) {
      assertFinds(of, "https://192.0.2.1:1", "/data/etcd");
      assertEquals(Optional.empty(), find(of).flag("max-txn-ops"));
      assertEquals(Optional.of("17179869184"), find(of).flag("quota-backend-bytes"));
      assertEquals(Optional.of("/server.crt"), find(of).flag("cert-file"));
      assertEquals(Optional.of("/peer.crt"), find(of).flag("peer-cert-file"));
    }
  }

  @Test
  void dropInsApplyByNameAndResetLists() throws IOException {
    write(UNIT, "[Service]\nEnvironmentFile=/overridden");
    write("/etc/systemd/system/etcd.service", "[Service]\nExecStart=etcd --config-file=/gone");
    write(UNIT + ".d/1.conf", "[Service]\nEnvironmentFile=/overridden");
    write(UNIT + ".d/2.conf", "[Service]\nEnvironment=ETCD_DATA_DIR=%S/second");
    write(
        DROP_INS + "1.conf",
        """
        [Service]
        Environment=ETCD_DATA_DIR=/first
        ExecStart=
        ExecStart=etcd \\
        # --data-dir=/comment \\
          --listen-client-urls=http://[::]:1
        """);
    assertFinds("systemd", "http://[::1]:1", "/var/lib/second");
  }

  @Test
  void kubesprayWithoutALocalEtcdFollowsTheApiServer() throws IOException {
    write(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        """
        spec:
          containers:
          - command: [kube-apiserver, "--etcd-servers=https://a:1,https://b:1", --etcd-keyfile=/ssl/k]
            volumeMounts: [{name: ssl, mountPath: /ssl}]
          volumes: [{name: ssl, hostPath: {path: /etc/ssl}}]
        """);
    assertEquals(List.of("https://a:1", "https://b:1"), find("kubespray").endpoints());
    assertEquals(Optional.of(Path.of("/etc/ssl/k")), find("kubespray").hostPath("key-file"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --name=a                      | ETCD_NAME=a           | /srv/a.etcd       | /srv/a.etcd/member/wal
          --wal-dir /fast/wal           | ETCD_DATA_DIR=/data   | /data             | /fast/wal
          --data-dir=data               | ETCD_WAL_DIR=../wal/  | /srv/data         | /wal
          --config-file=/etc/etcd.yaml  | ETCD_WAL_DIR=/ignored | /srv/default.etcd | /srv/log
          """)
  void theUnitAndItsFilesTellWhereTheStateIs(String flags, String variable, Path data, Path wal)
      throws IOException {
    write(
        UNIT,
        "[Service]\nWorkingDirectory=/srv\nEnvironmentFile=/etc/etcd.env\nExecStart=etcd " + flags);
    write("/etc/etcd.env", "ETCD_LISTEN_CLIENT_URLS=http://a:1\n" + variable);
    write("/etc/etcd.yaml", "listen-client-urls: http://a:1\nwal-dir: log");
    for (String of : List.of("systemd", "kubespray")) {
      assertEquals(Optional.of(data), find(of).dataDir());
      assertEquals(Optional.of(wal), find(of).walDir());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --data-dir=/data     | A                | b               | /srv/etcd              | /srv/etcd/member/wal
          --wal-dir=/log/wal   | ETCD_DATA_DIR    | /data           | /srv/etcd              | /fast/wal
          --name=a             | ETCD_WAL_DIR     | /log            | /srv/etcd/a.etcd       | /fast
          --wal-dir=$(BASE)/w  | BASE             | /log            | /srv/etcd/default.etcd | /fast/w
          --wal-dir=/unmounted | ETCD_DATA_DIR    | /data           | /srv/etcd              |
          --wal-dir=/ignored   | ETCD_CONFIG_FILE | /data/etcd.conf | /srv/etcd/d            | /fast/conf
          """)
  void aPodsStateIsFoundOnTheHostWhileItIsStopped(
      String flag, String variable, String value, Path data, Path wal) throws IOException {
    write(
        "/srv/etcd/etcd.conf",
        "{listen-client-urls: 'http://a:1', data-dir: d, wal-dir: /log/conf}");
    write(
        "/etc/kubernetes/stopped/etcd.yaml",
        """
        spec:
          containers:
          - command: [etcd, "--listen-client-urls=http://a:1", "%s"]
            env: [{name: %s, value: %s}]
            workingDir: /data
            volumeMounts: [{name: data, mountPath: /data}, {name: log, mountPath: /log}]
          volumes: [{name: data, hostPath: {path: /srv/etcd}}, {name: log, hostPath: {path: /fast}}]
        """
            .formatted(flag, variable, value));
    assertEquals(Optional.of(data), find("kubeadm").dataDir());
    assertEquals(Optional.ofNullable(wal), find("kubeadm").walDir());
  }

  @Test
  void anAdvertisedLoadBalancerIsNotTheEndpoint() throws IOException {
    write(
        "/etc/etcd.env",
        """
        ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:1
        ETCD_ADVERTISE_CLIENT_URLS=https://balancer:1,https://own:1
        ETCD_INITIAL_ADVERTISE_PEER_URLS=https://own:2
        """);
    assertEquals(List.of("https://own:1"), find("kubespray").endpoints());
  }

  @Test
  void guessesNothing() throws IOException {
    write(UNIT, DEBIAN.replace("=-/", "=/"));
    assertRefused("/etc/default/etcd does not exist");
    write(UNIT, "[Service]\nExecStart=/opt/start-etcd");
    assertRefused(UNIT + " has no readable client URL");
  }

  private void assertRefused(String problem) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> find("systemd")).getMessage();
    assertTrue(message.startsWith(problem), message);
  }

  @Test
  void aNewDropInIsAChangeButAMissingUnitIsNot() throws IOException {
    Path unit = write(UNIT, DEBIAN);
    AtomicInteger changes = new AtomicInteger();
    ExternalEtcdWatch watch =
        new ExternalEtcdWatch(
            "systemd", () -> new ExternalEtcdFinder(root), changes::incrementAndGet);
    write(DROP_INS + "1.conf", "[Service]\nEnvironment=ETCD_DATA_DIR=/new");
    settle(watch);
    assertEquals(1, changes.get());
    Files.delete(unit);
    settle(watch);
    assertEquals(1, changes.get());
    write(UNIT, DEBIAN);
    settle(watch);
    assertEquals(2, changes.get());
  }

  private static void settle(ExternalEtcdWatch watch) {
    for (int i = 0; i < 4; i++) {
      watch.poll();
    }
  }
}
