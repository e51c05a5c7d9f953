package sh.crit.e2d.report.internal;

import static sh.crit.e2d.internal.keyspace.KeyNames.HIDDEN;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Redacts e2d's log. Messages are kept only if e2d or JGroups wrote them. For the entries of
 * plugins, other libraries and the object mapper e2db, only the time, the level, the logger and the
 * stack trace remain.
 */
final class OwnLogFilter {
  private static final Pattern ENTRY =
      Pattern.compile("(?s)(\\d{4}-[\\d:.TZ+-]+ ([A-Z]+) +)(\\[.*?\\] )([\\w.$-]+) - (.*)");

  /**
   * Matches the loggers whose messages are kept, also with abbreviated package names, as the log
   * writes them. It excludes {@code sh.crit.e2d.db.internal}, the package of e2db.
   */
  private static final Pattern OPEN_LOGGER =
      Pattern.compile(
          "sh?\\.c(rit)?\\.e(2d)?\\.(?!db\\.|d\\.[is])|o(rg)?\\.(jgroups|j\\.p(rotocols)?)\\.");

  private static final Set<String> LEVELS = Set.of("INFO", "WARN", "ERROR");
  private static final Pattern FRAME =
      Pattern.compile("\t+(at [\\w.$/<>@-]+\\([\\w. :]+\\)|\\.\\.\\. \\d+ [a-z ]+)");
  private static final Pattern THROWN =
      Pattern.compile(
          "(\t*(?:Caused by: |Suppressed: )?([a-z]+\\.[\\w.$]+(?:Exception|Error)))(?:: (.*))?");

  /**
   * The exceptions whose messages are kept. Other exceptions, such as a parser's, may quote their
   * input.
   */
  private static final Pattern OPEN_EXCEPTION =
      Pattern.compile(
          "sh\\.crit\\.e2d\\.api\\.|java\\.nio\\.|javax\\.net\\.|java\\.net\\.(Connect|Socket|Bind)"
              + "|java\\.lang\\.(OutOfMemory|NullPointer)");

  private final Redactor redactor;
  private boolean wanted = true;
  private boolean open;

  private OwnLogFilter(Redactor redactor) {
    this.redactor = redactor;
  }

  static Stream<String> filter(Stream<String> lines, Redactor redactor) {
    return lines.map(new OwnLogFilter(redactor)::next).flatMap(Optional::stream);
  }

  private Optional<String> next(String line) {
    Matcher entry = ENTRY.matcher(line);
    if (!entry.matches()) {
      return wanted ? Optional.of(continuation(line)) : Optional.empty();
    }
    String logger = entry.group(4);
    wanted = LEVELS.contains(entry.group(2)) && !logger.equals("etcd");
    open = OPEN_LOGGER.matcher(logger).lookingAt();
    if (!wanted) {
      return Optional.empty();
    }
    String thread = open ? redactor.sentence(entry.group(3)) : "";
    return Optional.of(
        entry.group(1)
            + thread
            + logger
            + " - "
            + (open ? redactor.sentence(entry.group(5)) : HIDDEN));
  }

  private String continuation(String line) {
    Matcher thrown = THROWN.matcher(line);
    if (!thrown.matches()) {
      return FRAME.matcher(line).matches() ? line : HIDDEN;
    }
    boolean harmless =
        open && thrown.group(3) != null && OPEN_EXCEPTION.matcher(thrown.group(2)).lookingAt();
    return thrown.group(1) + ": " + (harmless ? redactor.sentence(thrown.group(3)) : HIDDEN);
  }
}
