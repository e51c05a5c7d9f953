package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.itests.harness.Distribution;

/** The content of the unpacked appliance. */
class PackageIT {
  @Test
  void includesTheLicensesOfNativeCode() throws IOException {
    for (String name : List.of("zstd", "zstd-jni")) {
      String text = license(name);
      assertTrue(text.contains("Redistribution and use in source and binary forms"), name);
      assertTrue(text.contains("Copyright (c)"), name);
    }
  }

  private static String license(String name) throws IOException {
    return Files.readString(Distribution.home().resolve("licenses/" + name + ".txt"));
  }
}
