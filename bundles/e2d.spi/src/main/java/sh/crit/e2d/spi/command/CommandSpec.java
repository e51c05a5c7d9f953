package sh.crit.e2d.spi.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.osgi.annotation.bundle.Attribute;
import org.osgi.annotation.bundle.Capability;

/**
 * Declares a {@link Command}. bnd copies this into the bundle's manifest, from which the shell and
 * the command line know how to parse, explain and complete the command without loading its class. A
 * plugin cannot take the name of another command.
 */
@Capability(namespace = "e2d.command", attribute = "class=${@class}")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(CommandSpec.List.class)
public @interface CommandSpec {

  /** One word in lower case, or two for a subcommand. */
  @Attribute
  String name();

  /** One line of help. Without it, help and completion leave the command out. */
  @Attribute
  String summary() default "";

  /** The heading under which the help lists it. */
  @Attribute
  Section section() default Section.PLUGINS;

  /**
   * Its arguments, such as {@code NAME}, {@code [NAME]}, {@code KEY VALUE...} or {@code on|off}.
   * The command line makes an argument named {@code FILE} or {@code DIR} absolute.
   */
  @Attribute
  String arguments() default "";

  /**
   * Its flags with their help, such as {@code "--all: for all nodes"} or {@code "-n, --limit N: the
   * maximum number of rows"}. A value named {@code N} must be a number from 1, and one named {@code
   * a|b} one of those words. The command line makes a {@code FILE} or {@code DIR} absolute. Every
   * command also has {@code --output}, {@code --config}, {@code --timeout} and {@code --help}.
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

  /** Whether the command needs a cluster that e2d runs. A companion then refuses it. */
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
