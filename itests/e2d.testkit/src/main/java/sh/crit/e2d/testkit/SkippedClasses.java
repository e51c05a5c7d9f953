package sh.crit.e2d.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Notes in {@code target/skipped} why a whole class was skipped. Surefire reports such a class as
 * one without tests, and gives no reason.
 */
public final class SkippedClasses implements TestExecutionListener {
  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (!(test.getSource().orElse(null) instanceof ClassSource source)) {
      return;
    }
    Path note = Path.of("target", "skipped", source.getJavaClass().getSimpleName());
    try {
      Files.deleteIfExists(note);
      if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
        Files.createDirectories(note.getParent());
        Files.writeString(note, result.getThrowable().map(Throwable::getMessage).orElse("") + "\n");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
