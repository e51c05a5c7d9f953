package sh.crit.e2d.report.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.node.EffectiveConfiguration.Disclosure;

class RedactorTest {
  static final Redactor REDACTOR =
      new Redactor(
          new Disclosure(
              List.of(
                  new Disclosure.Shown("dataDir", "/var/lib/e2d", "/etc/e2d.yaml:1"),
                  new Disclosure.Shown("host", "10.0.0.11", "default")),
              Map.of(
                  "etcd.password",
                  "lead",
                  "alerts.command",
                  "notify --auth=op3n-sesame",
                  "discovery.matches.role",
                  "etcd")),
          Map.of("POD_IP", "10.0.0.11", "ANYTHING", "correct {horse", "DEBUG", "true"));

  private static List<String> filtered(LineFilter filter, String text) {
    return filter.filter(text.lines(), REDACTOR).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "the leader's etcd and the members' data: true",
        "n1=http://10.0.0.11:2380,n2=https://[::1]:2380 are founders",
        "dial tcp 10.0.0.11:2380: connect: connection refused",
        "started etcd dataDir=\"/var/lib/e2d\" detail=\"\" member=\"8e9e05c52164694d\"",
        "/var/lib/e2d/member/wal: input/output error",
        "panic: runtime error: invalid memory address or nil pointer dereference"
      })
  void keepsWhatHelps(String sentence) {
    assertEquals(sentence, REDACTOR.sentence(sentence));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          keys of «shop» grow | keys of # grow
          the keys include 'it's mine' at revision 4 | the keys include #
          Putting key "a" b" failed | Putting key #
          cannot read /registry/secrets/db: gone | cannot read #: gone
          s3://bucket/a/b?sig=c: denied | s3://bucket/#: denied
          file:///mnt/a is full | file:///# is full
          https://me:a/b@host/c failed | https://# failed
          Get "http://n2:2380/version": EOF | Get http://n2:2380/#: EOF
          alerts.command ended with 1: wrong word | alerts.command ended with 1: #
          etcd stopped, panic: my value | etcd stopped, panic: #
          currentKey: mine | currentKey:#
          /etc/e2d.yaml:7: token: my word has a space | /etc/e2d.yaml:7: #
          environment: mine is bad; rejected, and no configuration is active | environment: #; rejected, and no configuration is active
          lead, op3n-sesame and correct {horse | #, # and #
          cluster mine-d3a3f0cf-d36b-4ca6-a9fe-06518e8a0484-1 | cluster #-d3a3f0cf-d36b-4ca6-a9fe-06518e8a0484-1
          AKIAIOSFODNN7EXAMPLE is unknown | # is unknown
          """)
  void hidesTheRest(String sentence, String expected) {
    assertEquals(expected.replace("#", KeyNames.HIDDEN), REDACTOR.sentence(sentence));
  }

  @Test
  void keepsOnlyTheListedFieldsOfEtcd() {
    String entry =
        """
        {"level":"warn","ts":1,"caller":"util.go:1","msg":"apply request took too long","took":"1s",\
        "request":"%1$s","later":"%1$s","prefix":"%1$s","response":"size:5","count":3}\
        """;

    assertEquals(
        List.of(entry.formatted(KeyNames.HIDDEN)),
        filtered(EtcdLogFilter::filter, entry.formatted("mine")));
  }

  @Test
  void keepsTheStackOfAPanicWithoutItsData() {
    String panic =
        """
        panic: mine
        more of mine
        {"mine":1}
        {"level":"warn","request":"mine
        goroutine 7 [running]:
        go.etcd.io/bbolt.(*Tx).check(0x6d696e65, {0x1, 0x2?})
        \tgo.etcd.io/bbolt@v1.3.7/tx.go:41 +0x1d
        """;

    assertEquals(
        List.of(
            "panic: «hidden»",
            "«hidden»",
            "«hidden»",
            "«hidden»",
            "goroutine 7 [running]:",
            "go.etcd.io/bbolt.(*Tx).check",
            "\tgo.etcd.io/bbolt@v1.3.7/tx.go:41"),
        filtered(EtcdLogFilter::filter, panic));
  }

  @Test
  void keepsOnlyTheWordsOfE2dInItsLog() {
    String kept =
        """
        2026-01-02T03:04:05.678Z WARN  [loop] s.c.e.c.i.e.Engine - a step failed
        java.net.ConnectException: Connection refused
        \tat java.base/java.lang.Thread.run(Thread.java:840)
        Caused by: java.lang.NumberFormatException: %1$s
        %1$s
        2026-01-02T03:04:05.678Z INFO  %2$sc.example.Plugin - %1$s
        java.net.ConnectException: %1$s
        2026-01-02T03:04:05.678Z WARN  %2$ss.c.e.d.i.l.LockTicket - %1$s
        """;
    String dropped =
        """
        2026-01-02T03:04:05.678Z WARN  [log] etcd - mine
        more of mine
        2026-01-02T03:04:05.678Z DEBUG [loop] s.c.e.c.i.e.Engine - mine
        """;

    assertEquals(
        kept.formatted(KeyNames.HIDDEN, "").lines().toList(),
        filtered(OwnLogFilter::filter, kept.formatted("mine", "[mine] ") + dropped));
  }

  @Test
  void keepsOnlySingleWordsInLabels() {
    assertEquals(
        List.of("a{le=\"+Inf\",b=\"«hidden»\"} 1"),
        filtered(LineFilter::metrics, "a{le=\"+Inf\",b=\"my \\\"$1\"} 1"));
  }
}
