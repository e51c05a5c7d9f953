package sh.crit.e2d.etcd.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/** Member 1 has its peer URL on the host m1, and member 2 on m2. */
class ClientUrlChooserTest {
  private final Map<String, Long> listeners = new ConcurrentHashMap<>();
  private final AtomicInteger probes = new AtomicInteger();
  private final ClientUrlChooser chooser = new ClientUrlChooser(this::status);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lb own  | lb m2 | lb=1 own=1 | own
          lb own  | lb m2 | lb=2       | own
          lb m1   | m2    | lb=1 m1=1  | m1
          lb m1   | m2    | ''         | m1
          lb own  | m2    | lb=2       | own
          dead up | m2    | up=1       | up
          m1 up   | m2    | up=1       | up
          lb      | lb    | lb=2       | lb
          """)
  void choosesTheMembersOwnUrl(String first, String second, String answers, String chosen) {
    words(answers).forEach(each -> listen(each.split("=", 2)[0], each.split("=", 2)[1]));
    assertEquals(List.of(url(chosen)), urlsOfFirst(first, second));
  }

  @Test
  void aMemberThatIsDownKeepsItsLastUrl() {
    listen("up", "1");
    urlsOfFirst("m1 up", "m2");
    listeners.clear();
    assertEquals(List.of(url("up")), urlsOfFirst("m1 up", "m2"));
  }

  @Test
  void probesNothingWithoutAChoice() {
    assertEquals(List.of(), urlsOfFirst("", "m2"));
    assertEquals(List.of(url("m1")), urlsOfFirst("lb m1", "lb m2"));
    assertEquals(0, probes.get());
  }

  private void listen(String host, String member) {
    listeners.put(url(host), Long.valueOf(member));
  }

  private MemberStatus status(String url, Duration deadline) throws E2dException {
    probes.incrementAndGet();
    if (!listeners.containsKey(url)) {
      throw new E2dException(ErrorCode.UNREACHABLE, "etcd.status", url, "connection refused");
    }
    return new MemberStatus(
        7, listeners.get(url), 1, 1, 1, 1, 1, false, "3.6.0", List.of(), "", "", 1, 0, 1);
  }

  private List<String> urlsOfFirst(String first, String second) {
    ClusterReading reading =
        new ClusterReading(7, List.of(member(1, first), member(2, second)), 1, 1, 1, url("m2"));
    return chooser
        .narrow(reading, Deadline.after(Duration.ofMinutes(1)))
        .members()
        .get(0)
        .clientUrls();
  }

  private static Member member(long id, String hosts) {
    List<String> urls = words(hosts).map(ClientUrlChooserTest::url).toList();
    return new Member(id, "m" + id, List.of("http://m" + id + ":2380"), urls, false);
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty());
  }

  private static String url(String host) {
    return "http://" + host + ":2379";
  }
}
