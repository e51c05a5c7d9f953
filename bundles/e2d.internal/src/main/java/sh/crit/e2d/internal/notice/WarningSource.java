package sh.crit.e2d.internal.notice;

import java.util.List;

/**
 * Reports problems that an operator should solve although the node works. Any OSGi bundle can
 * register such a service; e2d shows all warnings in its status.
 *
 * <p><b>Lifecycle.</b> Called for each status request. Its warnings disappear when the service is
 * unregistered.
 *
 * <p><b>Threading.</b> Called from any thread; must return at once.
 *
 * <p><b>Errors.</b> None: if its own check fails, a source reports that as a warning.
 */
public interface WarningSource {
  /**
   * The current warnings, each one line with the problem and its solution, without secrets.
   *
   * @return empty if there are no problems, never null
   */
  List<String> warnings();

  /** The same warnings with their codes. Implement {@link CodedWarnings} to specify the codes. */
  default List<Notice> notices() {
    return WarningCode.OTHER.all(warnings());
  }
}
