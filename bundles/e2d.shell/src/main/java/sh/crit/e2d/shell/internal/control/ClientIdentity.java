package sh.crit.e2d.shell.internal.control;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import sh.crit.e2d.internal.audit.Caller;

/** Finds out who is connected to the control socket. Thread-safe. */
final class ClientIdentity implements Supplier<Caller> {
  /** How long to wait for the login user, which the clients of e2d 1 do not send. */
  private static final long WAIT_SECONDS = 1;

  private final String user;
  private final CompletableFuture<String> login = new CompletableFuture<>();

  ClientIdentity(SocketChannel socket) {
    user = user(socket);
  }

  private static String user(SocketChannel socket) {
    try {
      return socket.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
    } catch (IOException | UnsupportedOperationException e) {
      return "";
    }
  }

  /** Takes note of the login user. Only the first call counts. */
  void loggedInAs(String name) {
    login.complete(name);
  }

  @Override
  public Caller get() {
    try {
      login.get(WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      loggedInAs("");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return new Caller(user, login.getNow(""));
  }
}
