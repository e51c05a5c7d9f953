package sh.crit.e2d.spi.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.osgi.annotation.bundle.Attribute;
import org.osgi.annotation.bundle.Capability;

/**
 * Declares a {@link Command}. The bnd build tool copies the declaration into the bundle's manifest,
 * so that e2d's shell and command line can parse, explain and complete the command without loading
 * its class. A plugin cannot reuse the name of another command.
 */
@Capability(namespace = "e2d.command", attribute = "class=${@class}")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(CommandSpec.List.class)
public @interface CommandSpec {

  /** The command's name: one word in lower case, or two for a subcommand. */
  @Attribute
  String name();

  /** One line of help. A command without a summary is hidden from help and tab completion. */
  @Attribute
  String summary() default "";

  /** The heading under which the help lists the command. */
  @Attribute
  Section section() default Section.PLUGINS;

  /**
   * The command's arguments, such as {@code NAME}, {@code [NAME]}, {@code KEY VALUE...} or {@code
   * on|off}. The command line converts an argument named {@code FILE} or {@code DIR} to an absolute
   * path.
   */
  @Attribute
  String arguments() default "";

  /**
   * The command's flags with their help texts, such as {@code "--all: for all nodes"} or {@code
   * "-n, --limit N: the maximum number of rows"}. A value named {@code N} must be a positive
   * integer, and a value named {@code a|b} must be one of those words. The command line converts a
   * {@code FILE} or {@code DIR} to an absolute path. Every command also has {@code --output},
   * {@code --config}, {@code --timeout} and {@code --help}.
   */
  @Attribute
  String[] flags() default {};

  /** The long names of the flags that must be given. */
  @Attribute
  String[] required() default {};

  /** How long the command line waits for the answer. */
  @Attribute
  Wait timeout() default Wait.MINUTE;

  /** The message that explains why the command may be unavailable on a node that has started. */
  @Attribute
  String unavailable() default "";

  /**
   * Whether the command needs a cluster that e2d runs. If so, e2d refuses the command in companion
   * mode, where it does not run etcd itself.
   */
  @Attribute
  boolean ownCluster() default false;

  /** Whether only the shell offers the command. */
  @Attribute
  boolean shellOnly() default false;

  /** The sections of the help, in the order in which they are shown. */
  enum Section {
    NODE,
    STATE,
    KEYS,
    BACKUPS,
    MAINTENANCE,
    REPAIR,
    SETTINGS,
    PLUGINS,
    OTHER
  }

  /** The timeouts of the command line. */
  enum Wait {
    MINUTE,
    THREE_MINUTES,
    /** For work that may take hours, and reports its progress. */
    UNLIMITED
  }

  /** Holds the declarations of a class that carries out several commands. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface List {
    CommandSpec[] value();
  }
}
