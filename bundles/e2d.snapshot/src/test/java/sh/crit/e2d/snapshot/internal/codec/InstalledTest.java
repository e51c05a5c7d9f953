package sh.crit.e2d.snapshot.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledTest {
  private static final String HOME = "e2d.home";

  @TempDir Path home;

  @BeforeEach
  void install() {
    System.setProperty(HOME, home.toString());
  }

  @AfterEach
  void uninstall() {
    System.clearProperty(HOME);
  }

  @Test
  void aLibraryIsFoundForThisMachineAlone() throws Exception {
    assertEquals(Optional.empty(), ZstdLibrary.library("zstd"));
    write("other");
    assertEquals(Optional.empty(), ZstdLibrary.library("zstd"));
    assertEquals(Optional.of(write(System.getProperty("os.arch"))), ZstdLibrary.library("zstd"));
    System.clearProperty(HOME);
    assertEquals(Optional.empty(), ZstdLibrary.library("zstd"));
  }

  private Path write(String cpu) throws Exception {
    Path directory = Files.createDirectories(home.resolve("lib/native").resolve(cpu));
    return Files.writeString(directory.resolve(System.mapLibraryName("zstd")), "no library");
  }
}
