package sh.crit.e2d.shell.internal.command;

import sh.crit.e2d.api.service.BackupView;
import sh.crit.e2d.api.service.StatusView;
import sh.crit.e2d.shell.internal.format.Json;
import sh.crit.e2d.shell.internal.format.StatusText;
import sh.crit.e2d.shell.internal.format.TextLayout;

/** The answer of a command. */
public final class CommandResult<T> {
  private final Handler<T> handler;
  private final T value;

  CommandResult(Handler<T> handler, T value) {
    this.handler = handler;
    this.value = value;
  }

  /** A view or a list of views. */
  public T value() {
    return value;
  }

  /** 0 if the result is good, otherwise 1. */
  public int exitCode() {
    return handler.good().test(value) ? 0 : 1;
  }

  /** Without a line end after the last line. */
  public String text(TextLayout screen) {
    return handler.display().apply(value, screen);
  }

  /** The same, with what only the text of {@code status} tells and its view does not hold. */
  public String text(TextLayout screen, Services services) {
    return value instanceof StatusView status
        ? StatusText.of(
            status,
            Handlers.ofNewestBackup(services, BackupView::clusterId),
            Handlers.ofNewestBackup(services, BackupView::problem),
            () -> Handlers.storedUntil(services),
            screen)
        : text(screen);
  }

  /** Without a line end after the last line. */
  public String json() {
    return Json.of(value);
  }
}
