package sh.crit.e2d.snapshot.internal.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule;

class RuleScenariosTest {
  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/scenarios/history.txt", delimiter = '|')
  void relation(
      String scenario,
      HistoryRule.Identity identity,
      HistoryRule.Head head,
      String evidence,
      String expected) {
    HistoryRelation found =
        HistoryRule.decide(
            identity,
            head,
            Stream.ofNullable(evidence)
                .flatMap(all -> Stream.of(all.split(" ", -1)))
                .map(HistoryRule.Evidence::valueOf)
                .collect(Collectors.toSet()));
    assertEquals(
        expected,
        found instanceof HistoryRelation.Diverged diverged
            ? diverged.reason().name()
            : found.getClass().getSimpleName(),
        scenario);
  }

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/scenarios/identity.txt", delimiter = '|')
  void identity(
      String scenario,
      HistoryRule.Identity before,
      Ownership.Verdict verdict,
      Ownership.Finding finding,
      boolean serves,
      HistoryRule.Identity after) {
    assertEquals(
        after,
        HistoryRule.identity(before, Ownership.of(verdict, "").with(finding), serves),
        scenario);
  }

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/scenarios/due.txt", delimiter = '|')
  void due(
      String scenario,
      BackupCause cause,
      String since,
      Long megabytes,
      BackupCause defect,
      BackupCause expected) {
    Optional<BackupPolicy.Changes> changes =
        Optional.ofNullable(megabytes)
            .map(size ->
                new BackupPolicy.Changes(
                    size << 20, 100 << 20, since.contains("day"), since.contains("member")));
    BackupPolicy.LastBackup last =
        new BackupPolicy.LastBackup(
            !since.contains("keys"), !since.contains("log"), changes, Optional.ofNullable(defect));
    assertEquals(
        Optional.ofNullable(expected),
        BackupPolicy.due(cause, Optional.of(last).filter(any -> !since.equals("none"))),
        scenario);
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/scenarios/who.txt", delimiter = '|')
  void who(BackupCause cause, boolean runs, BackupPolicy.Action ofLeader, Integer seconds) {
    assertEquals(ofLeader, BackupPolicy.ofLeader(cause, runs));
    assertEquals(
        Optional.ofNullable(seconds),
        IntStream.range(0, 3600)
            .boxed()
            .filter(waited ->
                BackupPolicy.followerStepsIn(
                    cause,
                    Duration.ofSeconds(waited),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(10)))
            .findFirst());
  }
}
