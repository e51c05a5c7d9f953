package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Preflight.Report;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.testkit.net.FreePorts;

class PreflightTest {
  private static final String IN = "standard input:";

  @TempDir Path directory;
  private Path home;
  private Path dataDir;
  private int client;
  private int peer;
  private int gossip;

  @BeforeEach
  void setUp() throws IOException {
    home = Files.createDirectories(directory.resolve("home"));
    executable(Files.createDirectories(home.resolve("etcd")).resolve("etcd"));
    dataDir = directory.resolve("data");
    client = FreePorts.next();
    peer = FreePorts.next();
    gossip = FreePorts.next();
  }

  private static Path executable(Path file) throws IOException {
    Files.writeString(file, "#!/bin/sh\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    return file;
  }

  private String yaml() {
    return "dataDir: %s\nhost: 127.0.0.1\nclientAddr: 127.0.0.1:%d\npeerAddr: 127.0.0.1:%d\ngossipAddr: 127.0.0.1:%d\n"
        .formatted(dataDir, client, peer, gossip);
  }

  private Report check(String yaml) {
    return new Preflight(Optional.of(home), Map.of("PATH", ""))
        .check(Loading.loaded(yaml, Map.of()));
  }

  private List<String> problems(String yaml) {
    return Loading.lines(check(yaml).problems());
  }

  @Test
  void namesAnOwnHostThatDoesNotResolve() {
    Preflight machine = new Preflight(Optional.of(home), Map.of());
    String lost = yaml().replace("host: 127.0.0.1", "host: no-such-host.invalid");
    assertEquals(
        Optional.empty(), machine.unresolvedName(Loading.loaded(yaml(), Map.of()).configuration()));
    assertEquals(
        Optional.of("no-such-host.invalid"),
        machine.unresolvedName(Loading.loaded(lost, Map.of()).configuration()));
  }

  @Test
  void checksChangeNothing() throws IOException {
    Report report = check(yaml());
    assertEquals(List.of(), report.problems());
    assertEquals(List.of(), report.warnings());
    assertDoesNotThrow(report::require);
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(home), left.toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"etc/e2d.yaml", "etc", "bin/etcd", "bin"})
  void rootValidatesWithoutRunningWhatAnotherUserChose(String given) throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    Path trace = directory.resolve("ran");
    Path program = executable(Files.createDirectory(directory.resolve("bin")).resolve("etcd"));
    Files.writeString(program, "#!/bin/sh\ntouch " + trace + "\necho etcd Version: 3.5.30\n");
    Path file = Files.createDirectory(directory.resolve("etc")).resolve("e2d.yaml");
    Files.writeString(
        file,
        """
        apiVersion: e2d.crit.sh/v1beta1
        dataDir: %s
        host: 127.0.0.1
        listen: {client: '127.0.0.1:%d', peer: '127.0.0.1:%d', gossip: '127.0.0.1:%d', web: off}
        etcd: {binary: %s, flags: {log-level: warn}}
        """
            .formatted(dataDir, client, peer, gossip, program));
    LoadResult.Loaded loaded =
        (LoadResult.Loaded) Loading.loader().load(new ConfigurationSource.File(file), Map.of());
    Preflight machine = new Preflight(Optional.of(home), Map.of("PATH", ""));
    assertEquals(List.of(), machine.validate(loaded, dataDir).warnings());
    Files.delete(trace);

    Files.setAttribute(directory.resolve(given), "unix:uid", 65534);
    Report files = machine.validate(loaded, dataDir);

    assertFalse(Files.exists(trace));
    assertEquals(List.of(), files.problems());

    String said = Loading.lines(files.warnings()).toString();
    assertTrue(said.contains("can change " + directory.resolve(given) + ";"), said);
  }

  @Test
  void theEtcdThatRunsTheDataJudgesTheFlags() throws IOException {
    Path newer = executable(Files.createDirectory(home.resolve("etcd/3.6")).resolve("etcd"));
    Files.writeString(
        newer, "#!/bin/sh\n[ $1 != --enable-v2=false ] || { echo unknown; exit 2; }\n");
    LoadResult.Loaded loaded = Loading.loaded(yaml(), Map.of("E2D_ETCD_FLAGS", "enable-v2=false"));
    Preflight machine = new Preflight(Optional.of(home), Map.of("PATH", ""));
    assertEquals(List.of(), machine.validate(loaded, dataDir).problems());
    assertEquals(1, machine.validate(loaded, dataDir).warnings().size());

    NodeFiles files = new NodeFiles(dataDir);
    Files.createDirectories(files.member());
    Files.createDirectories(files.home());
    for (Path last : List.of(newer, directory.resolve("removed"))) {
      Files.writeString(files.etcdLaunch(), "1 1\n\n" + last + "\nx\netcd Version: 3.6.17\n\n");
      assertEquals(1, machine.validate(loaded, dataDir).problems().size());
      assertEquals(List.of(), machine.check(loaded).problems(), "the node still starts");
    }
  }

  @Test
  void refusesAFileAsDataDir() throws IOException {
    Files.writeString(dataDir, "");
    assertEquals(
        List.of(
            IN
                + "1: dataDir: "
                + dataDir
                + " is not a directory; write an existing directory, or one that can be created"),
        problems(yaml()));
    assertEquals(ErrorCode.STORAGE_UNUSABLE, check(yaml()).problems().get(0).code());
  }

  @Test
  void refusesADataDirBelowAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "");
    dataDir = file.resolve("a/b");
    assertEquals(
        List.of(
            IN
                + "1: dataDir: "
                + dataDir
                + " cannot be created: "
                + file
                + " is not a directory; write another path"),
        problems(yaml()));
  }

  @Test
  void refusesADanglingLinkAsDataDir() throws IOException {
    Files.createSymbolicLink(dataDir, directory.resolve("gone"));
    assertEquals(
        List.of(
            IN
                + "1: dataDir: "
                + dataDir
                + " is a broken link; write an existing directory, or one that can be created"),
        problems(yaml()));
  }

  @Test
  void refusesADataDirThatIsNotWritable() throws IOException {
    Files.createDirectory(dataDir);
    Files.setPosixFilePermissions(dataDir, PosixFilePermissions.fromString("r-x------"));
    assumeFalse(Files.isWritable(dataDir), "the superuser may write everywhere");
    assertEquals(
        List.of(IN + "1: dataDir: " + dataDir + " is not writable for this user; change its owner"),
        problems(yaml()));
  }

  @Test
  void refusesVirtualFileSystems() {
    assumeTrue(Files.isDirectory(Path.of("/proc/self")), "there is no /proc");
    dataDir = Path.of("/proc/e2d");
    assertEquals(
        List.of(
            IN
                + "1: dataDir: /proc/e2d cannot be created: /proc is a virtual file system; write a"
                + " directory on a disk"),
        problems(yaml()));
  }

  @Test
  void warnsIfOthersCanReadTheDataDir() throws IOException {
    Files.createDirectory(dataDir);
    Files.setPosixFilePermissions(dataDir, PosixFilePermissions.fromString("rwxr-xr-x"));
    Report report = check(yaml());
    assertEquals(List.of(), report.problems());
    assertEquals(
        List.of(
            IN
                + "1: dataDir: "
                + dataDir
                + " has the mode rwxr-xr-x and is open to other users; etcd requires rwx------, run chmod 700 on it"),
        Loading.lines(report.warnings()));
  }

  @Test
  void refusesADirectoryThatEveryUserCanWriteTo() throws IOException {
    Files.createDirectory(dataDir);
    Files.setPosixFilePermissions(dataDir, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertEquals(
        List.of(
            IN
                + "1: dataDir: "
                + dataDir
                + " has the mode rwxrwxrwx, so every user can create files there; run chmod 700 on it"),
        problems(yaml()));
  }

  @Test
  void reportsThatThereIsNoEtcd() throws IOException {
    Files.delete(home.resolve("etcd/etcd"));
    assertEquals(
        List.of(
            "standard input: etcd.binary: etcd is neither in "
                + home.resolve("etcd")
                + " nor on PATH; install one, or set etcd.binary to its path"),
        problems(yaml()));
    Path bin = Files.createDirectory(directory.resolve("bin"));
    executable(bin.resolve("etcd"));
    Report found =
        new Preflight(Optional.of(home), Map.of("PATH", "/nowhere::\u0000:" + bin))
            .check(Loading.loaded(yaml(), Map.of()));
    assertEquals(List.of(), found.problems());
  }

  @Test
  void refusesAnUnusableConfiguredEtcd() throws IOException {
    Path plain = Files.writeString(directory.resolve("plain"), "");
    Map<Path, String> wrong =
        Map.of(
            plain,
            "is not executable",
            directory,
            "is a directory",
            directory.resolve("gone"),
            "does not exist");
    wrong.forEach((path, what) ->
        assertEquals(
            List.of(
                IN
                    + "6: etcd.binary: "
                    + path
                    + " "
                    + what
                    + "; write the path of an etcd that this user can execute"),
            problems(yaml() + "etcd: {binary: " + path + "}\n")));
    assertEquals(
        ErrorCode.ETCD_MISSING,
        assertThrows(E2dException.class, check(yaml() + "etcd: {binary: " + plain + "}")::require)
            .code());
  }

  @Test
  void refusesAnotherProgramAsEtcd() throws IOException {
    Path file = directory.resolve("something");
    Map<String, String> wrong =
        Map.of(
            "exit 1",
            "printed nothing and exited with code 1",
            "echo cat 9.1; echo more",
            "printed 'cat 9.1' and exited with code 0",
            "exec yes",
            "printed 'y' and did not exit");
    for (var one : wrong.entrySet()) {
      Files.writeString(executable(file), "#!/bin/sh\n" + one.getKey() + "\n");
      assertEquals(
          List.of(
              IN
                  + "6: etcd.binary: "
                  + file
                  + " is not etcd: called with --version, it "
                  + one.getValue()
                  + "; write the path of an etcd that this user can execute"),
          problems(yaml() + "etcd: {binary: " + file + "}\n"));
    }
    Files.writeString(file, "#!/bin/sh\necho etcd Version: 3.5.1\n");
    assertEquals(List.of(), problems(yaml() + "etcd: {binary: " + file + "}\n"));
  }

  @Test
  void reportsAddressesInUse() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket one = new ServerSocket(client, 1, loopback);
        ServerSocket other = new ServerSocket(gossip, 1, loopback)) {
      assertTrue(one.isBound() && other.isBound());
      assertEquals(
          List.of(
              IN
                  + "3: clientAddr: 127.0.0.1:"
                  + client
                  + " is in use by another process; stop that process, or choose another port",
              IN
                  + "5: gossipAddr: 127.0.0.1:"
                  + gossip
                  + " is in use by another process; stop that process, or choose another port"),
          problems(yaml()));
      assertEquals(ErrorCode.ADDRESS_IN_USE, check(yaml()).problems().get(0).code());
      record(new NodeFiles(dataDir).etcdPid());
      assertEquals(1, problems(yaml()).size(), "etcd's own addresses are etcd's to hold");
    }
  }

  @Test
  void reportsBadAddresses() {
    String yaml =
        "dataDir: %s\nhost: 192.0.2.1\nclientAddr: 192.0.2.1:%d\npeerAddr: no-such-host.invalid:%d\ngossipAddr: :%d\n"
            .formatted(dataDir, client, peer, gossip);
    Report report = check(yaml);
    assertEquals(
        List.of(
            IN
                + "3: clientAddr: 192.0.2.1:"
                + client
                + " is a bad address: it is not on this machine; write one that is, or 0.0.0.0:"
                + client,
            IN
                + "4: peerAddr: no-such-host.invalid is a bad address: it does not resolve; add the name to DNS or /etc/hosts, or write an address of this machine"),
        Loading.lines(report.problems()));
    assertEquals(
        List.of(
            IN
                + "2: host: 192.0.2.1 is not an address of this machine; check that peers can reach this node there"),
        Loading.lines(report.warnings()));
  }

  @Test
  void validationRefusesWhatAStartRefuses() throws IOException {
    String yaml =
        yaml().replace("clientAddr: 127.0.0.1", "clientAddr: 192.0.2.1")
            + "requiredClusterSize: 3\n"
            + "discovery: {initialPeers: [127.0.0.1, no-such-host.invalid]}\n";
    Path database = Files.createDirectories(dataDir.resolve("member/snap")).resolve("db");
    Files.write(database, new byte[1_500_000]);
    LoadResult.Loaded loaded =
        Loading.loaded(yaml, Map.of("E2D_ETCD_FLAGS", "quota-backend-bytes=1MB"));
    Preflight preflight = new Preflight(Optional.of(home), Map.of("PATH", ""));

    Report report = preflight.validate(loaded, dataDir);

    assertEquals(1, report.problems().size());
    assertEquals(preflight.check(loaded).problems(), report.problems());
    String warnings = String.join("\n", Loading.lines(report.warnings()));

    assertTrue(warnings.contains("initialPeers: no-such-host.invalid does not"), warnings);
    assertTrue(warnings.contains("quota-backend-bytes is 976.6 KiB, and the database"), warnings);

    record(new NodeFiles(dataDir).e2dPid());
    assertEquals(report.problems(), preflight.validate(loaded, dataDir).problems());
  }

  private Report change(String yaml, Key<?> key) {
    return new Preflight(Optional.of(home), Map.of())
        .checkChange(
            Optional.of(Loading.loaded(yaml(), Map.of())),
            Loading.loaded(yaml, Map.of()),
            List.of(key),
            dataDir);
  }

  @Test
  void aPortOfTheNodesEtcdIsFreeOnlyForEtcd() throws IOException {
    try (ServerSocket held = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String asClient = yaml().replace(":" + client, ":" + held.getLocalPort());
      String asGossip = yaml().replace(":" + gossip, ":" + held.getLocalPort());
      assertEquals(1, change(asClient, Keys.LISTEN_CLIENT).problems().size());

      record(new NodeFiles(dataDir).etcdPid());

      assertEquals(List.of(), change(asClient, Keys.LISTEN_CLIENT).problems());
      assertEquals(1, change(asGossip, Keys.LISTEN_GOSSIP).problems().size());
    }
  }

  @Test
  void anExistingProblemBlocksOnlyItsOwnKey() throws IOException {
    Files.writeString(dataDir, "");

    Report other = change("name: a\n" + yaml(), Keys.NAME);

    assertEquals(List.of(), other.problems());
    assertTrue(other.warnings().get(0).message().endsWith("fix this before the next start"));
    assertEquals(1, change(yaml(), Keys.DATA_DIR).problems().size());
  }

  @Test
  void refusesAChangeToTheDirectoryOfAnotherNode() throws IOException {
    Path other = directory.resolve("other");
    record(new NodeFiles(other).e2dPid());

    Report report = change(yaml().replace(dataDir.toString(), other.toString()), Keys.DATA_DIR);

    assertEquals(ErrorCode.PRECONDITION_FAILED, report.problems().get(0).code());
  }

  @Test
  void refusesIfAnE2dRunsAlready() throws IOException {
    record(new NodeFiles(dataDir).e2dPid());
    assertEquals(
        List.of(
            IN
                + "1: dataDir: "
                + dataDir
                + " is used by another e2d that is already running, pid "
                + ProcessHandle.current().pid()
                + "; stop that one first, or write another directory"),
        problems(yaml()));
  }

  @Test
  void ignoresRecordsOfEndedProcesses() throws IOException {
    Path file = new NodeFiles(dataDir).e2dPid();
    Files.createDirectories(file.getParent());
    new ProcessRecord(ProcessHandle.current().pid(), "another boot", "java").write(file);
    assertFalse(problems(yaml()).stream().anyMatch(line -> line.contains("already running")));
  }

  @Test
  void throwsSeveralProblemsAsOneException() throws IOException {
    Files.delete(home.resolve("etcd/etcd"));
    Files.writeString(dataDir, "");
    E2dException thrown = assertThrows(E2dException.class, check(yaml())::require);
    assertEquals(ErrorCode.BAD_CONFIGURATION, thrown.code());
    assertEquals(2, thrown.getMessage().lines().count());
  }

  /** This process stands in for an e2d process. */
  private static void record(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.setPosixFilePermissions(
        file.getParent().getParent(), PosixFilePermissions.fromString("rwx------"));
    ProcessRecord.of(ProcessHandle.current().pid()).orElseThrow().write(file);
  }
}
