package sh.crit.e2d.desugar;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

class DesugarTest {
  @TempDir Path dir;

  @Test
  void rewrittenClassesComputeWhatTheOriginalsDo() throws Exception {
    URL[] jar = {rewritten("e2d.samples.jar").toUri().toURL()};

    try (URLClassLoader loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
      Object samples = loader.loadClass(Samples.class.getName()).getConstructor().newInstance();

      assertEquals(new Samples().call(), ((Callable<?>) samples).call());
    }
  }

  @Test
  void onlySerializableLambdasAndTextsOfRecordsStayDynamic() throws Exception {
    assertEquals(
        Set.of("altMetafactory get", "bootstrap toString"),
        dynamicCalls(rewritten("e2d.samples.jar")));
  }

  @Test
  void theResultIsReproducible() throws Exception {
    byte[] first = Files.readAllBytes(rewritten("e2d.first.jar"));

    assertArrayEquals(first, Files.readAllBytes(rewritten("e2d.second.jar")));
  }

  @Test
  void leavesTheJarsOfOthersAlone() throws Exception {
    byte[] original = Files.readAllBytes(packed("library.jar"));

    assertArrayEquals(original, Files.readAllBytes(rewritten("library.jar")));
  }

  private Path rewritten(String name) throws IOException {
    Path jar = packed(name);
    Desugar.main(new String[] {dir.toString()});
    return jar;
  }

  private Path packed(String name) throws IOException {
    Path jar = dir.resolve(name);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (Class<?> type : Samples.class.getNestMembers()) {
        ZipEntry entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
        entry.setTime(1_000_000_000_000L);
        out.putNextEntry(entry);
        try (var in = type.getResourceAsStream("/" + entry.getName())) {
          in.transferTo(out);
        }
      }
    }
    return jar;
  }

  private static Set<String> dynamicCalls(Path jar) throws IOException {
    Set<String> calls = new TreeSet<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        ClassNode node = new ClassNode();
        new ClassReader(zip.getInputStream(entry)).accept(node, 0);
        for (var method : node.methods) {
          for (var instruction : method.instructions) {
            if (instruction instanceof InvokeDynamicInsnNode call) {
              calls.add(call.bsm.getName() + " " + call.name);
            }
          }
        }
      }
    }
    return calls;
  }
}
