package sh.crit.e2d.itests.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Store;

/**
 * A plugin author's machine: a repository with e2d's artifacts of this build, a local repository,
 * and Maven.
 */
final class PluginAuthor implements AutoCloseable {
  private static final Map<String, Class<?>> JARS =
      Map.of(
          "e2d.api", HostPort.class, "e2d.spi", Store.class, "e2d.contracts", StoreContract.class);

  private final Path directory;
  private final LocalRepository local;

  PluginAuthor(Path directory) throws IOException {
    this.directory = directory;
    Path root = Script.root();
    offer("e2d", root.resolve("pom.xml"));
    offer("e2d.bundles", root.resolve("bundles/pom.xml"));
    for (Map.Entry<String, Class<?>> jar : JARS.entrySet()) {
      offer(jar.getKey(), Script.module(jar.getKey()).resolve("pom.xml"));
      offer(jar.getKey(), LocalRepository.jarOf(jar.getValue()));
    }
    local = new LocalRepository(directory.resolve("local"));
  }

  private void offer(String name, Path file) throws IOException {
    String version = LocalRepository.VERSION;
    String kind = file.toString().endsWith(".jar") ? ".jar" : ".pom";
    Path place = directory.resolve("repository/sh/crit/e2d").resolve(name).resolve(version);
    Path target = place.resolve(name + "-" + version + kind);
    Files.createDirectories(place);
    Files.copy(file, target);
    Files.writeString(Path.of(target + ".sha1"), sha1(Files.readAllBytes(file)));
  }

  private static String sha1(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Builds a project. It may need other versions of indirect dependencies than e2d does. */
  BuildRun verify(Path project) throws IOException, InterruptedException {
    return BuildRun.maven(
        project,
        local.directory(),
        List.of(
            // Maven warns if a mirror does not serve the list of its prefixes.
            "-Daether.remoteRepositoryFilter.prefixes=false",
            "-De2d.repository=" + directory.resolve("repository").toUri()));
  }

  @Override
  public void close() throws IOException {
    local.close();
  }
}
