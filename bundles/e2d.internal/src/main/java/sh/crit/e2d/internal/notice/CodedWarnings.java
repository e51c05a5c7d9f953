package sh.crit.e2d.internal.notice;

import java.util.List;

/**
 * A warning source whose warnings have codes. A plugin should begin its codes with its own name.
 *
 * <p><b>Lifecycle.</b> Register it as a {@link WarningSource}.
 *
 * <p><b>Threading.</b> Called from any thread; must return at once.
 *
 * <p><b>Errors.</b> None: if its own check fails, a source reports that as a warning.
 */
public interface CodedWarnings extends WarningSource {
  @Override
  List<Notice> notices();

  @Override
  default List<String> warnings() {
    return Notice.messages(notices());
  }

  /** Wraps a source so that all its warnings get the given code. */
  static CodedWarnings of(WarningCode code, WarningSource source) {
    return () -> code.all(source.warnings());
  }
}
