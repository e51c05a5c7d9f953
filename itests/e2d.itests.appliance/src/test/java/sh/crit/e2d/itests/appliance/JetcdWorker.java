package sh.crit.e2d.itests.appliance;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** For itests/checks/clients: writes the time under a lock, and prints what its watch sees. */
public final class JetcdWorker {
  private static final ByteSequence KEY = bytes("/jetcd/time");

  private final Client client;
  private final PrintStream out;
  private final AtomicBoolean watching = new AtomicBoolean();
  private Optional<Watch.Watcher> watcher = Optional.empty();

  private JetcdWorker(Client client, PrintStream out) {
    this.client = client;
    this.out = out;
  }

  /** The arguments are the file for the output, and etcd's URL. */
  public static void main(String[] args) throws Exception {
    Client client =
        Client.builder().endpoints(args[1]).user(bytes("app")).password(bytes("own")).build();
    JetcdWorker worker = new JetcdWorker(client, new PrintStream(args[0], StandardCharsets.UTF_8));
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(worker::turn, 0, 500, TimeUnit.MILLISECONDS)
        .get();
  }

  private void turn() {
    try {
      ByteSequence begin = bytes(Long.toString(Instant.now().getEpochSecond()));
      long lease = result(client.getLeaseClient().grant(10)).getID();
      result(client.getLockClient().lock(bytes("/jetcd/lock"), lease));
      watch();
      result(client.getKVClient().put(KEY, begin));
      result(client.getLeaseClient().revoke(lease));
    } catch (CompletionException e) {
      System.getLogger("jetcd").log(System.Logger.Level.WARNING, e.toString());
    }
  }

  /** Begins again only when jetcd has reported a failure. */
  private void watch() {
    if (!watching.get()) {
      watcher.ifPresent(Watch.Watcher::close);
      watching.set(true);
      watcher =
          Optional.of(
              client
                  .getWatchClient()
                  .watch(
                      KEY,
                      answer ->
                          answer
                              .getEvents()
                              .forEach(event -> out.println(event.getKeyValue().getValue())),
                      failure -> watching.set(false)));
    }
  }

  private static <T> T result(CompletableFuture<T> call) {
    return call.orTimeout(5, TimeUnit.SECONDS).join();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }
}
