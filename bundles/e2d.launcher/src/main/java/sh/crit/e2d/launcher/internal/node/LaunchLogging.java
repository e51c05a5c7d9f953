package sh.crit.e2d.launcher.internal.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.runtime.NodeLog;
import sh.crit.e2d.internal.runtime.RecentLog;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/**
 * Decides where logs go. Until the configuration is known, log entries are dropped, and e2d prints
 * its messages to standard error.
 */
public final class LaunchLogging {
  private static final Duration BLOCKED = Duration.ofSeconds(10);

  /** How long writing the last log lines may delay the exit of the process. */
  private static final Duration LAST_LINES = Duration.ofSeconds(3);

  private LaunchLogging() {}

  /** Holds the objects that only a running node needs, so that CLI commands do not load them. */
  private static final class NodeLogState {
    static final LogQueues QUEUES = new LogQueues(BLOCKED, LaunchLogging::logGap);
    static final LogMemory MEMORY = new LogMemory();
    static final EndedThreads THREADS = new EndedThreads();

    static {
      Runtime.getRuntime().addShutdownHook(new Thread(LaunchLogging::flush, "e2d-log-end"));
    }

    private NodeLogState() {}
  }

  private static void logGap(long lines) {
    LoggerFactory.getLogger(LaunchLogging.class)
        .warn("{} lines were dropped because the log was blocked or could not be written", lines);
  }

  /**
   * Puts a queue in front of standard output and standard error, so that a node never blocks on a
   * slow reader. Returns the new standard error.
   */
  public static PrintStream queueStandardStreams() {
    LogQueues queues = NodeLogState.QUEUES;
    System.setOut(queues.printer(new FileOutputStream(FileDescriptor.out), "standard output"));
    System.setErr(queues.printer(new FileOutputStream(FileDescriptor.err), "standard error"));
    return System.err;
  }

  /**
   * Warnings about log lines that are blocked or were dropped, and about threads that have failed.
   */
  static List<Notice> notices() {
    return Notice.concat(
        WarningCode.LOG_BLOCKED.all(NodeLogState.QUEUES.warnings()),
        WarningCode.TASK_FAILED.all(NodeLogState.THREADS.warnings()));
  }

  static RecentLog recent() {
    return NodeLogState.MEMORY;
  }

  static NodeLog control() {
    return new LogbackLog((LoggerContext) LoggerFactory.getILoggerFactory(), NodeLogState.MEMORY);
  }

  /** Flushes the log, and halts the process without running its shutdown hooks. */
  static void halt(int code) {
    try {
      flush();
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static void flush() {
    NodeLogState.QUEUES.flush(LAST_LINES);
  }

  /**
   * Disables logging for short CLI commands. They print their results directly, and logging would
   * slow down their start.
   */
  public static void none() {
    provider("org.slf4j.helpers.NOP_FallbackServiceProvider");
  }

  /**
   * Selects a logger that searches for no configuration and prints nothing. Must be called before
   * any logger is used.
   */
  public static void quiet() {
    provider(QuietLogging.class.getName());
  }

  private static void provider(String type) {
    // Otherwise SLF4J reports on standard error that it uses the slf4j.provider property.
    System.setProperty("slf4j.internal.verbosity", "WARN");
    System.setProperty("slf4j.provider", type);
  }

  /**
   * Sets up the logging of a node. Must be called before the OSGi framework starts, because its
   * bundles share the launcher's logback instance.
   *
   * @param directory the directory of the log files; null to log to standard output, as under a
   *     service manager
   * @throws E2dException if the user's logback configuration cannot be read
   */
  public static void e2d(InstallLayout layout, Path directory) throws E2dException {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    LogbackSetup setup = new LogbackSetup(context, NodeLogState.QUEUES);
    if (Files.isRegularFile(layout.loggingSetup())) {
      ownSetup(context, layout.loggingSetup(), directory);
      setup.queueAppenders();
    } else {
      setup.apply(directory);
    }
    setup.copyTo(NodeLogState.MEMORY);
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Thread.setDefaultUncaughtExceptionHandler(NodeLogState.THREADS);
    // The main thread prints its failure to standard error, where the caller of the process looks
    // for the cause of a failed start.
    Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> e.printStackTrace());
  }

  /**
   * Applies a user's logback configuration instead of the default one. It can refer to the log
   * directory as e2d.log.dir.
   */
  private static void ownSetup(LoggerContext context, Path setup, Path directory)
      throws E2dException {
    context.putProperty("e2d.log.dir", directory == null ? "" : directory.toString());
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    try {
      configurator.doConfigure(setup.toFile());
    } catch (JoranException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "launcher.logging",
          setup.toString(),
          setup + " is not a valid logback configuration: " + e.getMessage(),
          e);
    }
  }
}
