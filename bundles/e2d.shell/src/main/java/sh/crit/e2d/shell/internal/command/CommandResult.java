package sh.crit.e2d.shell.internal.command;

import sh.crit.e2d.shell.internal.format.Json;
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

  /** Without a line end after the last line. */
  public String json() {
    return Json.of(value);
  }
}
