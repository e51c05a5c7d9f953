package sh.crit.e2d.internal.notice;

import java.util.List;

/**
 * A source whose warnings have codes. A plugin should begin its codes with its own name.
 *
 * <p><b>Lifecycle.</b> Register it as a {@link WarningSource}.
 *
 * <p><b>Threading.</b> Called from any thread; must return at once.
 *
 * <p><b>Errors.</b> None: a source that cannot find out reports that as a warning.
 */
public interface CodedWarnings extends WarningSource {
  @Override
  List<Notice> notices();

  @Override
  default List<String> warnings() {
    return Notice.messages(notices());
  }

  /** A source whose warnings all have the same code. */
  static CodedWarnings of(WarningCode code, WarningSource source) {
    return () -> code.all(source.warnings());
  }
}
