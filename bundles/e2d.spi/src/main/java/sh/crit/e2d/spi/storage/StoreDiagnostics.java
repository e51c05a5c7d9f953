package sh.crit.e2d.spi.storage;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * Server and bucket tests that {@code e2d snapshot check} cannot run through {@link Store}.
 *
 * <p>Lifecycle, threading, errors and cancellation are the same as for its {@link Store}.
 */
@ConsumerType
public interface StoreDiagnostics {
  /** A bucket setting that puts backups at risk or makes them expensive. Each text is one line. */
  record Warning(String detail, String remedy) {}

  /**
   * For how long an object is still billed after it was deleted or replaced.
   *
   * @param setting the cause, for example {@code soft delete}
   */
  record Billing(Duration time, String setting) {}

  /**
   * Lists object names by the same code path as {@link Store#list}, but with the given page size.
   */
  List<String> listInPages(String prefix, int pageSize) throws E2dException;

  /**
   * Tests whether the server enforces write conditions, by sending writes whose conditions are
   * false and bypassing the plugin's own checks. Only a plugin that checks conditions itself has to
   * implement this.
   *
   * @param name an existing test object, which may be overwritten
   * @return the conditions that the server did not enforce, for example {@code If-Match}
   */
  default List<String> tryFalseConditions(String name) throws E2dException {
    return List.of();
  }

  /** Returns the problems with the bucket's lifecycle rules. */
  default List<Warning> lifecycleWarnings() throws E2dException {
    return List.of();
  }

  /**
   * Returns how long deleted objects are still billed, other than for {@link
   * OldVersions#retention}.
   */
  default Optional<Billing> billing() throws E2dException {
    return Optional.empty();
  }
}
