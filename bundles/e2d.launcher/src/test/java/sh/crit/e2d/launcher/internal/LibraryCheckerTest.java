package sh.crit.e2d.launcher.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.launcher.internal.framework.TestInstallation;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;

class LibraryCheckerTest {
  @TempDir Path directory;

  /** Problems of discovery must not prevent a cluster's data from being served. */
  @Test
  void nodeWithDataStartsWithoutDiscoveryCredentials() throws Exception {
    TestInstallation nodeService = new TestInstallation(directory.resolve("home"));
    nodeService.bundle(
        "cloud", false, false, "E2D-Discovery-Types", "cloud/tags;needs=*;env=A_TOKEN");
    LibraryChecker checker = new LibraryChecker(nodeService.layout(), Map.of());
    Path data = directory.resolve("data");
    ConfigurationChoice choice =
        new ConfigurationChoice(
            Optional.empty(),
            Optional.of("dataDir: " + data + "\ndiscovery: {type: cloud/tags, matches: {a: b}}"));
    String lacks =
        "standard input:2: discovery.type: cloud/tags needs credentials from the environment; set"
            + " A_TOKEN";

    E2dException refused = assertThrows(E2dException.class, () -> checker.check(choice));
    assertTrue(refused.getMessage().endsWith(lacks), refused.getMessage());

    Files.createDirectories(data.resolve("member/wal"));
    assertEquals(
        lacks + "; the node starts anyway, because it has data",
        new NextStart(nodeService.layout(), Map.of(), choice)
            .validate()
            .warnings()
            .get(0)
            .toString());
  }

  @Test
  void aNodeWithDataStartsWithoutBackupsOnlyIfItHasRejoinedAQuorum() throws Exception {
    TestInstallation nodeService = new TestInstallation(directory.resolve("home"));
    nodeService.bundle("files", false, false, "E2D-Storage-Schemes", "file");
    LibraryChecker checker = new LibraryChecker(nodeService.layout(), Map.of());
    String store = "snapshot: {file: 'file:///backups/etcd.snapshot'}";

    assertFalse(checker.check(choice("")).needsBackups());
    assertTrue(checker.check(choice(store)).needsBackups());

    Files.createDirectories(directory.resolve("data/member/wal"));
    assertTrue(checker.check(choice(store)).needsBackups());

    Path record = checker.check(choice(store)).files().etcdRestart();
    Files.createDirectories(record.getParent());
    Files.createFile(record);
    assertFalse(checker.check(choice(store)).needsBackups());

    Path withoutQuorum = Files.createFile(checker.check(choice(store)).files().etcdFirst());
    assertTrue(checker.check(choice(store)).needsBackups());
    Files.delete(withoutQuorum);

    Path role = checker.check(choice(store)).files().standby();
    Files.createDirectories(role.getParent());
    Files.createFile(role);
    assertTrue(checker.check(choice(store)).needsBackups());
  }

  @Test
  void anEmptyNodeStartsWithoutThePluginOfItsSecondStoreButCannotBeGivenSuchAStore()
      throws Exception {
    TestInstallation nodeService = new TestInstallation(directory.resolve("home"));
    nodeService.bundle("files", false, false, "E2D-Storage-Schemes", "file");
    String stores = "apiVersion: e2d.crit.sh/v1beta1\nsnapshot: {file: '%s', secondary: '%s'}";
    ConfigurationChoice second = choice(stores.formatted("/backups/etcd", "tape://far/etcd"));
    NextStart next = new NextStart(nodeService.layout(), Map.of(), second);

    String warnings = next.validate().warnings().toString();
    assertTrue(warnings.contains("snapshot.secondary: 'tape': no bundle provides it"), warnings);

    ConfigurationSource.Edited edited =
        new ConfigurationSource.Edited(directory.resolve("e2d.yaml"), second.text().orElseThrow());
    String refused = next.after(edited, List.of(Keys.SNAPSHOT_SECONDARY)).problems().toString();
    assertTrue(refused.contains("no installed storage supports"), refused);
    assertFalse(next.after(edited, List.of(Keys.ZONE)).problems().toString().contains("tape"));

    LibraryChecker checker = new LibraryChecker(nodeService.layout(), Map.of());
    ConfigurationChoice first = choice(stores.formatted("tape://far/etcd", "/backups/etcd"));
    assertThrows(E2dException.class, () -> checker.check(first));
  }

  private ConfigurationChoice choice(String line) {
    return new ConfigurationChoice(
        Optional.empty(), Optional.of("dataDir: " + directory.resolve("data") + "\n" + line));
  }
}
