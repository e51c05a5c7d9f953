package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.itests.chaos.fault.Fault;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.chaos.plan.Round;
import sh.crit.e2d.itests.chaos.trial.Abilities;
import sh.crit.e2d.itests.harness.Trees;

class ProgrammeTest {
  private static final Abilities WITHOUT_ROOT =
      new Abilities(
          List.of(),
          Map.of("3.5", Path.of("etcd")),
          Optional.empty(),
          Map.of(Fault.Trait.ROOT, "root"));

  @TempDir Path home;

  private Programme of(String options) {
    Path e2d = Trees.write(Trees.make(home.resolve("bin")).resolve("e2d"), "");
    assertTrue(e2d.toFile().setExecutable(true));
    return Programme.of(Options.parse((home + " " + options).split(" ", -1)), WITHOUT_ROOT);
  }

  @Test
  void aKeyFileEncryptsWithoutACaKey() {
    assertTrue(of("--set issuer=company,keyfile=on").setUps().getFirst().has(Factor.ENCRYPTION));
    assertTrue(of("--set tls=off,encryption=on").setUps().getFirst().has(Factor.KEYFILE));
  }

  @Test
  void namedFaultsGetThePlainestSetUpThatFitsAll() {
    Programme programme = of("--play total-loss,corruption-alarm --set size=5");

    assertEquals(List.of("size=5", "backups=on", "checks=on"), programme.setUps().get(0).special());
  }

  @Test
  void aChangedFileGetsACompanionThatEncrypts() {
    assertEquals(
        List.of("backups=on", "encryption=on", "companions=1", "files=on", "keyfile=on"),
        of("--play change-file,fragment,order-defrag --set size=3").setUps().get(0).special());
  }

  @Test
  void onlyWhatTheMachineHasIsDrawn() {
    Programme programme = of("--seconds 60");

    assertTrue(programme.setUps().stream().noneMatch(setUp -> setUp.has(Factor.ETCD)));
    assertTrue(programme.setUps().stream().noneMatch(setUp -> setUp.has(Factor.STORE)));
    assertTrue(programme.rounds().contains(Round.parse("hung-leader")));
    assertFalse(programme.rounds().contains(Round.parse("slow-disk")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "--nodes 3 | unknown option '--nodes'",
        "--seed | --seed needs a value",
        "--slack many | 'many' is not a number from 1 to 9",
        "--seed 9999999999 | is not a number from 0 to",
        "--play meteor | no fault 'meteor'; there are [kill-etcd,",
        "--play wipe+flap+slow | more than two faults",
        "--play wipe+corrupt --set size=3 | cannot be judged at a time with size=3",
        "--play isolate --set size=1 | a single member has no links",
        "--play slow-disk | slow-disk needs root",
        "--play wipe --set companions=1 | it needs nodes that run etcd",
        "--set companions=3,size=1 | companions need backups=on and a member each",
        "--set files=on,encryption=off | files=on needs companions and encryption=on",
        "--set envfile=on,companions=0 | envfile=on needs companions",
        "--set size=4 | no setting 'size=4'",
        "--set etcd=3.7 | needs distribution/fetch-etcd",
        "--set store=s3 | .ci/fetch minio",
        "--play intruder | .ci/fetch minio",
        "--play intruder --set store=directory | only a bucket keeps old versions",
        "--set store=s3,backups=off | store=s3 needs backups=on",
        "--set secondary=on,backups=off | secondary=on needs backups=on",
        "--set encryption=on,tls=off,keyfile=off | encryption=on needs backups=on, and keyfile=on",
        "--set issuer=company,tls=off | issuer=company needs tls=on"
      })
  void wrongOptionsAreRefused(String options, String why) {
    String message = assertThrows(IllegalArgumentException.class, () -> of(options)).getMessage();

    assertTrue(message.contains(why), message);
  }
}
