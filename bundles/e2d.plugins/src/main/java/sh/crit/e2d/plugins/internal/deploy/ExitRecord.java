package sh.crit.e2d.plugins.internal.deploy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a file which plugin has terminated the process with {@code System.exit}, so that the
 * plugin does not terminate the next process too. The call may come long after the plugin's start.
 * The calling thread waits for the shutdown hooks, so a hook can find the plugin in that thread's
 * stack.
 */
public final class ExitRecord {
  private static final Logger LOG = LoggerFactory.getLogger(ExitRecord.class);
  private static final String RUNTIME = Runtime.class.getName();

  private final Path file;

  /**
   * @param file the file with a line for each plugin that has terminated the process; its directory
   *     may be missing
   */
  public ExitRecord(Path file) {
    this.file = file;
  }

  /** An installed shutdown hook. */
  @FunctionalInterface
  public interface Watch extends AutoCloseable {
    /** Removes the hook. */
    @Override
    void close();
  }

  /**
   * Installs a shutdown hook that detects a plugin that terminates the process.
   *
   * @param plugins supplies the active plugins; may be called from any thread
   */
  public Watch watch(Supplier<Collection<Deployment>> plugins) {
    Thread hook = new Thread(() -> noteExitingPlugin(plugins.get()), "e2d-plugins-exit");
    Runtime.getRuntime().addShutdownHook(hook);
    return () -> forget(hook);
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      LOG.debug("the process is ending already");
    }
  }

  private void noteExitingPlugin(Collection<Deployment> plugins) {
    for (StackTraceElement[] stack : Thread.getAllStackTraces().values()) {
      caller(stack)
          .flatMap(type -> plugins.stream().filter(each -> has(each, type)).findFirst())
          .ifPresent(this::note);
    }
  }

  /** Returns the class that called {@code System.exit}, if the stack contains such a call. */
  static Optional<String> caller(StackTraceElement[] stack) {
    List<String> types = Arrays.stream(stack).map(StackTraceElement::getClassName).toList();
    int exit = types.lastIndexOf(RUNTIME);
    return exit < 0 || !stack[exit].getMethodName().equals("exit")
        ? Optional.empty()
        : types.stream().skip(exit).filter(type -> !type.startsWith("java.")).findFirst();
  }

  private static boolean has(Deployment plugin, String type) {
    BundleWiring wiring = plugin.bundle().adapt(BundleWiring.class);
    int dot = type.lastIndexOf('.');
    return wiring != null
        && !wiring
            .listResources(
                "/" + type.substring(0, Math.max(dot, 0)).replace('.', '/'),
                type.substring(dot + 1) + ".class",
                BundleWiring.LISTRESOURCES_LOCAL)
            .isEmpty();
  }

  void note(Deployment plugin) {
    String name = plugin.bundle().getSymbolicName();
    LOG.error("plugin {} {} has terminated the node", name, plugin.content().version());
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(
          file,
          plugin.content().digest() + " " + name + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}; the plugin may terminate the node again", file, e.toString());
    }
  }

  /** Returns why this jar must not be started; empty unless it is recorded in the file. */
  Optional<String> objection(BundleContent content) {
    try {
      return Files.readAllLines(file, StandardCharsets.UTF_8).stream()
              .anyMatch(line -> line.startsWith(content.digest() + " "))
          ? Optional.of(
              "has terminated the node (System.exit); install another version, or delete "
                  + file
                  + " to try it again")
          : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      LOG.warn("cannot read {}: {}", file, e.toString());
      return Optional.empty();
    }
  }
}
