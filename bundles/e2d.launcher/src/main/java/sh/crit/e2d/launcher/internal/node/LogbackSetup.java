package sh.crit.e2d.launcher.internal.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.jul.LevelChangePropagator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Configures the logging of e2d in Java, because reading XML would slow down the start.
 *
 * <p>{@code E2D_LOG_LEVEL} (error, warn, info, debug, trace) is the level of e2d's own loggers.
 */
final class LogbackSetup {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} - %msg%replace( %kvp){'^"
          + " $',''}%n";
  private static final long LARGEST = 10 << 20;

  /** Libraries that log details at INFO which only their developers need. */
  private static final List<String> QUIET =
      List.of("org.jgroups", "io.grpc", "io.netty", "io.vertx");

  /** Libraries that log warnings when they are stopped. */
  private static final List<String> STOPPED =
      List.of("osgi.org.apache.felix.eventadmin", "org.xbill.DNS.NioClient");

  private final LoggerContext context;
  private final LogQueues queues;

  LogbackSetup(LoggerContext context, LogQueues queues) {
    this.queues = queues;
    this.context = context;
  }

  /**
   * Sends all logs to files or to standard output.
   *
   * @param directory the directory of the log files; null for standard output
   */
  void apply(Path directory) {
    PatternLayoutEncoder encoder = encoder();
    var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(started(directory == null ? console(encoder) : files(encoder, directory)));
    context.getLogger("sh.crit.e2d").setLevel(ownLevel());
    QUIET.forEach(name -> context.getLogger(name).setLevel(Level.WARN));
    STOPPED.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
    // Suppress jetcd's warning about each failed call, because the calling code reports the failure
    // more clearly.
    context.getLogger("io.etcd.jetcd").setLevel(Level.ERROR);
    LevelChangePropagator propagator = new LevelChangePropagator();
    propagator.setContext(context);
    propagator.setResetJUL(true);
    propagator.start();
    context.addListener(propagator);
  }

  /** Also sends the log to the in-memory buffer, always in the default format. */
  void copyTo(LogMemory memory) {
    context
        .getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
        .addAppender(started(memory.appender(encoder().getLayout()::doLayout)));
  }

  private PatternLayoutEncoder encoder() {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(PATTERN);
    encoder.start();
    return encoder;
  }

  private static Level ownLevel() {
    return Level.toLevel(System.getenv("E2D_LOG_LEVEL"), Level.INFO);
  }

  /**
   * Returns an appender for standard output. It bypasses System.out, which e2d's shell replaces,
   * because a command's log entries would otherwise appear in its caller's terminal.
   */
  private Appender<ILoggingEvent> console(PatternLayoutEncoder encoder) {
    return queues.to(
        new FileOutputStream(FileDescriptor.out),
        encoder,
        "check the process that reads the output of e2d");
  }

  private Appender<ILoggingEvent> files(PatternLayoutEncoder encoder, Path directory) {
    return queues.to(
        new RotatingLog(directory, LARGEST), encoder, "check the disk of " + directory);
  }

  /** Puts a queue in front of each appender from the user's logback configuration. */
  void queueAppenders() {
    Map<Appender<ILoggingEvent>, Appender<ILoggingEvent>> queued = new HashMap<>();
    for (Logger logger : context.getLoggerList()) {
      List<Appender<ILoggingEvent>> direct = new ArrayList<>();
      logger.iteratorForAppenders().forEachRemaining(direct::add);
      for (Appender<ILoggingEvent> appender : direct) {
        logger.detachAppender(appender);
        logger.addAppender(queued.computeIfAbsent(appender, target -> started(queues.to(target))));
      }
    }
  }

  private Appender<ILoggingEvent> started(Appender<ILoggingEvent> appender) {
    appender.setContext(context);
    appender.start();
    return appender;
  }
}
