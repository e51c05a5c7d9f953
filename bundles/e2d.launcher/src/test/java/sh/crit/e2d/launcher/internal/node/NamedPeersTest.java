package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** The bundles for discovery are on the class path here. */
class NamedPeersTest {
  private static final List<HostPort> MEMBERS =
      List.of(new HostPort("127.0.0.1", 7981), new HostPort("127.0.0.3", 7980));

  @TempDir Path dir;

  private boolean namesOnlyMembers(String discovery) throws Exception {
    String text = "host: 127.0.0.2\ndiscovery: {" + discovery + "}";
    LoadResult read =
        new ConfigurationLoader(Set.of())
            .load(new ConfigurationSource.StandardInput(text), Map.of());
    return new NamedPeers(InstallLayout.at(dir), "1", read.configuration()).areOnly(MEMBERS);
  }

  private boolean inFile(String lines) throws Exception {
    Path file = Files.writeString(dir.resolve("peers"), lines);
    Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
    return namesOnlyMembers("type: file, matches: {path: '" + file + "'}");
  }

  @Test
  void aStaticListMayNameSomeMembersInAnyFormButNobodyElse() throws Exception {
    assertTrue(namesOnlyMembers("initialPeers: ['localhost:7981', 127.0.0.2]"));
    assertFalse(namesOnlyMembers("initialPeers: ['127.0.0.1:7981', 127.0.0.3, 127.0.0.4]"));
    assertFalse(namesOnlyMembers("initialPeers: [127.0.0.1, 127.0.0.3]"));
  }

  @Test
  void aFileMustNameAllOtherMembersAndNobodyElse() throws Exception {
    assertTrue(inFile("127.0.0.1:7981\n127.0.0.2\n127.0.0.3\n"));
    assertFalse(inFile("127.0.0.2\n127.0.0.3\n"));
    assertFalse(inFile("127.0.0.1:7981\n127.0.0.3\n127.0.0.4\n"));
    assertFalse(inFile("127.0.0.1:7981\n127.0.0.3\nno address\n"));
  }

  @Test
  void aPluginMayHaveReplacedTheBundle() throws Exception {
    Files.createFile(Files.createDirectory(dir.resolve("plugins")).resolve("any.jar"));
    assertFalse(inFile("127.0.0.1:7981\n127.0.0.3\n"));
  }

  @Test
  void eachProviderExists() throws ReflectiveOperationException {
    for (String name : NamedPeers.PROVIDERS.values()) {
      assertInstanceOf(DiscoveryProvider.class, Class.forName(name).getConstructor().newInstance());
    }
  }
}
