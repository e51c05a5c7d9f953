package sh.crit.e2d.shell.internal.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.felix.gogo.jline.Shell;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.CommandSessionImpl;
import org.apache.felix.service.command.Function;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;

/**
 * A Gogo session that survives Ctrl-C. Gogo wraps the streams of a session in the JDK's channels,
 * which close themselves and their stream when a thread is interrupted while it uses them. After
 * one Ctrl-C during a command's output, the shell would never print anything again. The channels
 * here ignore interrupts, and closing them does nothing.
 */
final class LastingSession extends CommandSessionImpl {
  private final GogoAudit audit;

  LastingSession(
      CommandProcessorImpl processor,
      GogoAudit audit,
      InputStream in,
      PrintStream out,
      PrintStream err) {
    super(processor, in, out, err);
    this.audit = audit;
    // Filter standard error to reword Gogo's messages. Gogo prints errors within a pipe and errors
    // of its own commands there, instead of throwing them.
    channels =
        new Channel[] {
          new Input(in),
          new Output(out, UnaryOperator.identity()),
          new Output(err, LastingSession::reworded)
        };
  }

  /**
   * Rewords an error message. It is decoded as ISO 8859-1 because that preserves every byte, even
   * if a multi-byte character is split between two writes.
   */
  private static byte[] reworded(byte[] error) {
    return ShellErrors.reworded(new String(error, StandardCharsets.ISO_8859_1))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  @Override
  public Object get(String name) {
    if (GogoCommands.AUDIT.equals(name)) {
      return audit.audit();
    }
    Object found = super.get(name);
    if (name == null || !name.contains(":") || !(found instanceof Function command)) {
      return found;
    }
    boolean updates = command.equals(super.get("felix:update"));
    return Redirections.of(
        audit.command(this, name, updates ? new BundleUpdate(command) : command));
  }

  @Override
  public Object invoke(Object target, String name, List<Object> arguments) throws Exception {
    return Redirections.ofMethod(
        this,
        () -> audit.method(target, name, () -> super.invoke(callable(target), name, arguments)));
  }

  /**
   * Returns a mutable copy if the target is one of the JDK's immutable collections, because Java
   * does not let Gogo call their methods by reflection.
   */
  private static Object callable(Object target) {
    if (!target
        .getClass()
        .getName()
        .matches(
            "java\\.util\\.(ImmutableCollections\\$|Collections\\$(Unmodifiable|Empty|Singleton)).*")) {
      return target;
    } else if (target instanceof Map<?, ?> map) {
      return new LinkedHashMap<>(map);
    }
    return target instanceof Collection<?> items ? new ArrayList<>(items) : target;
  }

  /**
   * Executes a line. In an interactive shell, exceptions are reworded, because Gogo prints them and
   * the user should not see Java class names.
   */
  @Override
  public Object execute(CharSequence line) throws Exception {
    try {
      return super.execute(line);
    } catch (Exception e) {
      if (get(Shell.VAR_READER) == null) {
        throw e;
      }
      throw ShellErrors.of(e, this);
    }
  }

  private record Input(InputStream in) implements ReadableByteChannel {
    @Override
    public int read(ByteBuffer target) throws IOException {
      byte[] bytes = new byte[target.remaining()];
      int read = in.read(bytes);
      if (read > 0) {
        target.put(bytes, 0, read);
      }
      return read;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }

  private record Output(OutputStream out, UnaryOperator<byte[]> filter)
      implements WritableByteChannel {
    @Override
    public int write(ByteBuffer source) throws IOException {
      byte[] bytes = new byte[source.remaining()];
      source.get(bytes);
      out.write(filter.apply(bytes));
      out.flush();
      return bytes.length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
