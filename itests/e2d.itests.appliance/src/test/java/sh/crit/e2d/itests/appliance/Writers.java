package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Waits;

/** Clients that continuously write to each node, without retries. */
final class Writers implements AutoCloseable {
  private static final Duration BETWEEN = Duration.ofMillis(100);

  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicLong sent = new AtomicLong();
  private final Set<String> answered = ConcurrentHashMap.newKeySet();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private final HttpClient client = HttpClient.newBuilder().connectTimeout(Waits.PATIENCE).build();

  Writers(List<Node> nodes) {
    for (Node node : nodes) {
      Thread thread = new Thread(() -> write(node.clientUrl()), "writer");
      threads.add(thread);
      thread.start();
    }
  }

  private void write(String url) {
    try {
      for (long i = 0; !ended.await(BETWEEN.toMillis(), TimeUnit.MILLISECONDS); i++) {
        put(url, "written/" + url, Long.toString(i));
        answered.add(url);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void put(String url, String key, String value) throws InterruptedException {
    String body = "{\"key\": \"%s\", \"value\": \"%s\"}".formatted(base64(key), base64(value));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/v3/kv/put"))
            .timeout(Waits.PATIENCE)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    sent.incrementAndGet();
    try {
      HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() != 200) {
        failures.add(url + ": " + answer.statusCode() + " " + answer.body());
      }
    } catch (IOException e) {
      failures.add(url + ": " + e);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits until one more write to each node has succeeded or failed. */
  void awaitAnswers() {
    answered.clear();
    await("a write to each node").until(() -> answered.size() == threads.size());
  }

  long sent() {
    return sent.get();
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  @Override
  public void close() {
    ended.countDown();
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted", e);
      }
    }
  }
}
